package org.carrel.feature.backup.cli;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.base.file.Durable;
import org.carrel.base.file.FileModes;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.backup.age.AgeOutputStream;
import org.carrel.feature.backup.age.AgeRecipient;
import org.carrel.feature.backup.service.BackupArchive;
import org.carrel.feature.backup.service.BackupOutcome;
import org.carrel.feature.backup.web.BackupInfo;
import org.carrel.feature.backup.web.BackupPiece;
import org.carrel.feature.backup.web.BackupResources;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel backup`, which creates or verifies an encrypted backup of the cluster.
@Command(
        name = "backup",
        description = {
            "Back up the whole cluster to one encrypted file.",
            "The backup contains the settings, keys, users, tokens, apps, usage ledger and home"
                    + " directories of all nodes. The cluster can stay in use during the backup.",
            "Restore a backup with `carrel restore`, or decrypt the"
                    + " file with the `age` tool (age-encryption.org).",
            "Run this command on a node, as root or as the user that Carrel runs as. If the"
                    + " command writes the file but exits with code 5, the backup is usable but"
                    + " incomplete. The missing nodes or parts are listed on standard error."
        },
        footer = {
            "",
            "Example:",
            "  sudo carrel backup /mnt/usb/lab.age",
            "  sudo carrel backup lab.age --recipient age1qy8…",
            "  carrel backup --verify lab.age"
        })
public final class BackupCommand extends ApiCommand {
    /// The number of bytes between two progress messages.
    private static final long PROGRESS_BYTES = 256L << 20;

    @Parameters(
            paramLabel = "FILE",
            description = "Backup file to create, or to check with --verify. An existing file is never overwritten.")
    Path file = Path.of("");

    @Option(
            names = "--recipient",
            paramLabel = "KEY",
            description = "Encrypt the backup with this public key (from `age-keygen`) instead of a passphrase.")
    Optional<String> recipient = Optional.empty();

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Read the passphrase from this file instead of prompting for it.")
    Optional<Path> passphrase = Optional.empty();

    @Option(
            names = "--verify",
            description = "Check an existing backup instead of creating one. The exit code is 0 if the backup is"
                    + " complete, 5 if it is incomplete, and 1 if it is damaged. Carrel does not have to be running.")
    boolean verify;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Private key file from `age-keygen`. Required to"
                    + " verify a backup that was made with --recipient.")
    Optional<Path> key = Optional.empty();

    @Override
    public Integer call() throws IOException, InterruptedException, CommandException {
        List<String> missing = verify ? verify() : create();
        for (String what : missing) printlnError("missing: " + Formatting.clean(what));
        return BackupOutcome.failures(missing).isEmpty() ? ExitCode.OK.code() : ExitCode.UNAVAILABLE.code();
    }

    private List<String> verify() throws IOException, InterruptedException, CommandException {
        if (recipient.isPresent())
            throw new CommandException(
                    ExitCode.USAGE, "--verify needs the private key. Use --key FILE instead of --recipient.");
        try (BackupFile backup = BackupFile.open(file, key, passphrase, environment())) {
            BackupArchive.Checked archive = backup.verify();
            if (server.json) printSummaryAsJson(archive.end().missing());
            else BackupFile.describe(archive, environment().out());
            return archive.end().missing();
        }
    }

    private List<String> create() throws IOException, CommandException {
        if (key.isPresent())
            throw new CommandException(
                    ExitCode.USAGE, "--key can only be used with --verify. To encrypt with a key, use --recipient.");
        if (recipient.isPresent() && passphrase.isPresent())
            throw new CommandException(ExitCode.USAGE, "--recipient and --passphrase-file cannot be used together.");
        if (Files.exists(file))
            throw new CommandException(ExitCode.USAGE, file + " already exists. Choose another file name.");
        ApiClient client = server.localClient(environment(), "carrel backup");
        AgeRecipient lock = recipient.isPresent()
                ? AgeRecipient.of(recipient.get())
                : AgeRecipient.ofPassphrase(Passphrase.choose(passphrase, environment()));
        List<String> missing = write(client, lock);
        if (server.json) printSummaryAsJson(missing);
        else println("Wrote " + file + " (" + Formatting.bytes(Files.size(file)) + ").");
        return missing;
    }

    private void printSummaryAsJson(List<String> missing) throws IOException {
        printJson(Map.of("file", file.toString(), "bytes", Files.size(file), "missing", missing));
    }

    /// Downloads and encrypts the backup. The file has the suffix `.part` until it is complete.
    /// @return a message for each item that is not in the backup
    private List<String> write(ApiClient client, AgeRecipient lock) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".part");
        Files.deleteIfExists(unfinished);
        Files.createFile(unfinished, FileModes.PRIVATE_FILE);
        try {
            List<String> missing;
            try (AgeOutputStream archive =
                    new AgeOutputStream(new BufferedOutputStream(Files.newOutputStream(unfinished), 256 << 10), lock)) {
                missing = copy(client, archive);
            }
            Durable.rename(unfinished, file);
            return missing;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private List<String> copy(ApiClient client, AgeOutputStream archive) throws IOException {
        String pieces = BackupResources.BACKUPS + "/"
                + client.post(BackupResources.BACKUPS, Map.of(), BackupInfo.class)
                        .id() + "/";
        long bytes = 0;
        for (long number = 0; ; number++) {
            BackupPiece piece = client.get(pieces + number, BackupPiece.class);
            archive.write(piece.bytes());
            bytes += piece.bytes().length;
            if (piece.last()) return piece.missing();
            if (environment().terminal() && bytes % PROGRESS_BYTES == 0 && piece.bytes().length > 0)
                printlnError(Formatting.bytes(bytes) + " written so far");
        }
    }
}
