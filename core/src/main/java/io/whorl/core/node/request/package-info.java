/**
 * The requests of callers, and how each kind starts on the lane of its partition.
 *
 * <p>Entry classes: {@link io.whorl.core.node.request.Gateway}, which accepts requests, and
 * {@link io.whorl.core.node.request.KeyRequest}, which lists their kinds.
 *
 * <p>Invariants: a request completes exactly once. A read that goes through the lane starts only after the writes that
 * the lane accepted before it are applied.
 */
package io.whorl.core.node.request;
