package org.carrel.launch.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.base.RandomBytes;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination;
import org.carrel.domain.user.Owner;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.inside.InsideCredentials;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Defines what every [Engine] promises. Subclasses run these tests against a real scheduler or against its double.
///
/// No node answers `carrel inside` here, so a double does not have to run anything; see [#onSubmitted].
public abstract class EngineContract {
    protected final String installation = RandomBytes.hex(6);
    protected Engine engine;
    private final Map<SessionId, Submitted> submitted = new HashMap<>();
    private ServerSocket unresponsiveNode;
    private boolean isSchedulerStopped;

    private record Submitted(Owner user, Instant at) {}

    /// Opens an engine. All engines of a test use the same scheduler. The first call precedes the subclass's
    /// `@BeforeEach` methods.
    protected abstract Engine open(String installation) throws Exception;

    /// Returns the specification of a session that runs the command. Its `engine` must be present.
    /// @param directory the result of `Engine.directory`
    protected abstract LaunchSpec spec(SessionId id, String directory, List<String> command) throws Exception;

    /// Makes the scheduler unreachable, and leaves its pods or jobs running.
    protected abstract void stopScheduler() throws Exception;

    protected abstract void startScheduler() throws Exception;

    /// Deletes the pod or cancels the job, as an administrator would.
    protected abstract void cancel(SessionId id) throws Exception;

    /// Asks the scheduler itself whether it has a pod, a secret or an unfinished job of the session.
    protected abstract boolean existsInScheduler(SessionId id) throws Exception;

    /// Lets a double that runs no programs advance the pod or job.
    /// @param exitStatus the status with which the command exits at once, or empty if the command keeps running
    protected void onSubmitted(SessionId id, OptionalInt exitStatus) throws Exception {}

    /// Closes the subclass's resources. Its `@AfterEach` methods would run before the sessions are removed.
    protected void closeMore() throws Exception {}

    protected Duration timeout() {
        return Duration.ofMinutes(2);
    }

    @BeforeEach
    protected final void openContractEngine() throws Exception {
        unresponsiveNode = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        engine = open(installation);
    }

    @AfterEach
    protected final void removeContractSessions() throws Exception {
        try (ServerSocket _ = unresponsiveNode;
                Engine _ = engine) {
            if (isSchedulerStopped) startScheduler();
            for (SessionId id : List.copyOf(submitted.keySet())) remove(id);
        } finally {
            closeMore();
        }
    }

    @Test
    protected void a_session_runs_until_it_is_removed() throws Exception {
        SessionId id = startRunning();
        assertThat(existsInScheduler(id)).isTrue();
        Await.until("the session is listed", timeout(), () -> engine.list().contains(id));

        remove(id);

        awaitGone(id);
        assertThat(engine.status(id)).isEmpty();
        // Carrel repeats a removal if it crashed before it could record the first one.
        remove(id);
    }

    @Test
    protected void reports_the_exit_status_of_the_app() throws Exception {
        assertThat(awaitEnd(submit(OptionalInt.of(3)))).isEqualTo(new WorkloadStatus.Exited(3));
    }

    @Test
    protected void reports_that_an_administrator_canceled_the_session() throws Exception {
        SessionId id = startRunning();
        cancel(id);
        assertThat(awaitEnd(id))
                .isInstanceOfSatisfying(
                        WorkloadStatus.Terminated.class,
                        end -> assertThat(end.termination().cause()).isEqualTo(Termination.Cause.CANCELED));
    }

    @Test
    protected void an_outage_of_the_scheduler_ends_no_session_even_if_carrel_restarts() throws Exception {
        SessionId kept = startRunning();
        SessionId stopped = startRunning();
        isSchedulerStopped = true;
        stopScheduler();

        assertThatThrownBy(() -> engine.remove(stopped)).isInstanceOf(IOException.class);
        assertThat(endOf(kept)).isEmpty();
        reopen();
        submitted.forEach((id, it) -> engine.track(id, it.user(), it.at()));
        assertThat(assertTimeout(Duration.ofSeconds(5), () -> endOf(kept))).isEmpty();

        startScheduler();
        isSchedulerStopped = false;
        awaitRunning(kept);
        remove(stopped);
        awaitGone(stopped);
    }

    @Test
    protected void lists_and_removes_an_untracked_session_but_not_that_of_another_installation() throws Exception {
        SessionId id = startRunning();
        try (Engine other = open(RandomBytes.hex(6))) {
            SessionId foreign = LauncherContract.newId();
            other.submit(submission(other, foreign, OptionalInt.empty()));
            try {
                onSubmitted(foreign, OptionalInt.empty());
                reopen();
                Await.until(
                        "the session is listed", timeout(), () -> engine.list().contains(id));
                assertThat(engine.list()).containsExactly(id);

                remove(id);

                awaitGone(id);
                assertThat(existsInScheduler(foreign)).isTrue();
            } finally {
                remove(other, foreign);
            }
        }
    }

    @Test
    protected void a_tracked_session_that_was_never_created_ends() throws Exception {
        SessionId id = LauncherContract.newId();
        Owner user = spec(id, engine.directory(id), List.of("/bin/true")).user();
        engine.track(id, user, Instant.now().minus(Duration.ofHours(1)));
        assertThat(awaitEnd(id)).isInstanceOfAny(WorkloadStatus.Vanished.class, WorkloadStatus.Terminated.class);
        remove(id);
    }

    protected SessionId startRunning() throws Exception {
        SessionId id = submit(OptionalInt.empty());
        awaitRunning(id);
        return id;
    }

    protected WorkloadStatus awaitEnd(SessionId id) throws Exception {
        Await.until("the session ends", timeout(), () -> endOf(id).isPresent());
        return endOf(id).orElseThrow();
    }

    private SessionId submit(OptionalInt exitStatus) throws Exception {
        SessionId id = LauncherContract.newId();
        Submission submission = submission(engine, id, exitStatus);
        submitted.put(id, new Submitted(submission.spec().user(), Instant.now()));
        engine.submit(submission);
        onSubmitted(id, exitStatus);
        return id;
    }

    private Submission submission(Engine target, SessionId id, OptionalInt exitStatus) throws Exception {
        String directory = target.directory(id);
        String script = exitStatus.isPresent() ? "exit " + exitStatus.getAsInt() : "exec sleep 900";
        LaunchSpec spec = spec(id, directory, List.of("/bin/sh", "-c", script));
        var credentials = new InsideCredentials(
                "127.0.0.1",
                unresponsiveNode.getLocalPort(),
                "00".repeat(32),
                id.value(),
                RandomBytes.hex(32),
                Duration.ofMinutes(15),
                Duration.ZERO);
        return new Submission(spec, spec.options().engine().orElseThrow(), directory, credentials.format());
    }

    private void reopen() throws Exception {
        engine.close();
        engine = open(installation);
    }

    private void awaitRunning(SessionId id) throws Exception {
        Await.until("the session runs", timeout(), () -> {
            assertThat(endOf(id)).isEmpty();
            return engine.status(id).equals(Optional.of(new WorkloadStatus.Alive()));
        });
    }

    private void awaitGone(SessionId id) throws Exception {
        Await.until("nothing is left", timeout(), () -> !engine.list().contains(id) && !existsInScheduler(id));
    }

    private Optional<WorkloadStatus> endOf(SessionId id) {
        return engine.status(id)
                .filter(it -> !(it instanceof WorkloadStatus.Alive || it instanceof WorkloadStatus.Waiting));
    }

    private void remove(SessionId id) throws Exception {
        remove(engine, id);
        submitted.remove(id);
    }

    private void remove(Engine target, SessionId id) throws Exception {
        Await.until("the removal succeeds", timeout(), () -> {
            try {
                target.remove(id);
                return true;
            } catch (IOException notYet) {
                return false;
            }
        });
    }
}
