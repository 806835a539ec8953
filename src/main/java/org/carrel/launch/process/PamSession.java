package org.carrel.launch.process;

import java.io.File;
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

/// A session of PAM around the session of somebody who works with an account of the machine, as a login has one.
/// `pam/session.py` opens it, becomes the command with the same pid, and leaves a process that closes it at the end.
///
/// In Python: it is there on machines with such accounts, and can call libpam. Java can't do it, since modules change
/// the process and the very thread that calls them. See docs/adr/0048.
/// @param service the file in `/etc/pam.d`
/// @param account with the session's home
record PamSession(String service, Account account) {
    /// Stands in the command for what modules set in the environment. That isn't to be trusted: some let users say it.
    static final String VARIABLES = "PAM";

    private static final Path SERVICES = Path.of("/etc/pam.d");
    private static final Path PYTHON = Path.of("/usr/bin/python3");
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// To be put before a command that is given by `input`, while it is root and leads its process group.
    /// @param groups by which it is where its limits hold
    List<String> words(List<Path> groups) {
        return List.of(
                PYTHON.toString(),
                "-I", // nothing of the environment or of users
                "-S",
                "-c",
                program(),
                service,
                account.name(),
                Integer.toString(account.gid()),
                account.home().toString(),
                groups.stream().map(Path::toString).collect(Collectors.joining(":")));
    }

    /// For the standard input, and not among the words: those of the process that waits can be read by everybody for as
    /// long as the session lasts.
    static String input(List<String> command) {
        return command.stream().map(word -> word + "\0").collect(Collectors.joining());
    }

    /// Why no session can be opened on this machine, with the next step.
    static Optional<String> obstacle(String service) {
        // without the file PAM would ask the service `other`
        if (Files.notExists(SERVICES.resolve(service)))
            return Optional.of("sessions.pam-service refers to " + SERVICES.resolve(service)
                    + ", which does not exist; create the file as described in docs/guide/security.md");
        if (!Files.isExecutable(PYTHON))
            return Optional.of("sessions.pam-service requires " + PYTHON + "; install the python3 package");
        return Optional.empty();
    }

    /// Opens one and closes it at once, as root.
    /// @return why it can't be opened
    Optional<String> refusal() throws IOException, InterruptedException {
        Optional<String> obstacle = obstacle(service);
        if (obstacle.isPresent()) return obstacle;
        List<String> nothing = new ArrayList<>(Spawn.dropTo(account.uid(), account.gid(), "--keep-groups"));
        nothing.addAll(List.of("/usr/bin/env", "-i", VARIABLES, "/bin/true"));
        ProcessBuilder builder = new ProcessBuilder(words(List.of()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .directory(new File("/"));
        builder.environment().clear();
        builder.environment().put("PATH", Spawn.PATH);
        Process trial = builder.start();
        try {
            try (Writer input = trial.outputWriter(StandardCharsets.UTF_8)) {
                input.write(input(nothing));
            }
            String said = StartErrors.of(trial.getErrorStream()).all(PATIENCE);
            return trial.waitFor() == 0
                    ? Optional.empty()
                    : said.lines()
                            .reduce((first, second) -> second)
                            .or(() -> Optional.of("the PAM session check failed without an error message"));
        } finally {
            trial.destroyForcibly();
        }
    }

    private static String program() {
        try (InputStream program = PamSession.class.getResourceAsStream("/pam/session.py")) {
            if (program == null)
                throw new IllegalStateException(
                        "the resource /pam/session.py is missing from this Carrel installation");
            return new String(program.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
