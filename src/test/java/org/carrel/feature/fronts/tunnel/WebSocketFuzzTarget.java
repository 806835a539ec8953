package org.carrel.feature.fronts.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.carrel.gateway.websocket.FrameException;
import org.carrel.gateway.websocket.FrameTracker;
import org.carrel.support.fuzz.FuzzTarget;
import org.carrel.support.fuzz.Pieces;

/// Reads the input as the WebSocket frames of a client and of a server. The gateway's tracker must survive a hot
/// restart after any piece, and the tunnel's client must find the same amount of payload.
public final class WebSocketFuzzTarget implements FuzzTarget {
    private static final long MAX_PAYLOAD_BYTES = 1 << 20;

    private record Tracked(long payloadBytes, FrameTracker.State state) {}

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.hex(
                "0102 6162 8901 00 8001 63 8802 03e8",
                "4282 01020304 6060 8a80 01020304 8080 01020304 8880 01020304",
                "827e007e" + "61".repeat(126),
                "82ff0000000000010000 01020304 60");
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        Optional<Tracked> client = Pieces.sameResult(
                input,
                pieces -> track(pieces, () -> new FrameTracker(true, true, MAX_PAYLOAD_BYTES, OptionalInt.of('a'))));
        Optional<Tracked> server = Pieces.sameResult(
                input, pieces -> track(pieces, () -> new FrameTracker(false, false, MAX_PAYLOAD_BYTES)));
        String payload = Pieces.sameResult(input, WebSocketFuzzTarget::readPayload);
        server.ifPresent(tracked -> assertThat(tracked.payloadBytes()).isEqualTo(payload.length()));
        return client.isPresent() || server.isPresent();
    }

    private static Optional<Tracked> track(List<byte[]> pieces, Supplier<FrameTracker> trackers) {
        FrameTracker.State state = trackers.get().state();
        long payloadBytes = 0;
        try {
            for (byte[] piece : pieces) {
                FrameTracker tracker = trackers.get();
                tracker.resume(state);
                payloadBytes += tracker.advance(Unpooled.wrappedBuffer(piece), 0, piece.length);
                state = tracker.state();
            }
            return Optional.of(new Tracked(payloadBytes, state));
        } catch (FrameException refused) {
            return Optional.empty();
        }
    }

    private static String readPayload(List<byte[]> pieces) {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        Socket socket = Pieces.socket(pieces);
        try (WebSocketStream stream = new WebSocketStream(socket, socket.getInputStream())) {
            byte[] buffer = new byte[100];
            for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer))
                payload.write(buffer, 0, count);
        } catch (IOException refused) {
            // The payload before the error is still compared.
        }
        return payload.toString(ISO_8859_1);
    }
}
