package org.carrel.feature.backup.service;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.base.BulkInputStream;
import org.carrel.base.Digests;
import org.carrel.base.json.Json;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// The layout of a backup, and the code that reads it. A backup is a gzipped tar archive with these entries:
///
///     manifest.json             the nodes and the parts that they announced
///     key.tar/000000            the cluster key, if the node that made the backup has it
///     n1/files.tar/000000       a node's settings, apps and state, in pieces of at most 1 MiB
///     n1/ledger.db/000000
///     n1/homes/ada.tar/000000
///     end.json                  the checksums of the complete parts; an archive without this entry is invalid
///
/// Parts are split into pieces because tar needs an entry's size in advance, and the size of a home is not known until
/// it has been read. Extracting to standard output joins the pieces: `tar xzOf FILE n1/homes/ada.tar | tar t`.
@RequiredFields
public final class BackupArchive {
    /// The version of the backup format. Formats 1 and 2 have the same layout. COMPAT(c597d6f5): The number was raised
    /// so that old Carrel releases, which have no replicated store, refuse the backup.
    static final int FORMAT = 2;
    static final String MANIFEST = "manifest.json";
    static final String END = "end.json";
    public static final String KEY = "key.tar";
    /// `end.json` has at most about 260 bytes for each home, so this size is enough for 100,000 homes.
    static final int MAX_JSON_BYTES = 32 << 20;

    private BackupArchive() {}

    /// @param format the version of this layout
    /// @param made   when the backup was started
    public record Manifest(int format, Instant made, List<NodeEntry> nodes) {
        public Manifest {
            nodes = List.copyOf(nodes);
        }
    }

    /// Describes one node in the backup.
    /// @param settings the absolute path of the node's settings file
    /// @param state the absolute path of the node's state directory
    /// @param parts the parts that the node offered, such as `ledger.db`. `Trailer` lists the parts that actually
    ///     arrived
    public record NodeEntry(String name, String version, String settings, String state, List<String> parts) {
        public NodeEntry {
            parts = List.copyOf(parts);
        }
    }

    /// The last entry of an archive.
    /// @param parts the parts that were received completely
    /// @param missing a message for each item that is not in the backup
    /// @param moved the homes that moved during the backup. COMPAT(0.17.0): Carrel 0.17.0 does not write this list
    public record Trailer(
            List<CompletePart> parts,
            List<String> missing,
            @Nullable List<MovedHome> moved) {
        public Trailer {
            parts = List.copyOf(parts);
            missing = List.copyOf(missing);
        }

        /// Returns the locations that may be newer than those in the nodes' own parts.
        HomeLocations movedHomes() {
            Map<Owner, HomeLocations.Entry> entries = new HashMap<>();
            if (moved != null) for (MovedHome home : moved) entries.put(Owner.parse(home.owner()), home.entry());
            return new HomeLocations(entries);
        }
    }

    /// The location from which a home was backed up; see `HomeLocations.Entry`.
    public record MovedHome(
            String owner,
            String node,
            long version,
            @Nullable String account) {
        static MovedHome of(Owner owner, HomeLocations.Entry entry) {
            return new MovedHome(
                    owner.value(),
                    entry.node().value(),
                    entry.version(),
                    entry.account().map(AccountId::value).orElse(null));
        }

        HomeLocations.Entry entry() {
            return new HomeLocations.Entry(
                    new NodeName(node), version, Optional.ofNullable(account).map(AccountId::new));
        }
    }

    /// A part of the backup that arrived completely.
    /// @param name the node name and the part name, such as `n1/ledger.db`
    /// @param sum the SHA-256 checksum in hexadecimal
    public record CompletePart(String name, long bytes, String sum) {}

    /// An archive that was read to its end.
    public record Checked(Manifest manifest, Trailer end) {}

    /// Receives the parts in the order of the archive.
    public interface PartConsumer {
        /// @param part the node name and the part name, such as `n1/ledger.db`
        /// @param from the part's content. Any content that is left unread is skipped
        void accept(String part, InputStream from) throws IOException, InterruptedException;
    }

    /// Reads the whole archive and verifies the checksum of every part.
    /// @throws IOException if the archive is damaged or truncated, or has a newer format
    public static Checked check(InputStream archive) throws IOException, InterruptedException {
        Map<String, CompletePart> found = new HashMap<>();
        Checked checked = read(archive, (part, from) -> {
            MessageDigest sum = Digests.sha256();
            long bytes = new DigestInputStream(from, sum).transferTo(OutputStream.nullOutputStream());
            found.put(part, new CompletePart(part, bytes, HexFormat.of().formatHex(sum.digest())));
        });
        for (CompletePart expected : checked.end().parts())
            if (!expected.equals(found.get(expected.name())))
                throw new IOException("the archive is damaged: " + expected.name() + " does not match its checksum");
        return checked;
    }

    /// Reads the archive and passes each part to the consumer. This method does not close the stream.
    public static Checked read(InputStream archive, PartConsumer consumer) throws IOException, InterruptedException {
        InputStream unpacked = new BufferedInputStream(new GZIPInputStream(archive, 64 << 10), 64 << 10);
        TarArchiveInputStream tar = Tarballs.reader(unpacked);
        Optional<String> entry = nextName(tar);
        if (entry.isEmpty() || !entry.get().equals(MANIFEST)) throw new IOException("the file is not a Carrel backup");
        Manifest manifest = json(tar, Manifest.class);
        if (manifest.format() > FORMAT)
            throw new IOException("the backup was created by a newer version of Carrel;"
                    + " restore it with that version or a later one");
        entry = nextName(tar);
        while (entry.isPresent() && !entry.get().equals(END)) {
            String name = entry.get();
            int piece = name.lastIndexOf('/');
            if (piece < 0) throw new IOException("the archive is damaged: unexpected entry " + name);
            PartInput part = new PartInput(tar, name.substring(0, piece));
            consumer.accept(part.name, part);
            entry = part.skipToNextEntry();
        }
        if (entry.isEmpty()) throw new IOException("the archive is incomplete, because the backup was interrupted");
        Trailer end = json(tar, Trailer.class);
        // gzip and age verify their last checksums only when their streams are read to the end.
        unpacked.transferTo(OutputStream.nullOutputStream());
        archive.transferTo(OutputStream.nullOutputStream());
        return new Checked(manifest, end);
    }

    private static Optional<String> nextName(TarArchiveInputStream tar) throws IOException {
        return Optional.ofNullable(tar.getNextEntry()).map(TarArchiveEntry::getName);
    }

    private static <T> T json(InputStream from, Class<T> type) throws IOException {
        byte[] bytes = from.readNBytes(MAX_JSON_BYTES + 1);
        if (bytes.length > MAX_JSON_BYTES) throw new IOException("the archive is damaged: its manifest is too large");
        return Json.readResponse(bytes, type);
    }

    /// Reads the consecutive tar entries of one backup part as a single stream.
    private static final class PartInput extends BulkInputStream {
        private final TarArchiveInputStream tar;
        private final String name;
        private Optional<String> next = Optional.empty();
        private boolean finished;

        PartInput(TarArchiveInputStream tar, String name) {
            this.tar = tar;
            this.name = name;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) return 0;
            while (!finished) {
                int read = tar.read(into, offset, length);
                if (read > 0) return read;
                next = nextName(tar);
                finished = next.filter(entry -> entry.startsWith(name + "/")).isEmpty();
            }
            return -1;
        }

        /// @return the name of the first entry after this part
        Optional<String> skipToNextEntry() throws IOException {
            transferTo(OutputStream.nullOutputStream());
            return next;
        }
    }
}
