package io.whorl.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.StartFailedException;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.handshake.ClientAdmission;
import io.whorl.core.message.handshake.HandshakeRejection;
import io.whorl.core.message.handshake.Hello;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport;
import io.whorl.core.state.ClusterState;
import io.whorl.core.version.DotSet;
import io.whorl.internal.HostOptions;
import io.whorl.internal.call.CallFormat;
import io.whorl.internal.call.ClientCall;
import io.whorl.internal.call.DataCall.ReadCall;
import io.whorl.internal.call.DataCall.StateCall;
import io.whorl.internal.call.DataCall.WriteCall;
import io.whorl.internal.client.ConnectedClient;
import io.whorl.transport.inprocess.InProcessNetwork;
import io.whorl.transport.inprocess.InProcessTransport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a client's calls when connections are lost or members close. The members are scripted by the test. */
class ClientConnectionsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final CallFormat FORMAT = new CallFormat();

    private final InProcessNetwork network = new InProcessNetwork();
    private final List<ScriptedMember> members = IntStream.range(0, 2)
            .mapToObj(index -> new ScriptedMember(index + 1))
            .toList();
    private ConnectedClient client;

    @BeforeEach
    void connect() {
        members.forEach(ScriptedMember::start);
        client = open("shop", Duration.ofSeconds(20));
        await().atMost(TIMEOUT).until(() -> client.members().stream().allMatch(member -> member.reachable()));
    }

    @AfterEach
    void close() {
        client.close();
        members.forEach(member -> member.transport.close());
        network.close();
    }

    private ConnectedClient open(String clusterName, Duration startTimeout) {
        Config config = Config.DEFAULTS
                .with(NodeOptions.CLUSTER_NAME, clusterName)
                .with(NodeOptions.CONTACT_POINTS, List.of(new Address("member-1", 1)))
                .with(HostOptions.REQUEST_TIMEOUT, Duration.ofSeconds(20))
                .with(HostOptions.START_TIMEOUT, startTimeout);
        return ConnectedClient.open(config, threads -> new InProcessTransport(network, new Address("client", 0)));
    }

    private Bucket<String, String> carts() {
        return client.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private ScriptedMember awaitCalledMember() {
        await().atMost(TIMEOUT).until(() -> members.stream().anyMatch(member -> !member.calls.isEmpty()));
        return members.stream()
                .filter(member -> !member.calls.isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private ScriptedMember other(ScriptedMember member) {
        return members.get(members.get(0) == member ? 1 : 0);
    }

    @Test
    void a_write_whose_connection_is_lost_has_an_unknown_outcome() {
        CompletableFuture<?> put = carts().async().put("alice", "book");
        ScriptedMember coordinator = awaitCalledMember();
        coordinator.transport.close();
        CompletionException failure = catchThrowableOfType(CompletionException.class, put::join);
        assertThat(failure).hasCauseInstanceOf(NodeClosedException.class);
        assertThat(((NodeClosedException) failure.getCause()).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(other(coordinator).calls).isEmpty();
    }

    @Test
    void a_read_whose_connection_is_lost_is_retried_on_another_member() throws Exception {
        CompletableFuture<Optional<String>> get = carts().async().get("alice");
        ScriptedMember first = awaitCalledMember();
        ScriptedMember second = other(first);
        second.servesReads = true;
        first.transport.close();
        assertThat(get.get(20, TimeUnit.SECONDS)).isEmpty();
        assertThat(second.calls).hasSize(1);
    }

    @Test
    void a_write_that_a_closing_member_rejects_is_retried_on_another_member() {
        members.forEach(member -> member.closing = true);
        CompletableFuture<?> put = carts().async().put("alice", "book");
        CompletionException failure = catchThrowableOfType(CompletionException.class, put::join);
        assertThat(((NodeClosedException) failure.getCause()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(members).allSatisfy(member -> assertThat(member.calls).hasSize(1));
    }

    @Test
    void an_unresponsive_member_is_avoided_until_it_responds_again() {
        members.forEach(member -> member.servesReads = true);
        carts().get("alice");
        ScriptedMember first = awaitCalledMember();
        first.unresponsive = true;
        assertThat(carts().get("alice")).isEmpty();
        carts().async().put("alice", "book");
        await().atMost(TIMEOUT).until(() -> other(first).calls.stream().anyMatch(WriteCall.class::isInstance));

        first.calls.clear();
        first.unresponsive = false;
        await().atMost(TIMEOUT).until(() -> {
            carts().get("alice");
            return !first.calls.isEmpty();
        });
    }

    @Test
    void a_failed_connect_reports_the_rejection_of_the_members() {
        // On a loaded machine an attempt may time out before the handshake has ended.
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThatExceptionOfType(StartFailedException.class)
                        .isThrownBy(() -> open("other", Duration.ofMillis(300)))
                        .withMessageContaining("could not connect to cluster 'other' within 300 ms")
                        .withMessageContaining("belongs to the cluster named"));
    }

    /** A member that serves the cluster state, and responds to other calls only as the test specifies. */
    private final class ScriptedMember implements Transport.Sink {
        private final NodeId id;
        private final Transport transport;
        private final List<ClientCall<?>> calls = new CopyOnWriteArrayList<>();
        private volatile boolean servesReads;
        private volatile boolean closing;
        private volatile boolean unresponsive;

        ScriptedMember(int number) {
            id = new NodeId(number);
            transport = new InProcessTransport(network, new Address("member-" + number, 1));
        }

        void start() {
            transport.start(this);
        }

        private ClusterState state() {
            List<Member> all = members.stream()
                    .map(member ->
                            new Member(member.id, member.transport.address(), "", 1, Member.MembershipStatus.ACTIVE))
                    .toList();
            BucketDefinition carts = new BucketDefinition(1, "carts", BucketOptions.defaults());
            return ClusterState.bootstrap(new ClusterId(7), "shop", all, 16, List.of(carts));
        }

        @Override
        public Hello hello() {
            return new Hello("shop", Optional.of(new ClusterId(7)), id, 1, 1, transport.address());
        }

        @Override
        public Optional<HandshakeRejection> checkPeer(Hello peer, Optional<Address> reachedAt) {
            return Optional.empty();
        }

        @Override
        public Optional<HandshakeRejection> checkClient(Hello peer, Optional<List<String>> names) {
            return ClientAdmission.check(peer, hello());
        }

        @Override
        public void onCall(Transport.ClientSession from, ClientMessage.Call message) {
            if (unresponsive) {
                return;
            }
            ClientCall<?> call = FORMAT.decodeCall(message.body()).orElseThrow();
            if (call instanceof StateCall) {
                respond(from, message, FORMAT.encodeResult(call, state()));
                return;
            }
            calls.add(call);
            if (closing) {
                Failure failure = new Failure(FailureType.NODE_CLOSED, Outcome.NOT_APPLIED, 0, 0, "closing");
                respond(from, message, FORMAT.encodeFailure(failure));
            } else if (servesReads && call instanceof ReadCall) {
                respond(from, message, FORMAT.encodeResult(call, new ReadResult(List.of(), DotSet.empty())));
            }
        }

        private void respond(Transport.ClientSession to, ClientMessage.Call message, byte[] body) {
            to.respond(new Envelope(0, 0, new ClientMessage.CallResponse(message.request(), body)));
        }

        @Override
        public void onConnected(NodeId peer, long run) {}

        @Override
        public void onDisconnected(NodeId peer, long run) {}

        @Override
        public void onReceived(NodeId from, long run, Envelope envelope) {}
    }
}
