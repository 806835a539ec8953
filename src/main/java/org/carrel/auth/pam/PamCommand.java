package org.carrel.auth.pam;

import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.base.child.ChildProgram;

/// The command that runs the PAM helper's JVM under a supervising shell.
public final class PamCommand {
    /// The line that the shell prints after the helper has exited.
    public static final String EXIT_MARKER = "ended";

    /// A shell script that keeps root privileges. When a line arrives on standard input, the script starts the PAM
    /// helper process. The helper then reads the following lines itself.
    private static final String SUPERVISOR_SCRIPT = """
            while read -r begin; do
                "$@" 3>&1 >&2
                echo %s
            done
            """.formatted(EXIT_MARKER);

    private PamCommand() {}

    public static ChildProgram program(PamService service, Duration timeout) {
        List<String> command = new ArrayList<>(List.of(
                "/bin/sh",
                "-c",
                SUPERVISOR_SCRIPT,
                "carrel-pam",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                ownCode().toString(),
                PamMain.class.getName(),
                Long.toString(timeout.toMillis()),
                service.name()));
        service.directory().map(Path::toString).ifPresent(command::add);
        return ChildProgram.of(command)
                .environment(Map::clear)
                .variable("PATH", "/usr/sbin:/usr/bin:/sbin:/bin")
                .variable("LC_ALL", "C.UTF-8")
                .input(Redirect.PIPE);
    }

    /// Returns Carrel's own jar or class directory. The helper needs no library.
    private static Path ownCode() {
        URL location = PamMain.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(location.toString()));
    }
}
