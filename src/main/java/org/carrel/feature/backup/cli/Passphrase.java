package org.carrel.feature.backup.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.ServerOptions;

/// Reads the passphrase of a backup from a file or a prompt. The passphrase is never accepted on the command line,
/// where every user of the machine could read it.
public final class Passphrase {
    static final int MIN_LENGTH = 8;

    private Passphrase() {}

    /// @param file the passphrase file, or empty to prompt the user
    /// @throws IOException if no passphrase is provided
    public static char[] read(Optional<Path> file, CommandEnvironment environment) throws IOException {
        String passphrase = file.isPresent()
                ? ServerOptions.readToken(file.get(), environment)
                : environment.promptSecret().apply("Passphrase: ").orElse("");
        if (passphrase.isEmpty())
            throw new IOException("A passphrase is required. Enter one at the prompt, or use --passphrase-file.");
        return passphrase.toCharArray();
    }

    /// Reads the passphrase for a new backup. In a terminal, the user must enter it twice.
    static char[] choose(Optional<Path> file, CommandEnvironment environment) throws IOException, CommandException {
        char[] passphrase = read(file, environment);
        if (passphrase.length < MIN_LENGTH)
            throw new CommandException(
                    ExitCode.USAGE, "The passphrase must be at least " + MIN_LENGTH + " characters long.");
        if (file.isEmpty() && environment.terminal()) {
            String confirmation =
                    environment.promptSecret().apply("Confirm passphrase: ").orElse("");
            if (!confirmation.equals(new String(passphrase)))
                throw new CommandException(ExitCode.USAGE, "The passphrases do not match. No backup was created.");
        }
        return passphrase;
    }
}
