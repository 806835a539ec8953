package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.support.Needs;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the editors' start scripts with programs that only create the same sockets as the real editors.
///
/// Each parameter is the length of the session's socket directory. It is either the first length at which a socket
/// does not fit, or the longest that `AgentSettings` accepts.
@Needs(Needs.Thing.PERL)
class SocketPathsTest {
    private static final String LISTEN = """
        use IO::Socket::UNIX;
        sub create { IO::Socket::UNIX->new(Local => $_[0], Listen => 1) && -S $_[0] or die "could not create $_[0]" }
        """;
    private static final String CODE_SERVER = LISTEN + """
        create("$ENV{XDG_RUNTIME_DIR}/vscode-ipc-" . "0" x 36 . ".sock");
        create($ARGV[$_ + 1]) for grep { $ARGV[$_] eq "--session-socket" } 0 .. $#ARGV;
        """;
    private static final String RSERVER = LISTEN + """
        my ($data) = map { /^--server-data-dir=(.*)/ } @ARGV;
        mkdir "$data/rstudio-rserver";
        create("$data/rstudio-rserver/session-server-rpc.socket");
        """;

    @TempDir
    Path base;

    @ParameterizedTest
    @ValueSource(ints = {53, 98})
    void vs_code_can_create_its_sockets_in_a_long_directory(int length) throws Exception {
        Path sockets = directoryOf(length);
        KindDriver driver = new VsCodeDriver();
        run(driver.plan(KindContract.app(driver, Optional.empty(), program(CODE_SERVER)), site(sockets)));
        assertThat(sockets.resolve("v/session")).exists();
    }

    @ParameterizedTest
    @ValueSource(ints = {62, 98})
    void rstudio_can_create_its_sockets_in_a_long_directory(int length) throws Exception {
        Path sockets = directoryOf(length);
        // The plan takes only the ID, the variables and the directory from the app.
        App app = KindContract.app(new VsCodeDriver(), Optional.empty(), List.of());
        run(PerSessionRserver.plan(app, site(sockets), program(RSERVER), new Probe.Get("/", 200, 200), true));
        assertThat(sockets.resolve("r/d/rstudio-rserver/session-server-rpc.socket"))
                .exists();
    }

    private Path directoryOf(int length) throws Exception {
        return Files.createDirectory(base.resolve("r".repeat(Math.max(1, length - (base + "/").length()))));
    }

    private Site site(Path sockets) {
        return new Site(KindContract.ID, base.toString(), new Endpoint.Unix(sockets + "/s"), "/s", KindContract.SECRET);
    }

    private List<String> program(String script) throws Exception {
        return List.of(
                "perl", Files.writeString(base.resolve("editor.pl"), script).toString());
    }

    private void run(Plan plan) throws Exception {
        for (Map.Entry<String, String> file : plan.files().entrySet())
            Files.writeString(base.resolve(file.getKey()), file.getValue());
        Path log = base.resolve("log");
        ProcessBuilder builder =
                new ProcessBuilder(plan.argv()).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("HOME", base.toString());
        builder.environment().remove("XDG_RUNTIME_DIR");
        Process script = builder.start();
        try {
            assertThat(script.waitFor(30, TimeUnit.SECONDS)).isTrue();
            assertThat(script.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            script.destroyForcibly();
        }
    }
}
