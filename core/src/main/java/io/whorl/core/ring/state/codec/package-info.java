/**
 * The binary formats of cluster states and of their changes, which are the same on disk and on the wire.
 *
 * <p>Entry classes: {@link io.whorl.core.ring.state.codec.ClusterStateCodec} and
 * {@link io.whorl.core.ring.state.codec.ChangeCodec}. The format of a bucket definition is in
 * {@link io.whorl.core.ring.BucketCodec}, because a bucket's fingerprint is the hash of that encoding.
 *
 * <p>Invariant: equal cluster states have equal encodings, and the decoder rejects every encoding of a state but the
 * canonical one.
 */
package io.whorl.core.ring.state.codec;
