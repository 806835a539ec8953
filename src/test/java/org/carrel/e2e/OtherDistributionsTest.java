package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.json.Json;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Test;

/// Runs Carrel in a mount namespace in which stand-ins replace some of this machine's programs.
@Needs({Needs.Thing.ROOT, Needs.Thing.NAMESPACES})
class OtherDistributionsTest {
    private static final String TEXT = "pa$$word ${X}";

    /// Lays the stand-ins over `/usr/bin`, and makes the machine look as if systemd had booted it.
    private static final String NAMESPACE = """
            mount -t tmpfs -o mode=755 run /run && mkdir -p /run/systemd/system /run/real &&
            cp /usr/bin/env /usr/bin/perl /run/real &&
            mount -t tmpfs cgroup /sys/fs/cgroup && echo memory >/sys/fs/cgroup/cgroup.controllers &&
            mount -t overlay -o "lowerdir=$0:/usr/bin" bin /usr/bin && exec "$@"
            """;

    /// As in RHEL 8.
    private static final String OLD_ENV = """
            #!/bin/sh
            case $* in *--default-signal*) echo 'env: unrecognized option' >&2; exit 125 ;; esac
            echo 'through env'
            exec /run/real/env "$@"
            """;

    /// As in Ubuntu 26.04.
    private static final String EXPANDING_SYSTEMD_RUN = """
            #!/run/real/perl
            1 until shift eq '--';
            s/\\$(\\$)|\\$\\{\\w+\\}/$1/g for @ARGV;
            print "through systemd-run\\n";
            exec @ARGV;
            """;

    private static final String APPS = """
            apps:
              echo: {kind: web, files: true, env: {DB: '%2$s'}, command: [/run/real/perl, -e, %1$s, '{socket}', '%2$s']}
            """.formatted(Json.text("""
            use IO::Socket::UNIX;
            my $server = IO::Socket::UNIX->new(Local => $ARGV[0], Listen => 5);
            while (my $client = $server->accept) {
                while (<$client>) { last if /^\\r$/ }
                my $body = "[$ENV{DB}|$ARGV[1]]";
                printf $client "HTTP/1.0 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n%s", length $body, $body;
            }
            """), TEXT);

    @Test
    void settings_reach_the_app_unchanged_and_missing_programs_are_named() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared(APPS)) {
            Path bin = useStandIns(carrel, "perl", "tar");
            Files.setAttribute(Files.writeString(bin.resolve("env"), OLD_ENV), "unix:mode", 0755);
            carrel.startAgain();
            String id = carrel.start("ada", "echo", "default").path("id").asText();
            String uids = Files.readString(carrel.state().resolve("n/uids"));

            CommandResult check = run(carrel, "check", "--start", "echo");

            assertThat(check.output())
                    .contains("started and stopped echo")
                    .containsPattern("warning: My files does not work.*perl: not found")
                    .containsPattern("warning: home directories cannot be moved.*tar")
                    .doesNotContain("INFO");
            assertThat(check.status()).isZero();
            assertThat(carrel.state().resolve("n/uids")).hasContent(uids);
            assertThat(carrel.raw("ada", id, "GET", "/", "")).contains("[" + TEXT + "|" + TEXT + "]");
            assertThat(carrel.send("ada", "GET", "/api/v1/sessions/" + id + "/logs", "")
                            .body())
                    .contains("through systemd-run\nthrough env\n");
            assertThat(carrel.send("ada", "GET", "/api/v1/files", "").body()).contains("perl: not found");
        }
    }

    @Test
    void the_check_fails_if_the_launch_chain_lacks_a_program() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared(APPS)) {
            useStandIns(carrel, "setpriv");

            CommandResult check = run(carrel, "check");

            assertThat(check.output())
                    .containsPattern("error: sessions cannot start as local processes.*setpriv")
                    .doesNotContain("could not remove");
            assertThat(check.status()).isOne();
        }
    }

    private static Path useStandIns(RunningCarrel carrel, String... missing) throws Exception {
        Path bin = Files.createDirectory(carrel.state().resolve("bin"));
        Files.setAttribute(Files.writeString(bin.resolve("systemd-run"), EXPANDING_SYSTEMD_RUN), "unix:mode", 0755);
        for (String program : missing) Files.createSymbolicLink(bin.resolve(program), Path.of("missing"));
        carrel.commandPrefix = List.of("unshare", "--mount", "sh", "-c", NAMESPACE, bin.toString());
        return bin;
    }

    private static CommandResult run(RunningCarrel carrel, String... arguments) throws Exception {
        List<String> program = new ArrayList<>(carrel.commandPrefix);
        program.addAll(ProgramJar.command());
        return carrel.commandOf(program, arguments);
    }
}
