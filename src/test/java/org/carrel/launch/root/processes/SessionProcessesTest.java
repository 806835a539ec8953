package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.Signal;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program that restores its environment starts processes with the marker of a session that has ended.
@Needs(Needs.Thing.CGROUPS)
class SessionProcessesTest {
    private final SessionId endedId = LauncherContract.newId();
    private final SessionId liveId = LauncherContract.newId();
    private ProcessLauncher launcher;
    private Handle ended;
    private Handle live;
    private long job;

    @BeforeEach
    void startJobWithOutdatedMarker(@TempDir Path root) throws Exception {
        launcher = ProcessLauncher.ofOneUid(Directories.below(root.resolve("state"), root.resolve("run")));
        ended = launch(endedId, "true");
        Await.until("the first session ends", () -> launcher.status(ended) instanceof Launcher.WorkloadStatus.Exited);
        live = launch(liveId, "CARREL_SESSION=" + endedId + " setsid sleep 600 & echo $!; exec sleep 600");
        Await.until("the job's pid", () -> Files.size(launcher.log(liveId)) > 0);
        job = Long.parseLong(Files.readString(launcher.log(liveId)).strip());
        Await.until(
                "the job runs",
                () -> Proc.hasName(job, "sleep") && SessionProcesses.marker(job).isPresent());
    }

    @AfterEach
    void clean() throws Exception {
        launcher.clean(liveId, live);
        launcher.clean(endedId, ended);
        launcher.close();
    }

    @Test
    void the_job_is_measured_with_the_session_of_its_cgroup() throws Exception {
        assertThat(launcher.usage(live).processes()).isEqualTo(3);
    }

    @Test
    void the_job_survives_the_removal_of_the_ended_session() throws Exception {
        launcher.clean(endedId, ended);
        launcher.forget(endedId);
        assertThat(isJobRunning()).isTrue();
    }

    @Test
    void the_job_is_not_mistaken_for_the_ended_session() throws Exception {
        assertThat(launcher.scan()).containsExactly(new Launcher.Found(liveId, live));
    }

    @Test
    void the_job_is_killed_with_the_session_of_its_cgroup() throws Exception {
        launcher.signal(live, Signal.KILL);
        assertThat(isJobRunning()).isFalse();
    }

    private boolean isJobRunning() {
        return Proc.stat(job).filter(it -> !it.isDead()).isPresent();
    }

    private Handle launch(SessionId id, String script) throws Exception {
        return launcher.launch(new LaunchSpec(
                id,
                new UserId("ada"),
                List.of("/bin/sh", "-c", script),
                Map.of(),
                "",
                launcher.socket(id),
                Map.of(),
                ResourceLimits.NONE));
    }
}
