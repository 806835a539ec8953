package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.launch.process.SystemAccounts.Account;

/// Wraps the session of a system account in a PAM session, as a login does. `pam/session.py` opens the PAM session,
/// executes the command with the same pid, and leaves a process behind that closes the PAM session at the end.
///
/// The wrapper uses Python, which is available on such machines and can call libpam. The JVM cannot make the calls,
/// because PAM modules modify the calling process and thread. See docs/adr/0048.
/// @param service the name of the file in `/etc/pam.d`
/// @param account the account, with its home set to the session's home
record PamSession(String service, Account account) {
    /// The placeholder in a command for the environment variables that PAM modules set. The variables are
    /// untrusted, because some modules let users define them.
    static final String VARIABLES_PLACEHOLDER = "PAM";

    private static final Path SERVICES = Path.of("/etc/pam.d");
    private static final Path PYTHON = Path.of("/usr/bin/python3");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// Returns the wrapper's command, which must run as root and as the leader of its process group. The wrapped
    /// command is passed with `input`.
    /// @param groups the cgroup files through which the process joins its control groups
    List<String> command(List<Path> groups) {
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

    /// Encodes a command for the wrapper's standard input. Arguments are not used, because anyone could read them
    /// from the waiting process for the whole session.
    static String input(List<String> command) {
        return command.stream().map(argument -> argument + "\0").collect(Collectors.joining());
    }

    /// Returns the reason why no PAM session can be opened on this machine and what to do, if there is a problem.
    static Optional<String> problem(String service) {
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
        List<String> noOpCommand = new ArrayList<>(Spawn.dropTo(account.uid(), account.gid(), "--keep-groups"));
        noOpCommand.addAll(List.of("/usr/bin/env", "-i", VARIABLES_PLACEHOLDER, "/bin/true"));
        Process trial = SystemCommands.builder(command(List.of()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            try (Writer input = trial.outputWriter(StandardCharsets.UTF_8)) {
                input.write(input(noOpCommand));
            }
            String errorOutput = StartErrors.of(trial.getErrorStream()).awaitOutput(TIMEOUT);
            return trial.waitFor() == 0
                    ? Optional.empty()
                    : errorOutput
                            .lines()
                            .reduce((first, second) -> second)
                            .or(() -> Optional.of("the PAM session check failed without an error message"));
        } finally {
            trial.destroyForcibly();
        }
    }

    private static String program() {
        try (InputStream program = PamSession.class.getResourceAsStream("/launch/process/pam/session.py")) {
            if (program == null)
                throw new IllegalStateException(
                        "the resource /launch/process/pam/session.py is missing from this Carrel installation");
            return new String(program.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
