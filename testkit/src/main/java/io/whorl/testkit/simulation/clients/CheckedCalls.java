package io.whorl.testkit.simulation.clients;

import io.whorl.api.Outcome;
import io.whorl.api.Quorums;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.ReadRequest;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.version.DotSet;
import io.whorl.testkit.simulation.checks.ClientRequest;
import io.whorl.testkit.simulation.checks.ClientRequest.ClientRequestType;
import io.whorl.testkit.simulation.checks.History;
import io.whorl.testkit.simulation.checks.OutcomeCheck;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends reads and writes, by default with the bucket's quorums, and reports their outcomes to the checkers. */
record CheckedCalls(Kernel kernel, History history, OutcomeCheck outcomes, long timeout) {
    void read(SimulatedHost host, BucketDefinition bucket, byte[] key) {
        read(host, bucket, key, false, result -> {});
    }

    /** @param strict true for a strict read of at least a majority, regardless of the bucket's options */
    ClientRequest read(
            SimulatedHost host, BucketDefinition bucket, byte[] key, boolean strict, Consumer<ReadResult> onResult) {
        ClientRequest request = begin(ClientRequestType.GET, host, bucket, key, null, null, strict);
        kernel.causedBy(
                request.number,
                () -> host.node().submit(bucket, new ReadRequest(key), request.options(), observed(request, onResult)));
        return request;
    }

    ClientRequest write(SimulatedHost host, BucketDefinition bucket, byte[] key, Mutation write) {
        return write(host, bucket, key, write, false);
    }

    /** @param strict true for a strict write, regardless of the bucket's options */
    ClientRequest write(SimulatedHost host, BucketDefinition bucket, byte[] key, Mutation write, boolean strict) {
        ClientRequestType kind = write.isDelete() ? ClientRequestType.DELETE : ClientRequestType.PUT;
        DotSet context = write.adds() ? DotSet.empty() : write.context();
        ClientRequest request = begin(kind, host, bucket, key, write.value(), context, strict);
        request.touches = write.isTouch();
        kernel.causedBy(
                request.number,
                () -> host.node()
                        .submit(
                                bucket,
                                new WriteRequest(key, write),
                                request.options(),
                                observed(request, result -> request.total = result.total())));
        return request;
    }

    private ClientRequest begin(
            ClientRequestType kind,
            SimulatedHost host,
            BucketDefinition bucket,
            byte[] key,
            byte[] value,
            DotSet context,
            boolean strict) {
        int majority = bucket.options().replicas() / 2 + 1;
        boolean raiseQuorum =
                strict && kind == ClientRequestType.GET && bucket.options().readQuorum() < majority;
        CoordinatorOptions requestOptions = new CoordinatorOptions(
                raiseQuorum ? majority : 0, strict ? Optional.of(Quorums.STRICT) : Optional.empty(), timeout);
        ClientRequest request = new ClientRequest(
                outcomes.nextNumber(), kind, host, bucket, key, value, context, requestOptions, kernel.now());
        history.onRequestStarted(request);
        outcomes.onStarted(request);
        return request;
    }

    private <T> Callback<T> observed(ClientRequest request, Consumer<T> onResult) {
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                if (result instanceof WriteResult write && write.conflict().isPresent()) {
                    outcomes.onKeyChanged(
                            request,
                            Failure.of(FailureType.REPLICAS_FAILED, Outcome.NOT_APPLIED, "the key had changed"));
                    return;
                }
                outcomes.onSuccess(request, result);
                onResult.accept(result);
            }

            @Override
            public void onFailure(Failure failure) {
                outcomes.onFailure(request, failure);
            }
        };
    }
}
