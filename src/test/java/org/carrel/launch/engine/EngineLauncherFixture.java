package org.carrel.launch.engine;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.base.Closer;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.Signal;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FreePort;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Provides a launcher on a [LocalProcessEngine] and on a loopback port.
@Timeout(120)
abstract class EngineLauncherFixture {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final long LOG_BYTES = 4 << 20;
    static final App LOCAL_APP = FakeAgent.app("hello", "Hello", Audience.EVERYBODY);
    static final App APP = LOCAL_APP.withLaunching(LOCAL_APP.launching().with(new EngineOptions("test", Map.of())));

    @TempDir
    Path temporary;

    final TestClock clock = new TestClock();
    final Closer closer = new Closer();
    LocalProcessEngine engine;
    EngineStore store;
    EngineLauncher launcher;
    Duration orphanTimeout = Duration.ofMinutes(5);
    private int port;

    @BeforeEach
    void openLauncher() throws IOException {
        port = FreePort.next();
        engine = closer.add(new LocalProcessEngine(temporary));
        store = new EngineStore(temporary.resolve("state"));
        restart();
    }

    @AfterEach
    void closeLauncher() {
        closer.close();
    }

    void restart() throws IOException {
        if (launcher != null) launcher.close();
        engine.tracked.clear();
        var settings = new EngineLauncherSettings(
                new InetSocketAddress("127.0.0.1", port),
                "127.0.0.1",
                port,
                orphanTimeout,
                temporary.resolve("run"),
                LOG_BYTES);
        launcher = closer.add(new EngineLauncher(engine, store, settings, clock));
    }

    LaunchSpec spec(App app, String script, Map<String, String> environment) {
        return spec(app, Purpose.INTERACTIVE, script, environment);
    }

    LaunchSpec spec(App app, Purpose purpose, String script, Map<String, String> environment) {
        SessionId id = LauncherContract.newId();
        return new LaunchSpec(
                id,
                new UserId("ada"),
                new LaunchSpec.Program(List.of("/bin/sh", "-c", script), environment, "", Map.of("token", "old")),
                location(id).appEndpoint(),
                ResourceLimits.NONE,
                new LaunchSpec.Options(
                        Optional.empty(),
                        OptionalInt.empty(),
                        Optional.empty(),
                        Map.of(),
                        List.of(),
                        Optional.of(new EngineRequest(app, Optional.empty(), purpose))),
                new LaunchSpec.Storage(false, List.of()));
    }

    SessionId submit(String script) throws Exception {
        LaunchSpec spec = spec(APP, script, Map.of());
        launcher.launch(spec);
        return spec.id();
    }

    WorkloadStatus status(SessionId id) {
        return launcher.status(launcher.handleOf(id));
    }

    void signal(SessionId id, Signal signal) throws IOException {
        launcher.signal(launcher.handleOf(id), signal);
    }

    boolean isConnected(SessionId id) {
        return launcher.isConnected(launcher.handleOf(id));
    }

    List<String> log(SessionId id) throws IOException {
        return launcher.output(id).tail(10_000);
    }

    Path nodeSocket(SessionId id) {
        return Path.of(((Endpoint.Unix) location(id).nodeEndpoint()).path());
    }

    SocketChannel connect(SessionId id) throws Exception {
        Await.until(
                "the session's socket accepts connections",
                TIMEOUT,
                () -> Files.exists(nodeSocket(id)) && isListening(nodeSocket(id)));
        return closer.add(SocketChannel.open(UnixDomainSocketAddress.of(nodeSocket(id))));
    }

    /// The file appears a moment before the socket listens. Source: proc_net(5).
    private static boolean isListening(Path socket) throws IOException {
        return Files.readAllLines(Path.of("/proc/net/unix"), StandardCharsets.ISO_8859_1).stream()
                .anyMatch(line -> line.endsWith(socket.toString()) && line.contains(" 00010000 "));
    }

    private Launcher.Location location(SessionId id) {
        return launcher.locate(id, APP, Launcher.EndpointType.SOCKET);
    }
}
