package org.carrel.feature.fronts.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.carrel.gateway.websocket.FrameException;
import org.carrel.gateway.websocket.FrameTracker;
import org.carrel.support.fuzz.FuzzTarget;
import org.carrel.support.fuzz.Pieces;
import org.carrel.support.fuzz.TrackingAllocator;

/// Reads the input as Rserve messages, and as WebSocket frames that carry them. Exactly the allowed commands must be
/// forwarded, and a client that reads nothing must not make the server buffer replies.
public final class QapFuzzTarget implements FuzzTarget {
    /// The size of one pong and one close frame.
    private static final int MAX_UNREAD_BYTES = 127 + 4;

    private static final String EVAL = "03000000 08000000 01000000 00000000 04040000 312b3100";
    private static final String SHUTDOWN = "04000000 01000000 02000000 00000000 00";

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.hex(
                EVAL + SHUTDOWN + EVAL,
                "0298 00000000" + EVAL + "8981 01020304 05 8080 01020304 8880 01020304",
                "82fe007e 01020304" + "61".repeat(126));
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        String forwarded = Pieces.sameResult(input, QapFuzzTarget::filter);
        assertThat(forwarded).isEqualTo(allowedMessages(input));
        Pieces.sameResult(input, pieces -> receiveFrames(pieces, true));
        assertThat(receiveFrames(List.of(input), false).replies().length())
                .as("bytes buffered for a client that does not read")
                .isLessThanOrEqualTo(MAX_UNREAD_BYTES);
        assertThat(Pieces.sameResult(input, QapFuzzTarget::sendFrames)).isEqualTo(Qap.GREETING_BYTES + input.length);
        return !forwarded.isEmpty();
    }

    private static String filter(List<byte[]> pieces) {
        try (TrackingAllocator buffers = new TrackingAllocator()) {
            Queue<Object> forwarded = new ArrayDeque<>();
            QapStream stream = new QapStream(0, (command, _, _) -> !Qap.isForbidden(command));
            for (byte[] piece : pieces) stream.read(buffers.copyOf(piece), forwarded::add);
            return TrackingAllocator.drain(forwarded);
        }
    }

    /// Computes the expected output of `QapStream` with the other QAP parser.
    private static String allowedMessages(byte[] input) {
        StringBuilder allowed = new StringBuilder();
        QapMessageBoundaries boundaries = new QapMessageBoundaries();
        for (ByteBuf in = Unpooled.wrappedBuffer(input); in.readableBytes() >= QapStream.HEADER_BYTES; ) {
            ByteBuf message = in.readSlice(boundaries.scan(in));
            if (!Qap.isForbidden(message.getIntLE(0))) allowed.append(message.toString(ISO_8859_1));
        }
        return allowed.toString();
    }

    private record Received(String payload, String replies) {}

    private static Received receiveFrames(List<byte[]> pieces, boolean isWritable) {
        try (TrackingAllocator buffers = new TrackingAllocator()) {
            EmbeddedChannel channel = buffers.channel(new QapWebSocketCodec());
            channel.unsafe().outboundBuffer().setUserDefinedWritability(1, isWritable);
            for (byte[] piece : pieces) channel.writeInbound(buffers.copyOf(piece));
            channel.finish();
            return new Received(
                    TrackingAllocator.drain(channel.inboundMessages()),
                    TrackingAllocator.drain(channel.outboundMessages()));
        }
    }

    /// Sends the pieces as Rserve's output, validates the frames, and returns the size of their payload.
    private static long sendFrames(List<byte[]> pieces) throws FrameException {
        try (TrackingAllocator buffers = new TrackingAllocator()) {
            EmbeddedChannel channel = buffers.channel(new QapWebSocketCodec());
            channel.writeOutbound(Qap.greeting());
            for (byte[] piece : pieces) channel.writeOutbound(buffers.copyOf(piece));
            channel.finish();
            byte[] frames = TrackingAllocator.drain(channel.outboundMessages()).getBytes(ISO_8859_1);
            return new FrameTracker(false, false, Long.MAX_VALUE)
                    .advance(Unpooled.wrappedBuffer(frames), 0, frames.length);
        }
    }
}
