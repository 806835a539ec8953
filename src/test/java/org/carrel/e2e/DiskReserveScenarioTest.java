package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.support.Await;
import org.carrel.support.LoopDisk;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Fills the 2 GiB disk of a new installation that has the default settings.
@LongScenario("disk-reserve")
@Needs({Needs.Thing.ROOT, Needs.Thing.LOOP_DEVICE, Needs.Thing.PYTHON})
class DiskReserveScenarioTest {
    private static final int DISK_MEBIBYTES = 2048;
    private static final String LOW = "less free space than its reserve";

    private static final String STEADY_WRITER = "while :; do head -c 20M /dev/zero; sleep 0.2; done";

    /// A session with a directory in `/tmp` would keep the machine's `/tmp`.
    static class OutsideTmp implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createTempDirectory(Path.of("/var/lib"), "carrel-test");
        }
    }

    @TempDir(factory = OutsideTmp.class)
    Path directory;

    private final AtomicInteger names = new AtomicInteger();
    private RunningCarrel carrel;

    private record Shell(String user, String id) {}

    private interface Steps {
        void run() throws Exception;
    }

    @Test
    void a_student_who_writes_without_end_at_home_and_in_tmp_never_stops_a_classmate() throws Exception {
        try (LoopDisk disk = newDisk();
                RunningCarrel _ = startCarrel(disk, "")) {
            whileBenWorks(() -> {
                writeUntilStopped(start("ada"), "$HOME");
                awaitAlert("ada was filling the disk", "homes/ada");

                Shell second = start("ada");
                Path temporary = Path.of(run(second, "echo $TMPDIR"));
                writeUntilStopped(second, "/tmp");
                awaitAlert("ada was filling the disk", temporary.toString());
                Await.until("the temporary file is deleted", () -> Files.notExists(temporary.resolve("endless")));
            });
            assertThat(carrel.send("ada", "DELETE", "/api/v1/files?path=endless", "")
                            .statusCode())
                    .isEqualTo(204);
            Await.until("the reserve is free again", () -> !alerts().contains(LOW));
            save(start("ada"), 1);
        }
    }

    @Test
    void a_student_who_writes_to_a_deleted_file_is_stopped() throws Exception {
        try (LoopDisk disk = newDisk();
                RunningCarrel _ = startCarrel(disk, "")) {
            whileBenWorks(() -> {
                Shell ada = start("ada");
                run(ada, "(exec >/tmp/file; rm /tmp/file; " + STEADY_WRITER + ") >/dev/null 2>&1 &");
                awaitStop(ada);
                awaitAlert("ada was filling the disk");
            });
        }
    }

    @Test
    void two_students_who_write_equally_fast_are_both_stopped() throws Exception {
        try (LoopDisk disk = newDisk();
                RunningCarrel _ = startCarrel(disk, "")) {
            whileBenWorks(() -> {
                List<Shell> writers = List.of(start("ada"), start("admin"));
                for (Shell shell : writers)
                    run(shell, "(exec >$HOME/endless; " + STEADY_WRITER + ") >/dev/null 2>&1 &");
                for (Shell shell : writers) awaitStop(shell);
            });
        }
    }

    @Test
    void a_member_who_writes_without_end_in_a_group_folder_is_stopped() throws Exception {
        try (LoopDisk disk = newDisk();
                RunningCarrel _ = startCarrel(disk, "folders: {lab: {groups: [admin], writable: true}}\n")) {
            whileBenWorks(() -> {
                writeUntilStopped(start("admin"), "$CARREL_GROUP_FOLDERS/lab");
                awaitAlert("admin was filling the disk", "/lab");
            });
        }
    }

    @Test
    void no_session_stops_when_root_fills_the_disk_while_a_student_saves() throws Exception {
        try (LoopDisk disk = newDisk();
                RunningCarrel _ = startCarrel(disk, "")) {
            Shell ada = start("ada");
            Shell ben = start("ben");
            for (int i = 0; disk.at().toFile().getUsableSpace() > (300L << 20); i++) {
                ThreeMachines.run("fallocate", "-l", "100M", disk.at().resolve("root" + i));
                save(ben, 5);
            }
            awaitAlert(LOW);
            // This file alone explains the latest loss, but not why the disk is full.
            save(ben, 60);
            for (int i = 0; i < 20; i++) save(ada, 1);
            disk.fill();
            awaitAlert("is full");
            for (int i = 0; i < 20; i++) run(ben, "echo more >>$HOME/notebook; sleep 0.1");
            disk.free();
            save(ada, 1);
            save(ben, 1);
            assertReady(ada);
            assertReady(ben);
            assertThat(alerts()).doesNotContain("was filling the disk");
        }
    }

    private LoopDisk newDisk() throws IOException {
        Files.setAttribute(directory, "unix:mode", 0755);
        return new LoopDisk(directory.resolve("disk"), DISK_MEBIBYTES);
    }

    private RunningCarrel startCarrel(LoopDisk disk, String moreSettings) throws Exception {
        Path app = Files.createDirectories(directory.resolve("apps/shell"));
        Path program = Files.writeString(app.resolve("shell.py"), GroupFoldersTest.SHELL_APP);
        Files.writeString(
                app.resolve("carrel.yaml"),
                "{kind: web, files: true, cpu: 0.1, memory: 512M, command: [/usr/bin/python3, %s, '{socket}']}\n"
                        .formatted(program));
        carrel = RunningCarrel.upWithSettings((own, port) -> {
            Files.setAttribute(Files.writeString(own.resolve("users"), RunningCarrel.USERS), "unix:mode", 0640);
            Files.writeString(own.resolve("carrel.yaml"), """
                    listen: 127.0.0.1:%1$d
                    state-directory: %2$s/state
                    run-directory: %3$s/run
                    apps-directory: %3$s/apps
                    sign-in: {file: users}
                    %4$s""".formatted(port, disk.at(), directory, moreSettings));
        });
        return carrel;
    }

    /// Runs the steps while ben saves in one session, and keeps starting and stopping others.
    private void whileBenWorks(Steps steps) throws Exception {
        Shell editor = start("ben");
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Integer> rounds = new FutureTask<>(() -> {
            int count = 0;
            for (; !isDone.get(); count++) saveAndStart(editor);
            return count;
        });
        Thread.ofPlatform().daemon().start(rounds);
        try {
            steps.run();
        } finally {
            isDone.set(true);
        }
        assertThat(rounds.get(2, TimeUnit.MINUTES)).isPositive();
        saveAndStart(editor);
        assertReady(editor);
    }

    private void saveAndStart(Shell editor) throws Exception {
        save(editor, 1);
        Shell other = start(editor.user());
        save(other, 1);
        carrel.send(other.user(), "DELETE", "/api/v1/sessions/" + other.id(), "");
        carrel.awaitState(other.user(), other.id(), "ended");
    }

    private void writeUntilStopped(Shell shell, String target) throws Exception {
        assertThat(run(shell, "stat -L -c %d " + target))
                .as("%s must be on the small disk", target)
                .isEqualTo(run(shell, "stat -L -c %d $HOME"));
        // The pause lets the response arrive before the session is killed.
        run(shell, "(sleep 0.2; exec cat /dev/zero >" + target + "/endless) >/dev/null 2>&1 &");
        awaitStop(shell);
    }

    private void awaitStop(Shell shell) throws Exception {
        assertThat(carrel.awaitState(shell.user(), shell.id(), "ended")
                        .path("reason")
                        .asText())
                .contains("was filling the disk");
    }

    private Shell start(String user) throws Exception {
        String name = "s" + names.incrementAndGet();
        return new Shell(user, carrel.start(user, "shell", name).path("id").asText());
    }

    private void save(Shell shell, int mebibytes) throws Exception {
        String write = "dd if=/dev/zero of=$HOME/notebook bs=1M count=" + mebibytes + " conv=fsync status=none";
        assertThat(run(shell, write + " && echo saved")).isEqualTo("saved");
    }

    private String run(Shell shell, String command) throws Exception {
        return carrel.raw(shell.user(), shell.id(), "POST", "/", command);
    }

    private void assertReady(Shell shell) throws Exception {
        assertThat(carrel.get(shell.user(), "/api/v1/sessions/" + shell.id())
                        .path("state")
                        .asText())
                .isEqualTo("ready");
    }

    private void awaitAlert(String... parts) throws Exception {
        for (String part : parts) Await.until("an alert says " + part, () -> alerts().contains(part));
    }

    private String alerts() throws Exception {
        return carrel.get("admin", "/api/v1/troubles").toString();
    }
}
