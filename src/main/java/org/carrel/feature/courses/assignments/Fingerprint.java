package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.base.Digests;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.HomePath;

/// Identifies a file by its path and content. It is small, because a collection keeps one for each file of the class.
/// @param isGenerated whether RStudio or renv writes the file when a project is opened, so that it is no sign of work
record Fingerprint(long path, long content, long modifiedSecond, boolean isGenerated) {
    private static final Pattern GENERATED =
            Pattern.compile("(?s)(.*/)?([^/]*\\.Rproj|\\.gitignore|renv/(activate\\.R|settings\\.\\w+))");

    /// @param content the digest of the file's bytes
    static Fingerprint of(FileEntry file, MessageDigest content) {
        return new Fingerprint(
                hash(file.path()),
                ByteBuffer.wrap(content.digest()).getLong(),
                file.modified().getEpochSecond(),
                GENERATED.matcher(file.path().value()).matches());
    }

    /// Returns false for generated files and installed packages, which are the same for many users.
    static boolean canBeWork(String path) {
        return !GENERATED.matcher(path).matches() && !SelectedEntries.isInLibrary(path);
    }

    static long hash(HomePath path) {
        return ByteBuffer.wrap(Digests.sha256(path.value())).getLong();
    }

    static long hash(InputStream content) throws IOException {
        MessageDigest digest = Digests.sha256();
        new DigestInputStream(content, digest).transferTo(OutputStream.nullOutputStream());
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    /// Returns the hash of each file's content, by path.
    static Map<String, Long> hashFiles(FileEntries entries) throws IOException {
        Map<String, Long> hashes = new TreeMap<>();
        for (var next = entries.next(); next.isPresent(); next = entries.next())
            if (next.get().entry().type() == FileEntry.Type.FILE)
                hashes.put(next.get().entry().path().value(), hash(next.get().content()));
        return hashes;
    }
}
