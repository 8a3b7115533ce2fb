package io.whorl.transport.codec;

import io.whorl.core.message.OrderMessage.Claim;
import io.whorl.core.message.OrderMessage.ClaimResponse;
import io.whorl.transport.wire.Wire;
import io.whorl.transport.wire.Wire.Envelope.MessageCase;
import java.util.List;

/** Encodes and decodes the messages that hand over the coordination of updates. Used through {@link MessageCodec}. */
final class OrderMessageCodec {
    static final List<MessageKind> KINDS = List.of(
            MessageKind.of(
                    Claim.class, MessageCase.CLAIM, (m, out) -> out.setClaim(encode(m)), in -> decode(in.getClaim())),
            MessageKind.of(
                    ClaimResponse.class,
                    MessageCase.CLAIM_RESPONSE,
                    (m, out) -> out.setClaimResponse(encode(m)),
                    in -> decode(in.getClaimResponse())));

    private OrderMessageCodec() {}

    private static Wire.Claim.Builder encode(Claim m) {
        return Wire.Claim.newBuilder()
                .setRequest(m.request())
                .setReplica(FieldCodec.replica(m.replica()))
                .setFingerprint(m.fingerprint())
                .setTicket(m.ticket())
                .setLocal(m.local());
    }

    private static Wire.ClaimResponse.Builder encode(ClaimResponse m) {
        return Wire.ClaimResponse.newBuilder()
                .setRequest(m.request())
                .setReplica(FieldCodec.replica(m.replica()))
                .setGranted(m.granted())
                .setWasCoordinator(m.wasCoordinator())
                .setSeen(FieldCodec.dots(m.seen()));
    }

    private static Claim decode(Wire.Claim m) {
        return new Claim(
                m.getRequest(),
                FieldCodec.replica(m.hasReplica(), m.getReplica()),
                m.getFingerprint(),
                m.getTicket(),
                m.getLocal());
    }

    private static ClaimResponse decode(Wire.ClaimResponse m) {
        return new ClaimResponse(
                m.getRequest(),
                FieldCodec.replica(m.hasReplica(), m.getReplica()),
                m.getGranted(),
                m.getWasCoordinator(),
                FieldCodec.dots(m.getSeen()));
    }
}
