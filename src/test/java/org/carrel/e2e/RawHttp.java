package org.carrel.e2e;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// The response to a request sent to 127.0.0.1 on a new connection. The test controls every request header, including
/// `Host`.
/// @param statusLine the status line as received
/// @param head the status line and the header lines
/// @param body the body as received, including any chunked framing
public record RawHttp(String statusLine, String head, String body) {
    public static RawHttp send(int port, String host, String method, String path, String body, String... headers)
            throws IOException {
        // The timeout must exceed RStudio's long poll of 50 seconds.
        return send(Duration.ofSeconds(70), port, host, method, path, body, headers);
    }

    static RawHttp send(
            Duration timeout, int port, String host, String method, String path, String body, String... headers)
            throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) timeout.toMillis());
            byte[] content = body.getBytes(StandardCharsets.UTF_8);
            StringBuilder request = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: " + host
                    + "\r\nConnection: close\r\nContent-Length: " + content.length + "\r\n");
            for (String header : headers) request.append(header).append("\r\n");
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.writeBytes(request.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
            all.writeBytes(content);
            socket.getOutputStream().write(all.toByteArray());
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int end = answer.indexOf("\r\n\r\n");
            String head = end < 0 ? answer : answer.substring(0, end);
            return new RawHttp(
                    head.lines().findFirst().orElse("(closed)"), head, end < 0 ? "" : answer.substring(end + 4));
        }
    }
}
