package io.whorl.transport.connection;

import io.whorl.core.message.Envelope;
import io.whorl.core.spi.Transport;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.transport.codec.MessageCodec;
import io.whorl.transport.frame.FrameEncoder;
import java.util.List;
import java.util.Optional;

/** A node's handle on a connected client. */
record ClientConnection(Connection connection, Optional<List<String>> names, String address, int level)
        implements Transport.ClientSession {

    @Override
    public SendResult respond(Envelope envelope) {
        if (connection.isClosed()) {
            return SendResult.UNREACHABLE;
        }
        byte[] frame = MessageCodec.encode(envelope, FrameEncoder.HEADROOM);
        return connection.respond(frame) ? SendResult.SENT : SendResult.FULL;
    }
}
