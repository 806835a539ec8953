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

/// The event stream of an open page, read as it comes: which sessions it has shown in which state.
final class OpenStream implements AutoCloseable {
    private static final Pattern SESSION = Pattern.compile("\"(?:id|session)\":\"(\\w+)\".*?\"state\":\"(\\w+)\"");

    private final Socket socket;
    private final Set<String> shown = ConcurrentHashMap.newKeySet();

    /// @param received counts its bytes
    private OpenStream(int port, String host, String path, String token, LongAdder received) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        String request = "GET %s HTTP/1.1\r\nHost: %s:%d\r\nAuthorization: Bearer %s\r\n\r\n";
        socket.getOutputStream()
                .write(request.formatted(path, host, port, token).getBytes(UTF_8));
        BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        assertThat(lines.readLine()).as(path).contains(" 200 ");
        Thread.ofVirtual().start(() -> read(lines, received));
    }

    /// With everybody's sessions, for an administrator.
    static OpenStream ofPortal(MeteredCarrel at, String user) throws Exception {
        String path = "/api/v1/events?all=" + user.equals("admin");
        return new OpenStream(at.carrel.port, "localhost", path, at.carrel.token(user), at.received);
    }

    static OpenStream ofBar(MeteredCarrel at, String user, String session) throws Exception {
        return new OpenStream(
                at.carrel.port, session + ".localhost", "/.carrel/events", at.carrel.token(user), at.received);
    }

    private void read(BufferedReader lines, LongAdder received) {
        try {
            for (String line; (line = lines.readLine()) != null; ) {
                received.add(line.length() + 1);
                Matcher session = SESSION.matcher(line);
                if (session.find()) shown.add(session.group(1) + " " + session.group(2));
            }
        } catch (IOException closed) {
            // who waits for more says what is missing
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
