package org.carrel.session.kind;

import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.support.Await;

/// Runs a Shiny test app with the command from `ShinyDriver`, for direct access without a gateway. Use
/// `-Dcarrel.r=PROGRAM` to select another R (see `src/test/link/matrix`).
final class LinkedApp implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final Path socket;
    private final Process process;

    /// Starts the app.
    /// @param directory a new directory with a short path
    /// @param app a directory that contains `app.R`
    /// @param more environment variables that override those of the launch plan
    LinkedApp(Path directory, Path app, Map<String, String> more) throws Exception {
        this.directory = directory;
        this.socket = directory.resolve("s");
        ShinyDriver driver = new ShinyDriver(false);
        App entry = KindContract.app(driver, Optional.of(app.toAbsolutePath().toString()), List.of());
        Plan plan = driver.plan(
                entry,
                new Site(
                        KindContract.ID,
                        directory.toString(),
                        new Endpoint.Unix(socket.toString()),
                        "/s/x",
                        KindContract.SECRET));
        for (var file : plan.files().entrySet()) Files.writeString(directory.resolve(file.getKey()), file.getValue());
        List<String> command = new ArrayList<>(plan.argv());
        command.set(0, System.getProperty("carrel.r", "R"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(app.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile());
        builder.environment().putAll(plan.environment());
        builder.environment().putAll(more);
        process = builder.start();
        Await.until("the app listens: " + log(), TIMEOUT, () -> {
            if (!process.isAlive()) throw new AssertionError(logText());
            return accepts(socket);
        });
    }

    /// Tries to connect, because the socket file exists shortly before the app accepts connections.
    private static boolean accepts(Path socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return channel.isConnected();
        } catch (SocketException notYet) {
            return false;
        }
    }

    Path socket() {
        return socket;
    }

    private Path log() {
        return directory.resolve("log");
    }

    String logText() throws IOException {
        return Files.readString(log());
    }

    void awaitLog(String text) throws Exception {
        Await.until("in the log: " + text, TIMEOUT, () -> logText().contains(text));
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// Returns a simulated page that has completed the handshake.
    LinkedPage page() throws IOException {
        LinkedPage page = new LinkedPage(dial());
        page.hello();
        return page;
    }

    /// Opens a WebSocket for the resumable link protocol, without sending a message.
    UnixWebSocket dial(String... headers) throws IOException {
        return new UnixWebSocket(socket, "/websocket/?carrel-link=1", headers);
    }

    UnixWebSocket dialPlain() throws IOException {
        return new UnixWebSocket(socket, "/websocket/");
    }

    /// Sends an HTTP request.
    /// @param head additional header lines, each ending with CRLF
    /// @return the response headers and body
    String http(String method, String path, String head, String body) throws IOException {
        return UnixWebSocket.http(socket, method, path, head, body);
    }

    @Override
    public void close() throws Exception {
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
    }
}
