package org.carrel.launch.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.root.LocalProcessControl;
import org.carrel.launch.root.StarterCodeCopy;
import org.carrel.launch.root.StarterCommand;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Puts a real privileged starter to sleep, and wakes it.
@Needs(Needs.Thing.ROOT)
class StarterSleepTest {
    @TempDir
    Path temporary;

    private StarterProcess starter;

    private ProcessLauncher start() throws IOException {
        SessionDirectory.chmod(temporary, 0711);
        String[] classPath = ProgramJar.classPath().split(":", 2);
        Path jar = Files.copy(Path.of(classPath[0]), temporary.resolve("carrel.jar"));
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        Path workingDirectory = Files.createDirectory(temporary.resolve("installation"));
        starter = StarterProcess.start(
                StarterCommand.program(jar + ":" + classPath[1], List.of()).directory(workingDirectory));
        starter.configure(directories, temporary.resolve("state/uids"), 0, 0);
        return starter.launcher(directories);
    }

    private void sleep() throws Exception {
        Await.until("the starter agrees to sleep", () -> starter.sleep().trySleep(Duration.ZERO));
        Await.until("the starter sleeps", starter.sleep().state()::isAsleep);
    }

    private LaunchSpec spec(SessionId id) {
        return new LaunchSpec(
                id,
                new UserId("ada"),
                List.of("/bin/sleep", "60"),
                Map.of(),
                "",
                new Endpoint.Unix(temporary + "/run/" + id.value() + "/s"),
                Map.of(),
                ResourceLimits.NONE);
    }

    @Test
    void an_idle_starter_exits_and_wakes_with_its_own_version_after_an_upgrade() throws Exception {
        try (ProcessLauncher launcher = start();
                StarterProcess _ = starter) {
            Files.delete(temporary.resolve("carrel.jar"));
            Files.writeString(temporary.resolve("carrel.jar"), "another version");
            Files.delete(temporary.resolve("installation"));
            launcher.awaitHome(new UserId("ada"));
            List<StoredCopy> homes = launcher.copies().all();
            sleep();

            assertThat(temporary.resolve("state/starter-code")).isNotEmptyDirectory();
            assertThat(launcher.hungFiles()).isEmpty();
            assertThat(launcher.copies().all()).hasSize(1).isEqualTo(homes);
            assertThat(starter.process().children()).isEmpty();

            Files.createFile(launcher.homesDirectory().resolve("ada/notes"));
            assertThat(launcher.copies().all())
                    .extracting(StoredCopy::content)
                    .containsExactly(StoredCopy.Content.FILES);

            SessionId id = LauncherContract.newId();
            Handle session = launcher.launch(spec(id));
            assertThat(starter.sleep().trySleep(Duration.ZERO))
                    .as("with a session")
                    .isFalse();
            launcher.clean(id, session);
            Path socket =
                    temporary.resolve("run/starter-" + ProcessHandle.current().pid() + ".sock");
            try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                assertThat(starter.sleep().trySleep(Duration.ZERO))
                        .as("with a connection")
                        .isFalse();
            }
            sleep();
        }
        assertThat(temporary.resolve("state/starter-code")).doesNotExist();
    }

    /// A repeated start would fail, because its session already exists.
    @Test
    @LongScenario("starter-sleep")
    void requests_that_race_with_the_exit_run_exactly_once() throws Exception {
        try (ProcessLauncher launcher = start();
                StarterProcess _ = starter;
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            int sleeps = 0;
            for (int round = 0; round < 40; round++) {
                Future<Boolean> slept = threads.submit(() -> starter.sleep().trySleep(Duration.ZERO));
                Thread.sleep(round * round / 3); // This sleep only varies the timing of the race.
                SessionId id = LauncherContract.newId();
                launcher.clean(id, launcher.launch(spec(id)));
                if (slept.get()) sleeps++;
            }
            assertThat(sleeps).isPositive();
        }
    }

    private HomesListing emptyListing() throws Exception {
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        return HomesListing.read(
                directories.homes(),
                LocalProcessControl.ofOneUid(directories, Cgroups.none()).userFiles(),
                new FileTimeouts());
    }

    @Test
    void a_failed_attempt_does_not_cancel_an_earlier_sleep() throws Exception {
        HomesListing homes = emptyListing();
        StarterState state = new StarterState(OutputStream.nullOutputStream());
        assertThat(state.startSleep(Duration.ZERO, homes)).isTrue();
        try (StarterSleep sleep = StarterSleep.start(temporary.resolve("missing.sock"), state, temporary)) {
            assertThat(sleep.trySleep(Duration.ZERO)).isFalse();
        }
        assertThat(state.startSleep(Duration.ZERO, homes))
                .as("the exiting starter counts as awake")
                .isFalse();
    }

    @Test
    void a_client_that_is_connecting_prevents_sleep() throws Exception {
        HomesListing homes = emptyListing();
        StarterState state = new StarterState(OutputStream.nullOutputStream());
        state.beforeConnect();
        assertThat(state.startSleep(Duration.ZERO, homes)).isFalse();
        state.afterConnect();
        assertThat(state.startSleep(Duration.ZERO, homes)).isTrue();
    }

    @Test
    void a_jdk_that_another_user_can_change_is_not_trusted() throws Exception {
        Path library = Files.createFile(temporary.resolve("libjvm.so"));
        SessionDirectory.chmod(library, 0644);
        StarterCodeCopy.requireTrusted(temporary);
        new SessionDirectory.FileOwner(Uids.LAST, 0).chown(library);
        assertThatThrownBy(() -> StarterCodeCopy.requireTrusted(temporary)).hasMessageContaining("other than root");
    }

    @Test
    void short_sleeps_lengthen_the_delay_until_a_long_sleep_resets_it() {
        Duration minute = Duration.ofMinutes(1);
        assertThat(StarterSleep.nextDelay(minute, minute)).hasMinutes(2);
        assertThat(StarterSleep.nextDelay(StarterSleep.MAX_DELAY, minute)).isEqualTo(StarterSleep.MAX_DELAY);
        assertThat(StarterSleep.nextDelay(minute, Duration.ofHours(1))).isEqualTo(StarterSleep.MIN_DELAY);
    }
}
