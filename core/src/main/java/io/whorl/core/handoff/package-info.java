/**
 * Hinted handoff: the hints that a fallback node stores for unreachable nodes, and their delivery when those nodes are
 * back.
 *
 * <p>Entry class: {@link io.whorl.core.handoff.HintStore}. Invariants: a key has one hint per target; a hint is never
 * dropped silently or because of its age, and new hints are rejected at the size limit; an acknowledgement removes only
 * the version that it names.
 */
package io.whorl.core.handoff;
