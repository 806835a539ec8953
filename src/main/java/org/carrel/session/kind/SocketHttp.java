package org.carrel.session.kind;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.SocketOwner;

/// Sends the drivers' own small requests to sessions. Users control what a session sends, so both the duration and the
/// size of a response are limited.
final class SocketHttp {
    static final int MAX_RESPONSE_BYTES = 1024 * 1024;

    private SocketHttp() {}

    /// @param location the value of the `Location` header, or an empty string
    record Reply(int status, String location, String body) {}

    /// @param header a complete header line, without the line break
    /// @param timeout the timeout for the whole exchange
    static Reply get(Endpoint endpoint, String path, String header, Duration timeout) throws IOException {
        return send(endpoint, "GET", path, List.of(header), "", timeout);
    }

    /// @param headers complete header lines, without line breaks
    static Reply send(
            Endpoint endpoint, String method, String path, List<String> headers, String body, Duration timeout)
            throws IOException {
        byte[] content = body.getBytes(StandardCharsets.UTF_8);
        try (SocketChannel channel = SocketOwner.connect(endpoint);
                HttpExchange response = HttpExchange.sendWithin(timeout, channel, method, path, headers, content)) {
            byte[] received = response.body().readNBytes(MAX_RESPONSE_BYTES + 1);
            if (received.length > MAX_RESPONSE_BYTES)
                throw new IOException("the response is larger than " + MAX_RESPONSE_BYTES + " bytes");
            return new Reply(
                    response.status(),
                    response.header("location").orElse(""),
                    new String(received, StandardCharsets.UTF_8));
        }
    }
}
