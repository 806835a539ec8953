package org.carrel.feature.backup.cli;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.base.file.TextFile;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Formatting;
import org.carrel.feature.backup.age.AgeIdentity;
import org.carrel.feature.backup.age.AgeInputStream;
import org.carrel.feature.backup.age.AgeKey;
import org.carrel.feature.backup.service.BackupArchive;
import org.carrel.feature.backup.service.BackupArchive.Checked;
import org.carrel.feature.backup.service.BackupArchive.NodeEntry;
import org.carrel.feature.backup.service.PartNames;

/// An encrypted backup file and the secret that decrypts it, for `carrel backup --verify` and `carrel restore`.
///
/// The file stays open between reads. A restore drops root privileges partway through, and might then be unable to
/// reopen the file.
public final class BackupFile implements AutoCloseable {
    private static final int MAX_KEY_BYTES = 64 << 10;

    private final Path file;
    private final AgeIdentity unlock;
    private final FileChannel channel;

    private BackupFile(Path file, AgeIdentity unlock) throws IOException {
        this.file = file;
        this.unlock = unlock;
        this.channel = FileChannel.open(file);
    }

    /// Opens a backup file. If the backup needs a passphrase and `passphrase` is empty, prompts the user.
    public static BackupFile open(
            Path file, Optional<Path> key, Optional<Path> passphrase, CommandEnvironment environment)
            throws IOException {
        if (key.isPresent())
            return new BackupFile(
                    file, new AgeIdentity.SecretKey(AgeKey.parse(TextFile.read(key.get(), MAX_KEY_BYTES))));
        AgeInputStream.Kind kind;
        try (InputStream head = new BufferedInputStream(Files.newInputStream(file))) {
            kind = AgeInputStream.kind(head);
        }
        return switch (kind) {
            case PASSPHRASE ->
                new BackupFile(file, new AgeIdentity.Passphrase(Passphrase.read(passphrase, environment)));
            case SECRET_KEY ->
                throw new IllegalArgumentException(
                        file + " is encrypted with a public key; specify the matching private key with --key FILE");
        };
    }

    /// Returns the decrypted archive. The stream is valid until the next call, and the caller must not close it.
    public InputStream fromStart() throws IOException {
        return new AgeInputStream(
                new BufferedInputStream(Channels.newInputStream(channel.position(0)), 256 << 10), unlock);
    }

    /// Decrypts the whole file and verifies all checksums.
    public Checked verify() throws IOException, InterruptedException {
        try {
            return BackupArchive.check(fromStart());
        } catch (IOException damaged) {
            throw new IOException(
                    file + " is not a usable backup, and nothing was changed: " + damaged.getMessage(), damaged);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /// Prints the date of a verified backup and a line for each node.
    public static void describe(Checked archive, PrintStream out) {
        out.println("Backup created " + archive.manifest().made()
                + (archive.end().missing().isEmpty()
                        ? ". The file is complete and undamaged."
                        : ". The file is undamaged, but the backup is incomplete."));
        for (NodeEntry node : archive.manifest().nodes()) {
            String prefix = node.name() + "/";
            long homes = archive.end().parts().stream()
                    .map(BackupArchive.CompletePart::name)
                    .filter(part -> part.startsWith(prefix) && PartNames.isHome(part.substring(prefix.length())))
                    .count();
            out.println(Formatting.clean(node.name() + "  Carrel " + node.version() + ", contains the files of " + homes
                    + " users and services; settings file: " + node.settings()));
        }
    }
}
