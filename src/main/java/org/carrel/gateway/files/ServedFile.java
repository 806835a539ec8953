package org.carrel.gateway.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import org.carrel.base.Digests;
import org.carrel.base.http.ServedTree;

/// A file that is ready to be sent, from memory or from the disk. It must be closed once after use.
public final class ServedFile extends MemoryCache.Entry {
    /// The approximate size of an entry without its content and names.
    private static final int ENTRY_BYTES = 512;

    private static final int BYTES_PER_NAME_CHARACTER = 8;

    public final Path path;

    /// The bytes to send, or empty if they must be read from `path`.
    public final Optional<byte[]> content;

    /// The path within the tree.
    final String name;

    final FileType type;
    final String typeWithCharset;
    final long length;
    final boolean isGzip;

    /// The quoted entity tag. It must not reveal the tree's ID, which protects the directory from local users.
    final String tag;

    private ServedFile(ServedTree.Local tree, Path path, long length, Optional<byte[]> content, boolean isGzip)
            throws IOException {
        super(length
                + ENTRY_BYTES
                + (long) BYTES_PER_NAME_CHARACTER * path.toString().length());
        this.path = path;
        this.length = length;
        this.content = content;
        this.isGzip = isGzip;
        name = tree.directory().relativize(path).toString();
        type = FileType.of(fileName());
        typeWithCharset = type.withCharsetOf(path);
        tag = '"' + HexFormat.of().formatHex(Digests.sha256(tree.id() + "/" + name), 0, 12) + '"';
    }

    static ServedFile onDisk(ServedTree.Local tree, Path path, long length) throws IOException {
        return new ServedFile(tree, path, length, Optional.empty(), false);
    }

    static ServedFile inMemory(ServedTree.Local tree, Path path, byte[] content, boolean isGzip) throws IOException {
        return new ServedFile(tree, path, content.length, Optional.of(content), isGzip);
    }

    String fileName() {
        return name.substring(name.lastIndexOf('/') + 1);
    }
}
