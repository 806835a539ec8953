package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launch chain with stand-ins for the programs of other distributions.
class SpawnTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TEXT = "pa$$word ${X} $X it's `id` \\ \"ü\"\n";

    /// Expands variables in its arguments, as `systemd-run` does since version 258.
    private static final List<String> EXPANDING_WRAPPER =
            List.of("perl", "-e", "s/\\$(\\$)|\\$\\{\\w+\\}/$1/g for @ARGV; print 'wrapped|'; exec @ARGV", "--");

    @TempDir
    Path directory;

    @Test
    void variables_and_arguments_pass_unchanged_through_a_wrapper_that_expands_variables() throws Exception {
        String output = run(directory, EXPANDING_WRAPPER, "sh", "-c", "printf '%s|%s' \"${VALUE}\" \"$0\"", TEXT);

        assertThat(output).isEqualTo("wrapped|" + TEXT + "|" + TEXT);
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void an_old_env_suffices_and_receives_no_variable_of_the_app() throws Exception {
        Path real = Files.copy(Path.of("/usr/bin/env"), directory.resolve("env"));
        Path old = Files.writeString(directory.resolve("old"), """
                #!/bin/sh
                case $* in *--default-signal*) echo 'env: unrecognized option' >&2; exit 125 ;; esac
                echo "$@"
                exec %s "$@"
                """.formatted(real));
        SessionDirectory.chmod(old, 0755);
        String mount = "mount --bind " + old + " /usr/bin/env && exec \"$@\"";

        String output = run(
                directory, List.of("unshare", "--mount", "sh", "-c", mount, "sh"), "sh", "-c", "echo ${VALUE:+set}");

        assertThat(output).startsWith("-i ").endsWith("\nset\n").doesNotContain("pa$$word");
    }

    @Test
    void the_launch_leaves_no_file_with_the_variables() throws Exception {
        run(directory, List.of(), "true");

        assertThat(directory.resolve("session").toFile().list()).containsExactlyInAnyOrder("log", "exit", "tmp");
    }

    @Test
    void carrel_keeps_ignoring_signals_that_its_sessions_do_not_ignore() throws Exception {
        String java = ProcessHandle.current().info().command().orElseThrow();
        String script = "trap '' HUP INT QUIT TERM; exec \"$@\"";

        ChildProgram.Result result = ChildProgram.of(
                        List.of("sh", "-c", script, "sh", java, Signaled.class.getName(), directory.toString()))
                .variable("CLASSPATH", System.getProperty("java.class.path"))
                .run(TIMEOUT)
                .requireSuccess("Carrel did not survive");

        assertThat(result.output()).containsPattern("SigIgn:\\s+\\p{XDigit}+0000\n");
    }

    static final class Signaled {
        public static void main(String[] arguments) throws Exception {
            String script = "grep SigIgn /proc/self/status; for signal in HUP INT TERM; do kill -s $signal $0; done";
            System.out.print(run(
                    Path.of(arguments[0]),
                    List.of(),
                    "sh",
                    "-c",
                    script,
                    Long.toString(ProcessHandle.current().pid())));
        }
    }

    /// Runs a session to its end, and returns its log.
    private static String run(Path directory, List<String> wrapper, String... command) throws Exception {
        ProcessSpec spec = new ProcessSpec(
                new SessionId("s".repeat(SessionId.LENGTH)),
                new UserId("ada"),
                List.of(command),
                Map.of("VALUE", TEXT),
                "",
                Map.of(),
                new ResourceLimits(0, 0, 0),
                false,
                false,
                Optional.empty());
        SessionDirectory session = new SessionDirectory(directory.resolve("session"), directory.resolve("run"));
        FileOwner self = FileOwner.self();
        session.initialize(self, self, false, Map.of());
        Account account = new Account("ada", self.uid(), self.gid(), directory, "/bin/sh");
        Cgroups.Enrollment enrollment = new Cgroups.Enrollment(wrapper, TIMEOUT, List.of());
        new Spawn(spec, session, account, false, List.of(), Optional.empty(), enrollment, List.of()).run(Proc.bootId());
        Await.until("the session has ended", () -> session.exitStatus().isPresent());
        return Files.readString(session.log());
    }
}
