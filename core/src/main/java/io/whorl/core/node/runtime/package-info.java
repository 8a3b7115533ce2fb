/**
 * What all parts of a node share: its identity, ports, lifecycle and connections, and the outbox for messages to peers.
 *
 * <p>Entry class: {@link io.whorl.core.node.runtime.NodeContext}. The host supplies {@link io.whorl.core.node.runtime.Ports} and
 * a {@link io.whorl.core.node.runtime.NodeListener}.
 *
 * <p>Invariants: a node ends once, and sends, stores and answers nothing afterwards. The node learns of a storage
 * failure before the code that called the storage engine does.
 */
package io.whorl.core.node.runtime;
