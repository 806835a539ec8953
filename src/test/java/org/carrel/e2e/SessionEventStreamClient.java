package org.carrel.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.Await;

/// Reads the event stream of a simulated open page, and records which sessions it has reported in which states.
final class SessionEventStreamClient implements AutoCloseable {
    private static final Pattern SESSION = Pattern.compile("\"(?:id|session)\":\"(\\w+)\".*?\"state\":\"(\\w+)\"");

    private final Socket socket;
    private final Set<String> shown = ConcurrentHashMap.newKeySet();

    /// Opens the stream.
    /// @param received accumulates the number of bytes read
    private SessionEventStreamClient(int port, String host, String path, String token, LongAdder received)
            throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        String request = "GET %s HTTP/1.1\r\nHost: %s:%d\r\nAuthorization: Bearer %s\r\n\r\n";
        socket.getOutputStream()
                .write(request.formatted(path, host, port, token).getBytes(UTF_8));
        BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        assertThat(lines.readLine()).as(path).contains(" 200 ");
        Thread.ofVirtual().start(() -> read(lines, received));
    }

    /// Opens the portal's stream. For the administrator, the stream includes the sessions of all users.
    static SessionEventStreamClient ofPortal(MeteredCarrel metered, String user) throws Exception {
        String path = "/api/v1/events?all=" + user.equals("admin");
        return new SessionEventStreamClient(
                metered.carrel.port, "localhost", path, metered.carrel.token(user), metered.received);
    }

    static SessionEventStreamClient ofToolbar(MeteredCarrel metered, String user, String session) throws Exception {
        return new SessionEventStreamClient(
                metered.carrel.port,
                session + ".localhost",
                "/.carrel/events",
                metered.carrel.token(user),
                metered.received);
    }

    private void read(BufferedReader lines, LongAdder received) {
        try {
            for (String line; (line = lines.readLine()) != null; ) {
                received.add(line.length() + 1);
                Matcher session = SESSION.matcher(line);
                if (session.find()) shown.add(session.group(1) + " " + session.group(2));
            }
        } catch (IOException closed) {
            // A caller of `await` will report the missing event.
        }
    }

    void await(String session, String state) throws Exception {
        Await.until("a page shows " + session + " " + state, () -> shown.contains(session + " " + state));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
