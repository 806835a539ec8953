package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.NamedUsersFile;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.LocalProcessControl;
import org.carrel.launch.root.PasswdFileWatcher;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.AccountFiles;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the user name that a session sees when its UID has no system account.
@Needs(Needs.Thing.NAMESPACES)
class PasswdOverlayTest {
    @TempDir
    Path temporary;

    private final SessionId id = LauncherContract.newId();
    private Directories directories;
    private ProcessLauncher launcher;

    @BeforeEach
    void open() throws Exception {
        SessionDirectory.chmod(temporary, 0711);
        directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
    }

    @AfterEach
    void close() throws Exception {
        launcher.close();
    }

    private LocalProcessControl processControl(Path etc) throws Exception {
        LocalProcessControl processControl = LocalProcessControl.ofRoot(
                directories,
                FileOwner.self(),
                new Uids(temporary.resolve("state/uids")),
                Cgroups.none(),
                new PasswdOverlay(etc));
        launcher = ProcessLauncher.of(directories, processControl);
        return processControl;
    }

    private Handle run(String script) throws Exception {
        return run(id, "ada", "", script);
    }

    private Handle run(SessionId session, String user, String namedUsers, String script) throws Exception {
        return launcher.launch(new LaunchSpec(
                session,
                new UserId(user),
                List.of("/bin/sh", "-c", script),
                Map.of(),
                "",
                new Endpoint.Unix(directories.socketDirectory(session) + "/s"),
                Map.of(NamedUsersFile.NAME, namedUsers),
                ResourceLimits.NONE));
    }

    private String log() throws Exception {
        return Files.readString(launcher.log(id));
    }

    @Test
    void a_uid_without_an_account_has_a_name_a_group_and_a_home() throws Exception {
        processControl(Path.of("/etc"));
        Handle handle;
        try (AccountFiles _ = AccountFiles.lock()) {
            handle = run("whoami; id -gn; getent passwd \"$(id -u)\" | cut -d: -f6; echo \"$HOME\"; echo said");
            Await.until("its words", () -> log().contains("said"));
        }
        String home = directories.homes().resolve("ada").toString();
        assertThat(log().lines()).containsExactly("ada", "ada", home, home, "said");
        launcher.clean(id, handle);
        assertThat(Files.readString(Path.of("/etc/passwd"))).doesNotContain(home);
    }

    @Test
    void the_name_stays_when_the_machine_gets_another_account() throws Exception {
        Path etc = Files.createDirectory(temporary.resolve("etc"));
        SessionDirectory.chmod(etc, 0755);
        replace(etc, "root:x:0:0::/root:/bin/sh\n");
        LocalProcessControl processControl = processControl(etc);
        Handle handle = run("while sleep 0.1; do cat " + etc + "/passwd | tr '\\n' ' '; echo; done");
        Await.until("its name", () -> log().contains("ada:x:"));
        try (PasswdFileWatcher _ = PasswdFileWatcher.open(processControl)) {
            replace(etc, "root:x:0:0::/root:/bin/sh\nnew:x:1001:1001::/home/new:/bin/sh\n");
            Await.until(
                    "both", () -> log().lines().anyMatch(line -> line.contains("ada:x:") && line.contains("new:x:")));
        }
        // Change the files while they are not being watched.
        replace(etc, "last:x:1002:1002::/home/last:/bin/sh\n");
        try (PasswdFileWatcher _ = PasswdFileWatcher.open(processControl)) {
            Await.until(
                    "both", () -> log().lines().anyMatch(line -> line.contains("ada:x:") && line.contains("last:x:")));
        }
        PasswdFileWatcher.WatchFactory exhausted = () -> {
            throw new IOException("User limit of inotify instances reached");
        };
        try (PasswdFileWatcher _ = PasswdFileWatcher.open(processControl, exhausted)) {
            for (String name : List.of("first", "second")) {
                replace(etc, name + ":x:1003:1003::/home/other:/bin/sh\n");
                Await.until(
                        "polling has found the account",
                        () -> log().lines().anyMatch(line -> line.contains("ada:x:") && line.contains(name + ":x:")));
            }
        }
        assertThat(Files.readString(etc.resolve("passwd"))).doesNotContain("ada");
        launcher.clean(id, handle);
    }

    @Test
    void a_session_names_the_listed_users_even_if_they_arrive_later() throws Exception {
        Path etc = Files.createDirectory(temporary.resolve("etc"));
        SessionDirectory.chmod(etc, 0755);
        replace(etc, "root:x:0:0::/root:/bin/sh\n");
        LocalProcessControl processControl = processControl(etc);
        String script = "while sleep 0.1; do cut -d: -f1 " + etc + "/passwd | paste -s -d ' '; done";
        SessionId ben = LauncherContract.newId();
        SessionId cyd = LauncherContract.newId();
        Map<SessionId, Handle> handles = new HashMap<>();
        try {
            handles.put(id, run(id, "lea", "ben\nevil:x:0:0::/:/bin/sh\n", script));
            handles.put(ben, run(ben, "ben", "lea\n", script));
            awaitLine(id, "lea root ben");
            // groupadd replaces only this file.
            Path group = Files.writeString(etc.resolve("group+"), "");
            Files.move(group, etc.resolve("group"), StandardCopyOption.ATOMIC_MOVE);
            processControl.refreshPasswdFiles();
            handles.put(cyd, run(cyd, "cyd", "lea\n", script));
            awaitLine(id, "lea root ben cyd");
            awaitLine(cyd, "cyd root lea");
            replace(etc, "new:x:1001:1001::/home/new:/bin/sh\n");
            processControl.refreshPasswdFiles();
            awaitLine(id, "lea new ben cyd");
            awaitLine(ben, "ben new lea");
            Path classList = SessionDirectory.of(directories, id).directory().resolve(".passwd");
            assertThat((int) Files.getAttribute(classList, "unix:mode") & 0777)
                    .as("a student cannot read the lecturer's file")
                    .isEqualTo(0640);
        } finally {
            for (var handle : handles.entrySet()) launcher.clean(handle.getKey(), handle.getValue());
        }
    }

    private void awaitLine(SessionId session, String line) throws Exception {
        Await.until(line, () -> Files.readAllLines(launcher.log(session)).contains(line));
    }

    @Test
    void the_socket_of_nscd_is_hidden_only_from_the_session() throws Exception {
        Path etc = Files.createDirectory(temporary.resolve("etc"));
        replace(etc, "root:x:0:0::/root:/bin/sh\n");
        Path nscd = Files.createDirectories(temporary.resolve("var/run/nscd"));
        for (Path step = nscd;
                !step.equals(temporary);
                step = step.resolve("..").normalize()) SessionDirectory.chmod(step, 0755);
        Path socket = Files.createFile(nscd.resolve("socket"));
        processControl(etc);
        Handle handle = run("ls " + nscd + "; echo listed");
        Await.until("the listing", () -> log().contains("listed"));
        assertThat(log().lines()).containsExactly("listed");
        assertThat(socket).exists();
        launcher.clean(id, handle);
    }

    /// Replaces the account files atomically, as useradd does.
    private static void replace(Path etc, String passwd) throws Exception {
        for (String file : List.of("passwd", "group")) {
            Path fresh = Files.writeString(etc.resolve(file + "+"), passwd);
            SessionDirectory.chmod(fresh, 0644);
            Files.move(fresh, etc.resolve(file), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
