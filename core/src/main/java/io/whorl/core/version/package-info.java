/**
 * Data versioning with dotted version vectors: dots, dot sets, records, hybrid timestamps, and their encodings.
 *
 * <p>Entry classes: {@link io.whorl.core.version.DotSet}, then {@link io.whorl.core.version.Record}.
 *
 * <p>Every other package of core may import this one.
 *
 * <p>Invariants:
 * <ul>
 *   <li>Every type is an immutable value, except {@link io.whorl.core.version.HybridClock}, which is thread-safe, and
 *       the builders, writers and readers, which are not.
 *   <li>{@link io.whorl.core.version.Record#join} is commutative, associative and idempotent, and depends on no policy,
 *       clock or limit.
 *   <li>A dot set records exactly what was seen. No operation rounds it up or truncates it.
 *   <li>Encodings are canonical: equal values have equal bytes, and decoders reject all other bytes.
 *   <li>A {@code byte[]} that is passed in or returned is shared, not copied, unless the method says otherwise. Callers
 *       must not modify it afterwards.
 * </ul>
 *
 * <p>Sources: DeCandia et al., Dynamo, SOSP 2007, section 4.4 (vector clocks); Preguiça et al., Dotted Version Vectors,
 * 2010 (a dot per write); Almeida, Shoker and Baquero, Delta State Replicated Data Types, 2018, section 7 (causal
 * contexts with a dot cloud); Gonçalves et al., DottedDB, SRDS 2017 (seen-sets per node, fill and strip).
 */
package io.whorl.core.version;
