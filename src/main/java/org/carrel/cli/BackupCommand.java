package org.carrel.cli;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.age.AgeOutput;
import org.carrel.age.Lock;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiWords;
import org.carrel.api.BackupInfo;
import org.carrel.api.BackupPiece;
import org.carrel.api.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `carrel backup`
@Command(
        name = "backup",
        description = {
            "Back up the whole cluster to one encrypted file.",
            "The backup contains the settings, keys, users, tokens, apps, usage ledger and home"
                    + " directories of all nodes. The cluster can stay in use during the backup.",
            "Restore a backup with `carrel restore`, or decrypt the"
                    + " file with the `age` tool (age-encryption.org).",
            "Run this command on a node, as root or as the user that Carrel runs as. Exit"
                    + " code 5 after the file has been written means that the backup is usable but"
                    + " incomplete. The missing nodes or parts are listed on standard error."
        },
        footer = {
            "",
            "Example:",
            "  sudo carrel backup /mnt/usb/lab.age",
            "  sudo carrel backup lab.age --recipient age1qy8…"
        })
final class BackupCommand implements Callable<Integer> {
    /// between two words on how far it is
    private static final long SAID_EVERY = 256L << 20;

    private final CommandEnvironment environment;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "FILE", description = "Backup file to create. The file must not already exist.")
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

    BackupCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure {
        if (recipient.isPresent() && passphrase.isPresent())
            throw new Failure(Exit.USAGE, "--recipient and --passphrase-file cannot be used together.");
        if (Files.exists(file)) throw new Failure(Exit.USAGE, file + " already exists. Choose another file name.");
        ApiClient client = server.localClient(environment, "carrel backup");
        Lock lock = recipient.isPresent()
                ? Lock.of(recipient.get())
                : Lock.ofPassphrase(Passphrase.choose(passphrase, environment));
        List<String> missing = write(client, lock);
        long bytes = Files.size(file);
        if (server.json)
            environment.out().println(Json.pretty(Map.of("file", file.toString(), "bytes", bytes, "missing", missing)));
        else environment.out().println("Wrote " + file + " (" + Formatting.bytes(bytes) + ").");
        for (String what : missing) environment.err().println("missing: " + Formatting.clean(what));
        return missing.isEmpty() ? Exit.OK.code() : Exit.UNAVAILABLE.code();
    }

    /// Under another name until it is whole.
    private List<String> write(ApiClient client, Lock lock) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".part");
        Files.deleteIfExists(unfinished);
        Files.createFile(
                unfinished, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            List<String> missing;
            try (AgeOutput archive =
                    new AgeOutput(new BufferedOutputStream(Files.newOutputStream(unfinished), 256 << 10), lock)) {
                missing = copy(client, archive);
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            return missing;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private List<String> copy(ApiClient client, AgeOutput archive) throws IOException {
        String pieces = ApiWords.BACKUPS + "/"
                + client.post(ApiWords.BACKUPS, Map.of(), BackupInfo.class).id() + "/";
        long bytes = 0;
        for (long number = 0; ; number++) {
            BackupPiece piece = client.get(pieces + number, BackupPiece.class);
            archive.write(piece.bytes());
            bytes += piece.bytes().length;
            if (piece.last()) return piece.missing();
            if (environment.terminal() && bytes % SAID_EVERY == 0 && piece.bytes().length > 0)
                environment.err().println(Formatting.bytes(bytes) + " written so far");
        }
    }
}
