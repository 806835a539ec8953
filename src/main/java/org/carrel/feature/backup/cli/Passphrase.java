package org.carrel.feature.backup.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.ServerOptions;

/// What an archive is encrypted with: from a file, or typed. Never on the command line, where every user of the machine
/// can read it.
public final class Passphrase {
    static final int LEAST = 8;

    private Passphrase() {}

    /// @param file given on the command line
    /// @throws IOException when there is none
    public static char[] read(Optional<Path> file, CommandEnvironment environment) throws IOException {
        String words = file.isPresent()
                ? ServerOptions.read(file.get(), environment)
                : environment.askSecret().apply("Passphrase: ").orElse("");
        if (words.isEmpty())
            throw new IOException("A passphrase is required. Enter one at the prompt, or use --passphrase-file.");
        return words.toCharArray();
    }

    /// For a new archive: typed twice.
    static char[] choose(Optional<Path> file, CommandEnvironment environment) throws IOException, Failure {
        char[] words = read(file, environment);
        if (words.length < LEAST)
            throw new Failure(Exit.USAGE, "The passphrase must be at least " + LEAST + " characters long.");
        if (file.isEmpty() && environment.terminal()) {
            String again = environment.askSecret().apply("Confirm passphrase: ").orElse("");
            if (!again.equals(new String(words)))
                throw new Failure(Exit.USAGE, "The passphrases do not match. No backup was created.");
        }
        return words;
    }
}
