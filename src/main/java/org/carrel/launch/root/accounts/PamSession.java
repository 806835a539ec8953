package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.root.accounts.SystemAccounts.Account;

/// Runs a system account's command inside a PAM session, as a login does. The wrapper script `pam/session.py` opens the
/// PAM session and then executes the command under the same pid. A helper process waits for the command to end, and
/// closes the PAM session.
///
/// The JVM cannot call libpam itself, because PAM modules modify the calling process and thread. Python can make the
/// calls, and is available on the machines that need this feature. See docs/adr/0048.
/// @param service the name of the file in `/etc/pam.d`
/// @param account the system account, with the home directory that the command will use
public record PamSession(String service, Account account) {
    /// A placeholder argument in a command. The PAM wrapper replaces it with the environment variables that PAM
    /// modules set. These variables are untrusted, because some modules let users define them.
    public static final String VARIABLES_PLACEHOLDER = "PAM";

    private static final Path SERVICES = Path.of("/etc/pam.d");
    private static final Path PYTHON = Path.of("/usr/bin/python3");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// Returns the command line of the PAM wrapper. The wrapper must run as root and as the leader of its process
    /// group. It reads the session's command from standard input; see `input`.
    /// @param groups the cgroup files through which the process joins its control groups
    public List<String> command(List<Path> groups) {
        return List.of(
                PYTHON.toString(),
                "-I", // Isolated mode ignores environment variables and user packages.
                "-S",
                "-c",
                program(),
                service,
                account.name(),
                Integer.toString(account.gid()),
                account.home().toString(),
                groups.stream().map(Path::toString).collect(Collectors.joining(":")));
    }

    /// Encodes a session's command for the standard input of the PAM wrapper. A wrapper process keeps running for
    /// the whole session. If the command were in its arguments, any user could read the command during that time.
    public static String input(List<String> command) {
        return command.stream().map(argument -> argument + "\0").collect(Collectors.joining());
    }

    /// If this machine cannot open a PAM session for the service, returns the reason and how to fix it.
    public static Optional<String> problem(String service) {
        // Without the file, PAM would fall back to the service `other`.
        if (Files.notExists(SERVICES.resolve(service)))
            return Optional.of("sessions.pam-service refers to " + SERVICES.resolve(service)
                    + ", which does not exist; create the file as described in docs/guide/security.md");
        if (!Files.isExecutable(PYTHON))
            return Optional.of("sessions.pam-service requires " + PYTHON + "; install the python3 package");
        return Optional.empty();
    }

    /// Opens a PAM session and closes it immediately. This requires root.
    /// @return the error, or empty if the session could be opened
    Optional<String> tryOpen() throws IOException, InterruptedException {
        Optional<String> problem = problem(service);
        if (problem.isPresent()) return problem;
        List<String> noOpCommand = new ArrayList<>(Setpriv.dropTo(account.uid(), account.gid(), "--keep-groups"));
        noOpCommand.addAll(List.of("/usr/bin/env", "-i", VARIABLES_PLACEHOLDER, "/bin/true"));
        ChildProgram.Result trial = ChildProgram.isolated(command(List.of()))
                .named("the PAM session check")
                .input(input(noOpCommand))
                .run(TIMEOUT);
        if (trial.status() == 0) return Optional.empty();
        return trial.errors()
                .strip()
                .lines()
                .reduce((first, second) -> second)
                .or(() -> Optional.of("the PAM session check failed without an error message"));
    }

    private static String program() {
        try (InputStream program = PamSession.class.getResourceAsStream("/launch/root/pam/session.py")) {
            if (program == null)
                throw new IllegalStateException(
                        "the resource /launch/root/pam/session.py is missing from this Carrel installation");
            return new String(program.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
