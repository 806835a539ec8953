package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.session.agent.AgentFixture.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.idle.TimeLimit;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.session.End;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Termination;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.Signal;
import org.carrel.session.agent.monitor.EngineWatcher;
import org.carrel.session.agent.storage.SessionJournal;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the agent handles the queue, the connection and the time limit of sessions on an engine.
class EngineSessionTest {
    private AgentFixture fixture;
    private FakeEngineLauncher engine;
    private Agent agent;

    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        fixture = new AgentFixture(root);
        fixture.idle = new IdlePolicy(Optional.of(Duration.ofHours(2)), Duration.ofMinutes(5), Optional.empty());
        fixture.capacity = new Capacity(fixture.capacity.total(), 40, 1);
        fixture.app("editor", "answers").app("refused", "unlaunchable");
        engine = new FakeEngineLauncher(fixture.machine);
        fixture.launcher = engine;
        agent = fixture.open();
    }

    @AfterEach
    void close() throws IOException {
        agent.close();
        fixture.close();
    }

    @Test
    void a_session_waits_for_hours_and_over_a_restart_without_a_start_slot() throws Exception {
        SessionId id = queue("ada");
        advance(Duration.ofHours(5));
        queue("ben");
        assertThat(state(id).queue()).contains(FakeEngineLauncher.QUEUE);
        restart();
        assertThat(state(id).queue()).contains(FakeEngineLauncher.QUEUE);
        QueueStatus next = QueueStatus.of(Message.plain("The image is being downloaded."));
        engine.statuses.put(id, new WorkloadStatus.Waiting(next));
        await(agent, _ -> state(id).queue().equals(Optional.of(next)));
        advance(Duration.ofHours(5));
        run(id);
        assertThat(awaitVerdict(id, _ -> true)).isInstanceOf(IdleVerdict.Keep.class);
    }

    @Test
    void the_wait_counts_neither_as_usage_nor_as_startup_time() throws Exception {
        SessionId id = queue("ada");
        assertThat(agent.observation(id).launched()).isEmpty();
        assertThat(agent.observation(id).launcher()).isEmpty();
        advance(Duration.ofHours(5));
        Instant turn = fixture.time.instant();
        run(id);
        assertThat(agent.observation(id).launched().orElseThrow()).isAfterOrEqualTo(turn);
        SessionKey key = AgentFixture.key("ada", "editor");
        Await.until("the startup time", () -> agent.typicalStartTime(key).isPresent());
        assertThat(agent.typicalStartTime(key).orElseThrow()).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void the_start_timeout_applies_to_a_workload_that_runs_but_never_connects() throws Exception {
        fixture.startTimeout = Duration.ofSeconds(1);
        fixture.app("editor", "answers");
        SessionId id = queue("ada");
        engine.disconnected.add(id);
        engine.run(id);
        assertThat(awaitEnd(id).sentence()).contains("not ready within 1 s", "inside.address");
    }

    @Test
    void stopping_a_waiting_session_removes_it_from_the_queue() throws Exception {
        SessionId id = queue("ada");
        agent.stop(id, new End.Stopped("ada"));
        assertThat(awaitEnd(id)).isEqualTo(new End.Stopped("ada"));
        assertThat(engine.signals).containsExactly(Signal.KILL);
    }

    @Test
    void the_handle_is_on_disk_before_the_launch() throws Exception {
        agent.close();
        CompletableFuture<SessionJournal.Contents> stored = new CompletableFuture<>();
        agent = fixture.open(step -> {
            try {
                if (step.equals("after intent"))
                    stored.complete(SessionJournal.open(fixture.state).read());
            } catch (IOException e) {
                stored.completeExceptionally(e);
            }
        });
        SessionId id = queue("ada");
        assertThat(stored.get().records().getFirst().handle()).contains(engine.handleOf(id));
    }

    @ParameterizedTest
    @ValueSource(strings = {"before intent", "after launch"})
    void a_confirmed_stop_survives_a_crash_during_the_launch(String stoppedAt) throws Exception {
        agent.close();
        CompletableFuture<Void> reached = new CompletableFuture<>();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        CompletableFuture<Void> crashed = new CompletableFuture<>();
        agent = fixture.open(step -> {
            if (step.equals(stoppedAt)) {
                reached.complete(null);
                stopped.join();
            }
            if (step.equals("after launch")) {
                crashed.complete(null);
                throw new AssertionError("a simulated crash");
            }
        });
        SessionId id = fixture.startGranted(agent, "ada", "editor").id();
        reached.get();
        agent.stop(id, new End.Stopped("ada"));
        stopped.complete(null);
        crashed.get();
        restart();
        assertThat(awaitEnd(id)).isEqualTo(new End.Stopped("ada"));
    }

    @Test
    void a_refused_launch_is_cleaned_up() throws Exception {
        SessionId id = fixture.startGranted(agent, "ada", "refused").id();
        assertThat(awaitEnd(id).sentence()).contains("the quota is full");
        Await.until("the cleanup", () -> engine.cleaned.contains(id));
    }

    @Test
    void the_reason_of_an_end_is_reported_while_waiting_while_running_and_after_a_restart() throws Exception {
        SessionId canceled = queue("ada");
        SessionId impossible = queue("ben");
        SessionId evicted = run(queue("cyd"));
        SessionId killed = run(queue("dan"));
        SessionId large = run(queue("eve"));
        terminate(canceled, Termination.Cause.CANCELED, "");
        terminate(impossible, Termination.Cause.CANNOT_START, "no such\nimage");
        terminate(evicted, Termination.Cause.EVICTION, "");
        engine.statuses.put(killed, new WorkloadStatus.Exited(137));
        assertThat(awaitEnd(canceled).sentence()).contains("canceled outside Carrel");
        assertThat(awaitEnd(impossible)).isInstanceOf(End.Failed.class);
        assertThat(awaitEnd(evicted).sentence()).contains("evicted", "start the session again");
        assertThat(awaitEnd(killed).sentence()).contains("137").doesNotContain("memory");
        agent.close();
        terminate(large, Termination.Cause.MEMORY, "");
        agent = fixture.open();
        assertThat(awaitEnd(large).sentence()).contains("exceeded its memory limit");
        assertThat(awaitEnd(impossible).sentence()).endsWith("details: no such?image");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_time_limit_is_announced_follows_an_extension_and_stops_the_session(boolean isConnected) throws Exception {
        SessionId id = run(queue("ada"));
        if (!isConnected) engine.disconnected.add(id);
        Instant limit = fixture.time.instant().plus(Duration.ofHours(1));
        engine.timeLimit = Optional.of(limit);
        advance(Duration.ofMinutes(54));
        IdleVerdict.Warn warning = (IdleVerdict.Warn) awaitVerdict(id, IdleVerdict.Warn.class::isInstance);
        assertThat(warning.stopsAt()).isEqualTo(limit.minusSeconds(120));
        assertThat(warning.anyway()).isTrue();
        engine.timeLimit = Optional.of(limit.plus(Duration.ofMinutes(30)));
        awaitVerdict(id, IdleVerdict.Keep.class::isInstance);
        advance(Duration.ofMinutes(34));
        assertThat(awaitEnd(id).sentence()).contains("reached its time limit");
        assertThat(engine.signals).containsExactly(Signal.INT);
    }

    @Test
    void a_short_time_limit_has_a_shorter_margin() {
        assertThat(new TimeLimit(Instant.EPOCH, Instant.ofEpochSecond(60)).stopsAt())
                .isEqualTo(Instant.ofEpochSecond(45));
    }

    @Test
    void idle_time_stands_still_while_a_session_is_disconnected() throws Exception {
        SessionId id = run(queue("ada"));
        engine.disconnected.add(id);
        awaitVerdict(id, verdict -> verdict.reason().contains("not connected"));
        advance(Duration.ofHours(3));
        Instant recently = fixture.time.instant().minusSeconds(60);
        Await.until("the next sample", () -> agent.observation(id).lastUse().isAfter(recently));
        engine.disconnected.clear();
        assertThat(awaitVerdict(id, verdict -> !verdict.reason().contains("not connected")))
                .isInstanceOf(IdleVerdict.Keep.class);
        advance(Duration.ofHours(3));
        assertThat(awaitEnd(id).sentence()).contains("idle");
    }

    @Test
    void a_warm_session_is_given_out_only_while_it_is_connected_and_is_replaced_otherwise() throws Exception {
        configure(Launching.ORDINARY.with(new WarmSessionRules(1, 100, Duration.ofHours(1))));
        agent.keepWarm(_ -> OptionalInt.of(1));
        SessionId first = run(awaitQueued(Role.WARM));
        engine.disconnected.add(first);
        assertThat(queue("ada")).isNotEqualTo(first);
        engine.disconnected.clear();
        assertThat(fixture.startAndAwaitReady(agent, "ben", "editor").id()).isEqualTo(first);

        SessionId second = run(awaitQueued(Role.WARM));
        engine.disconnected.add(second);
        queue("cyd");
        advance(EngineWatcher.WARM_RECONNECT_TIMEOUT);
        assertThat(awaitEnd(second).sentence()).contains("did not reconnect");
        assertThat(awaitQueued(Role.WARM)).isNotEqualTo(second);
    }

    @Test
    void a_seat_waits_with_its_shared_session() throws Exception {
        configure(Launching.ORDINARY.withSeats(2));
        SessionId seat = queue("ada");
        advance(Duration.ofHours(5));
        restart();
        await(agent, _ -> state(seat).queue().isPresent());
        run(awaitQueued(Role.SHARED));
        assertThat(await(agent, seat, "ready").owner().value()).isEqualTo("ada");
    }

    private void configure(Launching launching) {
        fixture.apps.replaceAll((id, entry) -> id.value().equals("editor")
                ? new AppCatalog.Entry(entry.app().withLaunching(launching), Optional.empty())
                : entry);
    }

    private SessionId queue(String user) throws InterruptedException {
        SessionId id = fixture.startGranted(agent, user, "editor").id();
        await(agent, _ -> state(id).queue().isPresent());
        return id;
    }

    private SessionId awaitQueued(Role role) throws InterruptedException {
        Predicate<Session> matches =
                it -> it.owner().is(role) && it.state().queue().isPresent();
        View view = await(agent, it -> it.sessions().values().stream().anyMatch(matches));
        return view.sessions().values().stream()
                .filter(matches)
                .findFirst()
                .orElseThrow()
                .id();
    }

    private SessionId run(SessionId id) throws Exception {
        engine.run(id);
        await(agent, id, "ready");
        Await.until(
                "the session is recorded as ready",
                () -> agent.observation(id).ready().isPresent());
        return id;
    }

    private void terminate(SessionId id, Termination.Cause cause, String detail) {
        engine.statuses.put(id, new WorkloadStatus.Terminated(new Termination(cause, Message.plain(detail))));
    }

    private End awaitEnd(SessionId id) throws InterruptedException {
        return ((SessionState.Ended) await(agent, id, "ended").state()).end();
    }

    private IdleVerdict awaitVerdict(SessionId id, Predicate<IdleVerdict> wanted) throws InterruptedException {
        View view = await(
                agent, it -> it.sample(id).map(Sample::verdict).filter(wanted).isPresent());
        return view.sample(id).orElseThrow().verdict();
    }

    private SessionState state(SessionId id) {
        return agent.current().session(id).orElseThrow().state();
    }

    private void advance(Duration time) {
        fixture.clockOffset.updateAndGet(time::plus);
    }

    private void restart() throws IOException {
        agent.close();
        agent = fixture.open();
    }
}
