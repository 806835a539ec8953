package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.regex.Pattern;

/// Where an app's files come from when no machine has them yet: every machine that may run the app gets them by itself,
/// the same everywhere.
/// @param address  of a git repository, or of an archive (`.tar.gz`, `.tar.xz`, `.tar.bz2`, `.tgz`): `https://…`,
///                 `http://…`, or an absolute path. Without name and password: they could be read in /proc
/// @param revision which never changes: the commit of a repository (40 or 64 hex digits), the SHA-256 of an archive
/// @param prepare  a command that is run once where the files are, as the app's own user; empty: none
public record Source(String address, String revision, List<String> prepare) {
    private static final Pattern ADDRESS = Pattern.compile("(https?://[^@\\s/]+)?/[^\\s]+");
    private static final Pattern ARCHIVE = Pattern.compile(".*\\.(tar(\\.gz|\\.xz|\\.bz2)?|tgz)");
    private static final Pattern REVISION = Pattern.compile("[0-9a-f]{40}|[0-9a-f]{64}");
    private static final int DIGEST = 64;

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
        return REVISION.matcher(text).matches() && (!isArchive(address) || text.length() == DIGEST);
    }

    public boolean isArchive() {
        return isArchive(address);
    }
}
