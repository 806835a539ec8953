package org.carrel.backup;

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
import org.carrel.api.Json;
import org.carrel.file.OutgoingBytes;

/// How a backup is laid out: a tar archive in gzip, with
///
///     manifest.json             what is to come
///     key.tar/000000            the cluster's key, where the node that made the backup has it
///     n1/files.tar/000000       a node's settings, apps and state, in pieces of at most 1 MiB
///     n1/ledger.db/000000
///     n1/homes/ada.tar/000000
///     end.json                  which parts are whole, with their sums; an archive without it is none
///
/// Nobody knows beforehand how long a home is, and a tar archive wants to know: hence the pieces. Extracted to standard
/// output, they are the part again: `tar xzOf FILE n1/homes/ada.tar | tar t`.
public final class Archive {
    static final int FORMAT = 1;
    static final String MANIFEST = "manifest.json";
    static final String END = "end.json";
    public static final String KEY = "key.tar";
    private static final int JSON_MOST = 16 << 20;

    private Archive() {}

    /// @param format of this layout
    /// @param made   when it was begun
    public record Manifest(int format, Instant made, List<OfNode> nodes) {}

    /// @param settings absolute path of its settings file
    /// @param state    absolute path of its state directory
    /// @param parts    as they were announced; `End` says which came
    public record OfNode(String name, String version, String settings, String state, List<String> parts) {}

    /// @param parts   whole ones
    /// @param missing what isn't in it, a sentence each
    public record End(List<Whole> parts, List<String> missing) {}

    /// @param name of the part, with its node's in front
    /// @param sum  SHA-256 in hex
    public record Whole(String name, long bytes, String sum) {}

    /// An archive that was read to its end, and is what was written.
    public record Checked(Manifest manifest, End end) {}

    /// Takes the parts as they come.
    public interface Taker {
        /// @param part with its node's name in front
        /// @param from what isn't read is passed over
        void take(String part, InputStream from) throws IOException, InterruptedException;
    }

    /// Reads all of it.
    /// @throws IOException when it is damaged, not whole, or of a later Carrel
    public static Checked check(InputStream archive) throws IOException, InterruptedException {
        Map<String, Whole> found = new HashMap<>();
        Checked checked = read(archive, (part, from) -> {
            MessageDigest sum = OutgoingBytes.sha256();
            long bytes = new DigestInputStream(from, sum).transferTo(OutputStream.nullOutputStream());
            found.put(part, new Whole(part, bytes, HexFormat.of().formatHex(sum.digest())));
        });
        for (Whole said : checked.end().parts())
            if (!said.equals(found.get(said.name())))
                throw new IOException("the archive is damaged: " + said.name() + " does not match its checksum");
        return checked;
    }

    /// @param archive not closed
    public static Checked read(InputStream archive, Taker taker) throws IOException, InterruptedException {
        InputStream unpacked = new BufferedInputStream(new GZIPInputStream(archive, 64 << 10), 64 << 10);
        TarInput tar = new TarInput(unpacked);
        Optional<TarEntry> entry = tar.next();
        if (entry.isEmpty() || !entry.get().name().equals(MANIFEST))
            throw new IOException("the file is not a Carrel backup");
        Manifest manifest = json(tar, Manifest.class);
        if (manifest.format() != FORMAT)
            throw new IOException("the backup was created by a newer version of Carrel;"
                    + " restore it with that version or a later one");
        entry = tar.next();
        while (entry.isPresent() && !entry.get().name().equals(END)) {
            String name = entry.get().name();
            int piece = name.lastIndexOf('/');
            if (piece < 0) throw new IOException("the archive is damaged: unexpected entry " + name);
            PartInput part = new PartInput(tar, name.substring(0, piece));
            taker.take(part.name, part);
            entry = part.behind();
        }
        if (entry.isEmpty()) throw new IOException("the archive is incomplete, because the backup was interrupted");
        End end = json(tar, End.class);
        // what proves that nothing was changed stands at the very end
        unpacked.transferTo(OutputStream.nullOutputStream());
        archive.transferTo(OutputStream.nullOutputStream());
        return new Checked(manifest, end);
    }

    private static <T> T json(InputStream from, Class<T> type) throws IOException {
        byte[] bytes = from.readNBytes(JSON_MOST + 1);
        if (bytes.length > JSON_MOST) throw new IOException("the archive is damaged: its manifest is too large");
        return Json.readAnswer(bytes, type);
    }

    /// The pieces of one part, one behind the other.
    private static final class PartInput extends InputStream {
        private final TarInput tar;
        private final String name;
        private Optional<TarEntry> next = Optional.empty();
        private boolean over;

        PartInput(TarInput tar, String name) {
            this.tar = tar;
            this.name = name;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) return 0;
            while (!over) {
                int read = tar.read(into, offset, length);
                if (read > 0) return read;
                next = tar.next();
                over = next.filter(entry -> entry.name().startsWith(name + "/")).isEmpty();
            }
            return -1;
        }

        /// What stands behind it.
        Optional<TarEntry> behind() throws IOException {
            transferTo(OutputStream.nullOutputStream());
            return next;
        }
    }
}
