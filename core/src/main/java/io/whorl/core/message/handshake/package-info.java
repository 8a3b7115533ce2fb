/**
 * The values that two nodes exchange when a connection opens, before the first message.
 *
 * <p>Entry class: {@link io.whorl.core.message.handshake.Hello}, with which each side introduces itself. A node that
 * does not accept its peer responds with a {@link io.whorl.core.message.handshake.HandshakeRejection}.
 *
 * <p>Invariant: the types are values, and know nothing of their encoding.
 */
package io.whorl.core.message.handshake;
