package io.whorl.benchmarks.peers.ycsb;

import com.datastax.driver.core.BoundStatement;
import com.datastax.driver.core.Cluster;
import com.datastax.driver.core.ConsistencyLevel;
import com.datastax.driver.core.PreparedStatement;
import com.datastax.driver.core.QueryOptions;
import com.datastax.driver.core.Row;
import com.datastax.driver.core.Session;
import com.datastax.driver.core.SocketOptions;
import com.datastax.driver.core.policies.ConstantSpeculativeExecutionPolicy;
import com.datastax.driver.core.policies.NoSpeculativeExecutionPolicy;
import com.datastax.driver.core.utils.Bytes;
import io.whorl.benchmarks.ycsb.KeyGroups;
import io.whorl.benchmarks.ycsb.RecordStore;
import io.whorl.benchmarks.ycsb.YcsbWorkload;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A table in Cassandra with three replicas, which prepared statements read and write at {@code QUORUM}. In the ordered
 * table, a {@linkplain KeyGroups key group} is a partition. In the other, each record is one.
 */
final class CassandraRecordStore implements RecordStore {
    private static final long POLL_MILLIS = 500;

    private final Session session;
    private final boolean isOrdered;
    private final PreparedStatement select;
    private final PreparedStatement update;
    private final PreparedStatement delete;
    /** Null unless the table is ordered. */
    private final PreparedStatement scan;

    private CassandraRecordStore(Session session, String table) {
        this.session = session;
        isOrdered = table.equals(YcsbWorkload.ORDERED_TABLE);
        String name = "ycsb." + table;
        String keyColumns = isOrdered ? "key_group text, id text, PRIMARY KEY (key_group, id)" : "id text PRIMARY KEY";
        session.execute("CREATE TABLE IF NOT EXISTS " + name + " (value blob, " + keyColumns + ")"
                + " WITH compaction = {'class': 'UnifiedCompactionStrategy'}");
        String where = isOrdered ? " WHERE key_group = :key_group AND id = :id" : " WHERE id = :id";
        select = session.prepare("SELECT value FROM " + name + where);
        update = session.prepare("UPDATE " + name + " SET value = :value" + where);
        delete = session.prepare("DELETE FROM " + name + where);
        scan = isOrdered
                ? session.prepare("SELECT id, value FROM " + name + " WHERE key_group = ? AND id >= ? LIMIT ?")
                : null;
    }

    /** Connects to all nodes, and returns a function that opens a table by its name. */
    static Function<String, RecordStore> connect(YcsbPorts ports) throws InterruptedException {
        long speculationMillis = Long.getLong(StoreDeployment.SPECULATION_PROPERTY, 0);
        Session session = Cluster.builder()
                .addContactPointsWithPorts(ports.forClients().stream()
                        .map(port -> new InetSocketAddress(YcsbPorts.HOST, port))
                        .toList())
                .withPort(ports.forClients().get(0))
                .withQueryOptions(new QueryOptions()
                        .setConsistencyLevel(ConsistencyLevel.QUORUM)
                        .setDefaultIdempotence(speculationMillis > 0))
                .withSpeculativeExecutionPolicy(
                        speculationMillis > 0
                                ? new ConstantSpeculativeExecutionPolicy(speculationMillis, 2)
                                : NoSpeculativeExecutionPolicy.INSTANCE)
                .withSocketOptions(
                        new SocketOptions().setReadTimeoutMillis((int) StoreDeployment.REQUEST_TIMEOUT.toMillis()))
                .withoutMetrics()
                .build()
                .connect();
        awaitAllNodes(session);
        session.execute("CREATE KEYSPACE IF NOT EXISTS ycsb"
                + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        return table -> new CassandraRecordStore(session, table);
    }

    private static void awaitAllNodes(Session session) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (session.getState().getConnectedHosts().size() < YcsbPorts.NODES) {
            if (System.nanoTime() - startNanos > StoreDeployment.START_TIMEOUT.toNanos()) {
                throw new IllegalStateException("expected connections to " + YcsbPorts.NODES
                        + " Cassandra nodes, but got " + session.getState().getConnectedHosts());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    @Override
    public byte[] get(String key) {
        Row row = session.execute(bind(select, key)).one();
        return row == null ? null : Bytes.getArray(row.getBytes(0));
    }

    @Override
    public void put(String key, byte[] record) {
        session.execute(bind(update, key).setBytes("value", ByteBuffer.wrap(record)));
    }

    @Override
    public void delete(String key) {
        session.execute(bind(delete, key));
    }

    @Override
    public List<Map.Entry<String, byte[]>> scanGroup(String from, int limit) {
        return session.execute(scan.bind(KeyGroups.groupOf(from), from, limit)).all().stream()
                .map(row -> Map.entry(row.getString(0), Bytes.getArray(row.getBytes(1))))
                .toList();
    }

    private BoundStatement bind(PreparedStatement statement, String key) {
        BoundStatement bound = statement.bind().setString("id", key);
        return isOrdered ? bound.setString("key_group", KeyGroups.groupOf(key)) : bound;
    }
}
