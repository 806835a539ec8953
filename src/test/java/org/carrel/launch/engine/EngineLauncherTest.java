package org.carrel.launch.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.base.AlertSource;
import org.carrel.base.BackgroundTask;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination;
import org.carrel.domain.text.Message;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.inside.FrameSocket;
import org.carrel.launch.inside.InsideCredentials;
import org.carrel.launch.inside.InsideFrame;
import org.carrel.launch.inside.InsideFrame.Type;
import org.carrel.launch.inside.NodeDialer;
import org.carrel.support.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the node's half without starting a process. The test itself speaks the protocol of `carrel inside`.
class EngineLauncherTest extends EngineLauncherFixture {
    private static final WorkloadStatus ALIVE = new WorkloadStatus.Alive();
    private static final WorkloadStatus QUEUED = new WorkloadStatus.Waiting(QueueStatus.of(Message.plain("no room")));
    private static final WorkloadStatus OUT_OF_MEMORY =
            new WorkloadStatus.Terminated(new Termination(Termination.Cause.MEMORY, Message.plain("2 GB")));

    private SessionId id;
    private InsideCredentials credentials;
    private NodeDialer dialer;

    @BeforeEach
    void submitSession() throws Exception {
        id = submit("true");
        credentials = InsideCredentials.parse(engine.jobs.get(id).credentials());
        dialer = new NodeDialer(credentials);
    }

    @Test
    void a_session_waits_until_it_connects_even_if_the_engine_lags_behind() throws Exception {
        assertThat(status(id)).isInstanceOf(WorkloadStatus.Waiting.class);
        engine.statuses.put(id, QUEUED);
        assertThat(status(id)).isEqualTo(QUEUED);
        dial();
        assertThat(status(id)).isEqualTo(ALIVE);
    }

    @Test
    void a_lost_connection_and_an_unreachable_engine_never_end_a_session() throws Exception {
        dial().close();
        engine.isDown = true;
        Await.until("disconnected", () -> !isConnected(id));
        restart();
        clock.advance(Duration.ofDays(7));
        assertThat(status(id)).isEqualTo(ALIVE);
        assertThat(launcher.scan()).containsExactly(new Launcher.Found(id, launcher.handleOf(id)));
        assertThat(launcher.capability(AlertSource.class).orElseThrow().activeAlerts())
                .hasSize(1);
        assertThatThrownBy(() -> launcher.forget(id)).hasMessageContaining("is still running");
    }

    @Test
    void an_end_that_the_engine_confirms_disowns_a_connected_session_and_is_final() throws Exception {
        restart();
        FrameSocket control = dial();
        engine.statuses.put(id, OUT_OF_MEMORY);
        assertThat(status(id)).isEqualTo(OUT_OF_MEMORY);
        assertClosed(control);
        engine.statuses.clear();
        restart();
        assertThat(status(id)).isEqualTo(OUT_OF_MEMORY);
        await(closer.add(dialer.dialControl()), Type.DISOWNED);
    }

    @Test
    void the_engines_reason_wins_over_the_exit_status() throws Exception {
        reportExit(137);
        clock.advance(EngineStatusRules.EXIT_REASON_TIMEOUT);
        assertThat(status(id)).isEqualTo(ALIVE);
        engine.statuses.put(id, OUT_OF_MEMORY);
        assertThat(status(id)).isEqualTo(OUT_OF_MEMORY);
    }

    @Test
    void the_exit_status_of_a_users_job_is_not_taken_for_a_failed_start() throws Exception {
        var job = new Job(List.of("true"), "", Job.DEFAULT_TIME_LIMIT);
        var spec = spec(APP, job, "true", Map.of());
        launcher.launch(spec);
        id = spec.id();
        dialer = new NodeDialer(
                InsideCredentials.parse(engine.jobs.get(spec.id()).credentials()));
        reportExit(82);
        restart();
        engine.statuses.put(
                spec.id(),
                new WorkloadStatus.Terminated(new Termination(Termination.Cause.CANNOT_START, Message.EMPTY)));
        assertThat(status(spec.id())).isEqualTo(new WorkloadStatus.Exited(82));
    }

    @Test
    void the_exit_status_counts_if_the_engine_gives_no_reason_in_time() throws Exception {
        reportExit(3);
        clock.advance(EngineStatusRules.EXIT_REASON_TIMEOUT);
        assertThat(status(id)).isEqualTo(new WorkloadStatus.Exited(3));
    }

    @Test
    void the_queue_timeout_counts_across_a_restart_but_leaves_time_to_dial() throws Exception {
        engine.statuses.put(id, QUEUED);
        clock.advance(LocalProcessEngine.QUEUE_TIMEOUT);
        restart();
        assertThat(status(id)).isEqualTo(QUEUED);
        clock.advance(EngineStatusRules.RESTART_GRACE);
        assertThat(status(id).toString()).contains("CANNOT_START", "1h", "no room");
        Await.until("removed", engine.jobs::isEmpty);
    }

    @Test
    void the_log_of_a_job_that_never_dials_names_the_setting() throws Exception {
        engine.statuses.put(id, ALIVE);
        assertThat(status(id)).isEqualTo(ALIVE);
        assertThat(log(id)).isEmpty();
        clock.advance(EngineStatusRules.DIAL_TIMEOUT);
        assertThat(status(id)).isEqualTo(ALIVE);
        assertThat(log(id)).singleElement().asString().contains("inside.address", "127.0.0.1:" + launcher.port());
    }

    @Test
    void a_stop_does_not_wait_for_the_engine_and_the_removal_continues_after_a_restart() throws Exception {
        engine.isDown = true;
        signal(id, Signal.TERM);
        assertThat(status(id)).isEqualTo(new WorkloadStatus.Exited(143));
        launcher.forget(id);
        restart();
        int before = engine.failedRemovals.get();
        Await.until("another attempt", () -> engine.failedRemovals.get() > before);
        engine.isDown = false;
        Await.until("the record is deleted", () -> Files.notExists(store.directory(id)));
        assertThat(engine.jobs).isEmpty();
    }

    @Test
    void the_engines_output_is_in_the_log_before_and_after_the_removal() throws Exception {
        engine.outputs.put(id, List.of("from the engine"));
        dial().write(new InsideFrame(Type.LOG, 0, "from the app\n".getBytes(StandardCharsets.UTF_8)));
        Await.until("both lines", () -> log(id).size() == 2);
        launcher.clean(id, launcher.handleOf(id));
        Await.until("removed", engine.jobs::isEmpty);
        restart();
        assertThat(log(id)).containsExactly("from the app", "from the engine");
        launcher.forget(id);
        assertThat(log(id)).isEmpty();
    }

    @Test
    void a_job_without_a_record_is_removed_but_one_with_an_unreadable_record_is_not() throws Exception {
        SessionId unknown = submit("true");
        store.delete(unknown);
        Files.writeString(store.directory(id).resolve("record.json"), "{}");
        restart();
        Await.until("removed", () -> !engine.jobs.containsKey(unknown));
        assertThat(status(unknown)).isEqualTo(new WorkloadStatus.Vanished());
        assertRefused(dialer.dialControl());
        assertThat(status(id)).isEqualTo(ALIVE);
        assertThat(engine.jobs).containsKey(id);
    }

    @Test
    void the_record_is_written_before_the_submission_and_deleted_after_a_refusal() throws Exception {
        LaunchSpec spec = spec(APP, "true", Map.of());
        engine.beforeSubmit = _ -> {
            assertThat(store.directory(spec.id()).resolve("record.json")).isNotEmptyFile();
            throw new LaunchException("over quota");
        };
        assertThatThrownBy(() -> launcher.launch(spec)).hasMessage("over quota");
        restart();
        Await.until("deleted", () -> Files.notExists(store.directory(spec.id())));
        assertThat(store.directory(id).resolve("record.json")).content().doesNotContain(credentials.secret());
    }

    @Test
    void an_interrupted_submission_is_tracked_after_the_restart() throws Exception {
        LaunchSpec spec = spec(APP, "true", Map.of());
        engine.beforeSubmit = _ -> {
            throw new InterruptedException();
        };
        assertThatThrownBy(() -> launcher.launch(spec)).isInstanceOf(InterruptedException.class);
        restart();
        assertThat(engine.tracked).contains(spec.id());
        assertThat(status(spec.id())).isInstanceOf(WorkloadStatus.Waiting.class);
    }

    @Test
    void kill_ends_a_session_that_does_not_obey() throws Exception {
        FrameSocket control = dial();
        var killing = BackgroundTask.start("kill", () -> {
            signal(id, Signal.KILL);
            return status(id);
        });
        control.write(InsideFrame.of(Type.FAILURE, await(control, Type.SIGNAL).number(), List.of("no")));
        assertThat(killing.result()).isEqualTo(new WorkloadStatus.Exited(137));
        Await.until("removed", engine.jobs::isEmpty);
    }

    @Test
    void a_signal_is_sent_again_if_the_connection_is_lost_before_the_reply() throws Exception {
        FrameSocket first = dial();
        var stopping = BackgroundTask.start("stop", () -> {
            signal(id, Signal.TERM);
            return status(id);
        });
        await(first, Type.SIGNAL);

        FrameSocket second = closer.add(dialer.dialControl());
        var replying = BackgroundTask.start("reply", () -> {
            InsideFrame request = await(second, Type.SIGNAL);
            second.write(InsideFrame.of(Type.REPLY, request.number(), List.of()));
            return request.field(0);
        });

        assertThat(stopping.result()).isEqualTo(ALIVE);
        assertThat(replying.result()).isEqualTo("TERM");
    }

    @Test
    void an_interrupt_does_not_lose_a_change_of_the_record() throws Exception {
        engine.isDown = true;

        Thread.currentThread().interrupt();
        launcher.clean(id, launcher.handleOf(id));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(store.readAll().get(id).hasEnded()).isTrue();
    }

    @Test
    void a_change_that_could_not_be_saved_is_saved_when_the_disk_works_again() throws Exception {
        engine.isDown = true;
        Path moved = Files.move(store.directory(id), temporary.resolve("moved"));
        signal(id, Signal.KILL);

        Files.move(moved, store.directory(id));

        Await.until("the end is saved", () -> store.readAll().get(id).hasEnded());
    }

    @Test
    void refuses_a_second_start_and_an_app_that_is_not_for_this_engine() {
        assertThatThrownBy(() -> launcher.launch(engine.jobs.get(id).spec())).hasMessageContaining("already started");
        assertThat(launcher.supports(LOCAL_APP)).isTrue();
        assertThatThrownBy(() -> launcher.launch(spec(LOCAL_APP, "true", Map.of())))
                .hasMessageContaining("engine: test");
    }

    @Test
    void the_secret_of_another_session_is_refused() throws Exception {
        String other = InsideCredentials.parse(engine.jobs.get(submit("true")).credentials())
                .secret();
        NodeDialer wrong = dialerWith(credentials.secret(), other);
        assertRefused(wrong.dialControl());
        assertThat(isConnected(id)).isFalse();
        dial();
        assertRefused(wrong.dialStream());
    }

    @Test
    void a_session_refuses_a_node_with_another_certificate() {
        assertThatThrownBy(() ->
                        dialerWith(credentials.fingerprint(), "00".repeat(32)).dialControl())
                .hasMessageContaining("not the node that started this session");
    }

    @Test
    void limits_the_connections_that_have_not_authenticated() throws Exception {
        List<SocketChannel> idle = new ArrayList<>();
        for (int i = 0; i <= InsideServer.MAX_UNAUTHENTICATED_PER_ADDRESS; i++) {
            idle.add(closer.add(SocketChannel.open(new InetSocketAddress("127.0.0.1", launcher.port()))));
            idle.getLast().configureBlocking(false);
        }
        Await.until("exactly one connection is closed", Duration.ofSeconds(10), () -> {
            int closed = 0;
            for (SocketChannel channel : idle) if (channel.read(ByteBuffer.allocate(1)) < 0) closed++;
            return closed == 1;
        });
    }

    @Test
    void unauthenticated_connections_from_a_few_addresses_leave_room_for_other_addresses() throws Exception {
        for (int i = 0; i < InsideServer.MAX_UNAUTHENTICATED; i++)
            closer.add(SocketChannel.open())
                    .bind(new InetSocketAddress("127.0.0." + (2 + i / InsideServer.MAX_UNAUTHENTICATED_PER_ADDRESS), 0))
                    .connect(new InetSocketAddress("127.0.0.1", launcher.port()));

        dial();

        assertThat(status(id)).isEqualTo(ALIVE);
    }

    @Test
    void an_oversized_frame_closes_the_connection() throws Exception {
        FrameSocket control = dial();
        assertThatThrownBy(() -> {
                    control.write(new InsideFrame(Type.LOG, 0, new byte[InsideFrame.MAX_CONTROL_BYTES + 1]));
                    await(control, Type.HEARTBEAT);
                })
                .isInstanceOf(IOException.class);
        assertThat(launcher.output(id).size()).isZero();
    }

    @Test
    void limits_the_streams_of_a_session() throws Exception {
        dial().write(InsideFrame.of(Type.LISTENING));
        SocketChannel last = connect(id);
        for (int i = 0; i < 256; i++) last = closer.add(SocketChannel.open(UnixDomainSocketAddress.of(nodeSocket(id))));
        assertThat(last.read(ByteBuffer.allocate(1))).isNegative();
        assertThat(launcher.openStreams()).isEqualTo(256);
    }

    @Test
    void limits_reported_usage_and_ignores_frames_of_a_later_version() throws Exception {
        FrameSocket control = dial();
        control.write(InsideFrame.of(Type.UNKNOWN));
        var usage = BackgroundTask.start("usage", () -> launcher.usage(launcher.handleOf(id)));
        control.write(InsideFrame.of(
                Type.REPLY, await(control, Type.USAGE).number(), List.of("-5", "" + Long.MAX_VALUE, "-1")));
        assertThat(usage.result()).isEqualTo(new Usage(0, InsideRequests.MAX_MEMORY_BYTES, 0));
    }

    @Test
    void a_file_that_is_replaced_while_the_session_waits_is_sent_when_it_connects() throws Exception {
        launcher.replaceFile(id, "token", "new");
        assertThatThrownBy(() -> launcher.replaceFile(id, "other", "new")).hasMessageContaining("no startup file");
        assertThat(await(dial(), Type.REPLACE_FILE).fields()).containsExactly("token", "new");
    }

    @Test
    void the_stored_log_skips_repeats_marks_gaps_and_keeps_two_files() throws Exception {
        Path directory = Files.createDirectory(temporary.resolve("log"));
        ReceivedLog log = new ReceivedLog(directory, 6);
        log.append(0, "a\nb\n".getBytes(StandardCharsets.UTF_8));
        log.append(2, "b\nc\n".getBytes(StandardCharsets.UTF_8));
        log.append(10, "d\n".getBytes(StandardCharsets.UTF_8));
        assertThat(log.tail(9)).containsExactly("a", "b", "c", "carrel: 4 bytes of output were lost here", "d");
        while (log.size() < 100) log.append(log.size(), "e\n".getBytes(StandardCharsets.UTF_8));
        assertThat(EngineStore.names(directory)).containsExactlyInAnyOrder("log.88", "log.94");
        assertThat(new ReceivedLog(directory, 6).size()).isEqualTo(100);
    }

    @Test
    void failed_writes_do_not_delete_the_stored_log() throws Exception {
        Path directory = Files.createDirectory(temporary.resolve("log"));
        ReceivedLog log = new ReceivedLog(directory, 2);
        log.append(0, "a\n".getBytes(StandardCharsets.UTF_8));

        for (int offset = 2; offset < 8; offset += 2) {
            // A directory in the place of the next file makes the write fail.
            Files.createDirectory(directory.resolve("log." + offset));
            log.append(offset, "b\n".getBytes(StandardCharsets.UTF_8));
        }
        log.append(8, "c\n".getBytes(StandardCharsets.UTF_8));

        assertThat(log.tail(9)).containsExactly("a", "carrel: 6 bytes of output were lost here", "c");
        assertThat(EngineStore.names(directory)).containsExactlyInAnyOrder("log.0", "log.8");
    }

    private FrameSocket dial() throws Exception {
        FrameSocket control = closer.add(dialer.dialControl());
        await(control, Type.WELCOME);
        Await.until("connected", () -> isConnected(id));
        return control;
    }

    private NodeDialer dialerWith(String value, String replacement) throws IOException {
        return new NodeDialer(InsideCredentials.parse(credentials.format().replace(value, replacement)));
    }

    private void reportExit(int status) throws Exception {
        FrameSocket control = dial();
        control.write(InsideFrame.of(Type.EXIT, status, List.of("false")));
        await(control, Type.EXIT_RECORDED);
    }

    private static InsideFrame await(FrameSocket socket, Type type) throws IOException {
        while (true) {
            InsideFrame frame = socket.read(InsideFrame.MAX_CONTROL_BYTES, TIMEOUT);
            if (frame.type() == type) return frame;
        }
    }

    private static void assertClosed(FrameSocket socket) {
        assertThatThrownBy(() -> {
                    await(socket, Type.HEARTBEAT);
                    await(socket, Type.HEARTBEAT);
                })
                .isInstanceOf(IOException.class);
    }

    /// Verifies that the node closes the connection without sending anything, not even `DISOWNED`.
    private static void assertRefused(FrameSocket socket) {
        try (socket) {
            assertThatThrownBy(() -> socket.read(InsideFrame.MAX_CONTROL_BYTES, TIMEOUT))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);
        }
    }
}
