package org.carrel.session.agent.start;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.http.Header;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.text.Message;
import org.carrel.session.access.SocketOwner;
import org.carrel.session.kind.KindDriver;

/// Checks whether a session's app responds. An HTTP probe sends one HTTP/1.1 request and reads the status line. A
/// greeting probe waits for the app's first bytes. Both probes then disconnect.
///
/// The methods block. Interrupting the thread closes the connection and aborts the probe.
public final class ReadinessProbe {

    private ReadinessProbe() {}

    /// Sends one request and returns the HTTP status code.
    /// @param path a path that starts with `/`; it must come from a kind's launch plan and never from a user's
    ///     request
    /// @param headers the headers to send
    /// @throws IOException if nothing is listening, the socket belongs to another user, the connection is closed,
    ///     or the response is not HTTP
    public static int requestStatus(String method, Endpoint endpoint, String path, List<Header> headers)
            throws IOException {
        List<String> lines = new ArrayList<>(List.of("Accept: */*", "User-Agent: " + KindDriver.USER_AGENT));
        for (Header header : headers) lines.add(header.name() + ": " + header.value());
        try (SocketChannel channel = SocketOwner.connect(endpoint)) {
            return HttpExchange.requestStatus(channel, method, path, lines);
        } catch (EOFException closed) {
            throw new ClosedEarly(closed);
        }
    }

    private static final class ClosedEarly extends IOException implements Message.Carrier {
        private static final Message MESSAGE =
                Message.of("probe.closed", "the app closed the connection before responding");

        ClosedEarly(EOFException cause) {
            super(MESSAGE.text(), cause);
        }

        @Override
        public Message message() {
            return MESSAGE;
        }
    }

    /// Returns the greeting that the server sends when a client connects.
    /// @param bytes the number of bytes to read
    /// @throws IOException if nothing is listening, the socket belongs to another user, or the connection is closed
    static String readGreeting(Endpoint endpoint, int bytes) throws IOException {
        try (SocketChannel channel = SocketOwner.connect(endpoint)) {
            ByteBuffer received = ByteBuffer.allocate(bytes);
            while (received.hasRemaining())
                if (channel.read(received) < 0)
                    throw new IOException("the app closed the connection before sending its greeting message");
            return new String(received.array(), StandardCharsets.ISO_8859_1);
        }
    }
}
