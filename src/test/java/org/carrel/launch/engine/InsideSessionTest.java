package org.carrel.launch.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.support.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the real `carrel inside session` against a launcher. Each test starts a JVM, so it checks several related
/// things.
@Tag("slow")
class InsideSessionTest extends EngineLauncherFixture {
    @Test
    void carries_streams_independently_and_across_a_hot_restart() throws Exception {
        SessionId id = submit("exec sleep 600");
        Process inside = engine.run(id);
        Await.until("connected", TIMEOUT, () -> isConnected(id));
        assertThat(nodeSocket(id)).doesNotExist();
        ServerSocketChannel app = closer.add(ServerSocketChannel.open(StandardProtocolFamily.UNIX))
                .bind(UnixDomainSocketAddress.of(file(id, "run/s")));
        app.accept().close();

        List<Ends> open = new ArrayList<>();
        for (int i = 0; i < 10; i++) open.add(open(id, app));
        long stalledBytes = fill(open.getFirst().app);
        for (Ends ends : open.subList(1, 10)) ends.exchange();
        assertThat(peakMemoryBytes(inside)).isLessThan(100_000_000);
        open.getFirst().app.close();
        assertThat(Channels.newInputStream(open.getFirst().client).transferTo(OutputStream.nullOutputStream()))
                .isEqualTo(stalledBytes);

        for (int i = 0; i < 20; i++) answersAfterHalfClose(open(id, app));
        answersWhileRefusingAnUpload(open(id, app));

        EngineLauncher old = launcher;
        restart();
        open(id, app).exchange();
        open.getLast().exchange();
        assertThat(old.openStreams()).isPositive();
        for (Ends ends : open) {
            ends.client.close();
            ends.app.close();
        }
        Await.until("the old launcher is idle", () -> old.openStreams() == 0);
    }

    @Test
    void reports_a_command_in_a_terminal() throws Exception {
        LaunchSpec spec = spec(APP, "echo ready; script -qc 'sleep 600' /dev/null", Map.of());
        Handle handle = launcher.launch(spec);
        Process inside = engine.run(spec.id());
        awaitLine(spec.id(), "ready");
        Await.until("the command is seen", TIMEOUT, () -> launcher.usage(handle).runsTerminalCommand());
        signal(spec.id(), Signal.KILL);
        inside.waitFor();
    }

    @Test
    void carries_the_environment_files_usage_signals_and_the_exit_status() throws Exception {
        LaunchSpec spec = spec(APP, """
            echo "é $JAVA_TOOL_OPTIONS $TARGET ${LC_ALL-unset}"
            mkdir -p run/state/one; echo 1 >run/state/one/busy; : >run/state/one/empty; ln -s ../../../token run/state/one/link
            i=0; while [ $i -lt 50000 ]; do i=$((i+1)); done
            trap : USR1; trap 'exit 7' INT
            (sh -c 'trap "echo detached got USR1; exit" USR1; echo ready; sleep 600 & wait' &)
            while :; do sleep 0.1; done""", Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC", "TARGET", "a  $b"));
        Handle handle = launcher.launch(spec);
        SessionId id = spec.id();
        Process inside = engine.run(id);
        awaitLine(id, "ready");
        assertThat(log(id)).containsExactly("é -XX:+UseG1GC a  $b unset", "ready");

        launcher.replaceFile(id, "token", "new");
        assertThat(file(id, "token")).hasContent("new");
        assertThat(launcher.readStateFiles(id, "state/o*/*"))
                .isEqualTo(Map.of("state/one/busy", "1\n", "state/one/empty", ""));
        assertThatThrownBy(() -> launcher.readStateFiles(id, "../token")).hasMessageContaining("invalid file name");
        Usage usage = launcher.usage(handle);
        assertThat(usage.cpuNanos()).isPositive();
        assertThat(usage.pssBytes()).isBetween(50_000L, 20_000_000L);
        assertThat(usage.processes()).isBetween(2, 5);
        assertThat(usage.runsTerminalCommand()).isFalse();

        signal(id, Signal.USR1);
        awaitLine(id, "detached got USR1");
        signal(id, Signal.INT);
        assertThat(inside.waitFor()).isEqualTo(7);
        assertThat(status(id)).isEqualTo(new WorkloadStatus.Exited(7));
        assertThat(file(id, "stderr")).isEmptyFile();
    }

    @Test
    void the_log_is_complete_after_a_restart_and_the_app_may_finish_after_term() throws Exception {
        SessionId id = submit("""
            trap 'seq 2001 300000; exit 5' TERM
            seq 1 1000; until [ -e continue ]; do sleep 0.05; done; seq 1001 2000; : >written
            while :; do sleep 0.1 & wait; done""");
        Process inside = engine.run(id);
        awaitLine(id, "1000");
        launcher.close();
        Files.createFile(file(id, "continue"));
        Await.until("output without a node", () -> Files.exists(file(id, "written")));
        restart();
        awaitLine(id, "2000");

        inside.destroy();

        assertThat(inside.waitFor()).isEqualTo(5);
        assertThat(Files.readAllLines(store.directory(id).resolve("log.0"))
                        .equals(IntStream.rangeClosed(1, 300_000)
                                .mapToObj(String::valueOf)
                                .toList()))
                .as("every line once")
                .isTrue();
    }

    @Test
    void ends_the_app_of_a_session_that_the_node_does_not_know() throws Exception {
        SessionId id = submit("exec sleep 600");
        engine.isDown = true;
        store.delete(id);
        restart();
        assertThat(engine.run(id).waitFor()).isEqualTo(143);
        assertThat(file(id, "stderr")).content().contains("does not know it");
    }

    @Test
    void ends_the_app_after_the_orphan_timeout_and_leaves_its_output_to_the_engine() throws Exception {
        orphanTimeout = Duration.ofMillis(300);
        restart();
        SessionId id = submit("echo undelivered; exec sleep 600");
        launcher.close();
        assertThat(engine.run(id).waitFor()).isEqualTo(143);
        assertThat(file(id, "stderr")).content().contains("inside.address", "inside.orphan-timeout", "undelivered");
    }

    /// Both sidecars run in a PID namespace of their own, so that they cannot see any other process of the machine.
    @Test
    void a_sidecar_runs_only_as_a_containers_main_process_and_signals_the_other_container() throws Exception {
        assumeTrue(new ProcessBuilder("unshare", "-pf", "--mount-proc", "true")
                        .start()
                        .waitFor()
                == 0);
        Process pod = new ProcessBuilder(
                        "unshare", "-pf", "--mount-proc", "--kill-child", "sh", "-c", "echo; exec sleep 600")
                .start();
        closer.<AutoCloseable>add(pod::destroyForcibly);
        assertThat(pod.getInputStream().read()).isEqualTo('\n');
        List<String> enter = List.of(
                "nsenter",
                "-p",
                "-m",
                "-t",
                "" + pod.children().findFirst().orElseThrow().pid());
        SessionId id = submit("unused");

        assertThat(engine.run(
                                id,
                                concat(
                                        concat(enter, List.of("sh", "-c", "\"$@\"; exit $?", "sh")),
                                        engine.insideCommand(id)))
                        .waitFor())
                .isEqualTo(1);
        assertThat(file(id, "stderr")).content().contains("not the main process of a container");

        ServerSocketChannel port = closer.add(ServerSocketChannel.open()).bind(new InetSocketAddress("127.0.0.1", 0));
        Process sidecar = engine.run(
                id,
                concat(
                        concat(enter, engine.insideCommand(id)),
                        List.of("--port", "" + port.socket().getLocalPort())));
        Process app = new ProcessBuilder(concat(enter, List.of("sleep", "600"))).start();
        Await.until("connected", TIMEOUT, () -> isConnected(id));
        assertThat(launcher.usage(launcher.handleOf(id)).processes()).isEqualTo(1);
        port.accept().close();
        answersAfterHalfClose(open(id, port));
        signal(id, Signal.TERM);
        assertThat(app.waitFor()).isEqualTo(143);
        assertThat(sidecar.waitFor()).isZero();
        assertThat(status(id)).isInstanceOf(WorkloadStatus.Exited.class);
    }

    private record Ends(SocketChannel client, SocketChannel app) {
        void exchange() throws IOException {
            write(client, "ping");
            assertThat(Channels.newInputStream(app).readNBytes(4)).asString().isEqualTo("ping");
            write(app, "pong");
            assertThat(Channels.newInputStream(client).readNBytes(4)).asString().isEqualTo("pong");
        }
    }

    private Ends open(SessionId id, ServerSocketChannel app) throws Exception {
        return new Ends(connect(id), closer.add(app.accept()));
    }

    private static void answersAfterHalfClose(Ends ends) throws IOException {
        write(ends.client, "request");
        ends.client.shutdownOutput();
        assertThat(Channels.newInputStream(ends.app).readAllBytes()).asString().isEqualTo("request");
        write(ends.app, "response");
        ends.app.close();
        assertThat(Channels.newInputStream(ends.client).readAllBytes())
                .asString()
                .isEqualTo("response");
    }

    private static void answersWhileRefusingAnUpload(Ends ends) throws IOException {
        write(ends.app, "too large");
        ends.app.close();
        assertThatThrownBy(() -> {
                    while (true) ends.client.write(ByteBuffer.allocate(8192));
                })
                .isInstanceOf(IOException.class);
        assertThat(Channels.newInputStream(ends.client).readNBytes(9))
                .asString()
                .isEqualTo("too large");
    }

    /// Writes until back-pressure stops the stream, and returns the number of bytes written.
    private static long fill(SocketChannel channel) throws IOException {
        long written = 0;
        try (Selector selector = Selector.open()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            while (selector.select(_ -> {}, 300) > 0) {
                written += channel.write(ByteBuffer.allocate(1 << 16));
                assertThat(written).isLessThan(100_000_000);
            }
        }
        return written;
    }

    private static long peakMemoryBytes(Process process) throws IOException {
        String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
        return 1024 * Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
    }

    private static void write(SocketChannel channel, String text) throws IOException {
        channel.write(StandardCharsets.UTF_8.encode(text));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private Path file(SessionId id, String name) {
        return Path.of(engine.directory(id), name);
    }

    private void awaitLine(SessionId id, String line) throws Exception {
        Await.until("\"" + line + "\" in the log", TIMEOUT, () -> log(id).contains(line));
    }
}
