package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.regex.Pattern;

/// The location from which an app's files are downloaded. Every machine that may run the app downloads the same files
/// independently.
/// @param address the HTTP or HTTPS URL, or the absolute path, of a Git repository or an archive (`.tar.gz`, `.tar.xz`,
///     `.tar.bz2`, `.tgz`). The address must not contain credentials, because they would be visible in /proc
/// @param revision the immutable revision: a commit ID (40 or 64 hex digits) for a repository, or the SHA-256 digest
///     for an archive
/// @param prepare a command that runs once in the downloaded directory as the app's system user, or empty for no
///     command
public record Source(String address, String revision, List<String> prepare) {
    private static final Pattern ADDRESS = Pattern.compile("(https?://[^@\\s/]+)?/[^\\s]+");
    private static final Pattern ARCHIVE = Pattern.compile(".*\\.(tar(\\.gz|\\.xz|\\.bz2)?|tgz)");
    private static final Pattern REVISION = Pattern.compile("[0-9a-f]{40}|[0-9a-f]{64}");
    private static final int DIGEST_LENGTH = 64;

    public Source {
        prepare = List.copyOf(prepare);
        require(isAddress(address), "invalid source address: " + address);
        require(isRevision(address, revision), "invalid revision for source " + address + ": " + revision);
    }

    public static boolean isAddress(String text) {
        return text.length() <= 1_000 && ADDRESS.matcher(text).matches();
    }

    public static boolean isArchive(String address) {
        return ARCHIVE.matcher(address).matches();
    }

    public static boolean isRevision(String address, String text) {
        return REVISION.matcher(text).matches() && (!isArchive(address) || text.length() == DIGEST_LENGTH);
    }

    public boolean isArchive() {
        return isArchive(address);
    }
}
