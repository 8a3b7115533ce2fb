package io.whorl.transport.codec;

import io.whorl.core.message.ProbeMessage;
import io.whorl.core.message.ProbeMessage.LaneProbe;
import io.whorl.core.message.ProbeMessage.LaneProbeResponse;
import io.whorl.core.ring.ReplicaId;
import io.whorl.transport.wire.Wire;
import io.whorl.transport.wire.Wire.Envelope.MessageCase;
import java.util.BitSet;
import java.util.List;

/** Encodes and decodes the probes of lanes. Used through {@link MessageCodec}. */
final class ProbeMessageCodec {
    static final List<MessageKind> KINDS = List.of(
            MessageKind.of(
                    LaneProbe.class,
                    MessageCase.LANE_PROBE,
                    (m, out) -> out.setLaneProbe(encode(m)),
                    in -> decode(in.getLaneProbe())),
            MessageKind.of(
                    LaneProbeResponse.class,
                    MessageCase.LANE_PROBE_RESPONSE,
                    (m, out) -> out.setLaneProbeResponse(encode(m)),
                    in -> decode(in.getLaneProbeResponse())));

    private ProbeMessageCodec() {}

    private static Wire.LaneProbe.Builder encode(LaneProbe m) {
        return Wire.LaneProbe.newBuilder()
                .setRequest(m.request())
                .setPartition(m.partition())
                .setReceiverIsSlow(m.receiverIsSlow())
                .setSenderIsDemoted(m.senderIsDemoted())
                .setVacancies(FieldCodec.bytes(m.vacancies().toByteArray()));
    }

    private static Wire.LaneProbeResponse.Builder encode(LaneProbeResponse m) {
        return Wire.LaneProbeResponse.newBuilder()
                .setRequest(m.request())
                .setPartition(m.partition())
                .setBusy(m.busy());
    }

    private static LaneProbe decode(Wire.LaneProbe m) {
        return new LaneProbe(
                m.getRequest(),
                validPartition(m.getPartition()),
                m.getReceiverIsSlow(),
                m.getSenderIsDemoted(),
                BitSet.valueOf(m.getVacancies().asReadOnlyByteBuffer()));
    }

    private static LaneProbeResponse decode(Wire.LaneProbeResponse m) {
        return new LaneProbeResponse(m.getRequest(), validPartition(m.getPartition()), m.getBusy());
    }

    private static int validPartition(int partition) {
        return new ReplicaId(ProbeMessage.NO_BUCKET, partition).partition();
    }
}
