package io.whorl;

import io.whorl.api.AccessDeniedException;
import io.whorl.api.NodeClosedException;
import java.util.List;

/**
 * A client that uses a cluster without being a member. It stores no data, and can connect and disconnect at any time.
 * Create one with {@link WhorlBuilder#connect}. Thread-safe.
 *
 * <p>The client connects to all members, and sends each request to a replica node of the key. If that connection is
 * lost, a read is retried on another member, and a write fails with a {@link NodeClosedException} whose outcome is
 * unknown. A change of a register, however, is retried on another member, and is applied at most once.
 *
 * <p>A request for which the client's certificate lacks the right fails with an {@link AccessDeniedException}.
 */
public interface WhorlClient extends BucketOperations, AutoCloseable {

    /**
     * Fetches the list of members from the cluster, sorted by id. {@link ClusterMember#reachable} indicates whether
     * this client is connected to a member.
     */
    List<ClusterMember> members();

    /**
     * Returns a handle for monitoring or operating one member. This method sends no request. The handle's methods throw
     * {@link NodeClosedException} while the client is not connected to that member. If a connection is being
     * established, they first wait for it for up to five seconds.
     *
     * @param nodeId sixteen hexadecimal digits, as returned by {@link #members}
     * @throws IllegalArgumentException if {@code nodeId} is not in that format
     */
    NodeOperations node(String nodeId);

    /**
     * Closes the connections, after giving running calls up to 10 seconds to complete, as {@link Whorl#close()} does, and
     * locks and consumers a few seconds to give up their leases. Repeated calls have no effect.
     */
    @Override
    void close();
}
