package org.carrel.config.detection;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lists which files in an app's directory are uploaded and which are excluded. At most `MAX_ENTRIES` files are
/// allowed. Paths are relative and use `/` as the separator.
///
/// A symbolic link is replaced by its target. A link that points outside the directory needs the publisher's
/// permission. Otherwise, publishing someone else's repository could upload the publisher's own keys.
final class AppFiles {
    /// The maximum number of files and directories that Carrel accepts in one uploaded app.
    static final int MAX_ENTRIES = 100_000;

    /// The number of bytes that are read from the start of a file to detect its type.
    private static final int HEAD_BYTES = 256 << 10;

    private final Path root;
    private final boolean allowsExternalLinks;
    private final NavigableSet<String> listed;
    private final SortedMap<String, Long> sizes = new TreeMap<>();
    private final SortedMap<String, String> excluded = new TreeMap<>();
    /// The real paths of the current directory and its ancestors, which are used to detect link cycles.
    private final Set<Path> ancestors = new HashSet<>();

    private int entries;

    private AppFiles(Path root, NavigableSet<String> listed, boolean allowsExternalLinks) {
        this.root = root;
        this.listed = listed;
        this.allowsExternalLinks = allowsExternalLinks;
    }

    /// @param listed the exact files to include, as listed in a manifest. If the set is empty, all files except the
    ///     `BundleExclusions` are included
    static AppFiles of(Path directory, NavigableSet<String> listed, boolean allowsExternalLinks)
            throws IOException, UnpublishableException {
        AppFiles files = new AppFiles(directory.toRealPath(), listed, allowsExternalLinks);
        files.walk(files.root, "", BundleExclusions.DEFAULT);
        for (String path : listed)
            if (!files.has(path))
                throw new UnpublishableException(Manifest.FILE + " lists the file \"" + path
                        + "\", which was not found in " + directory + ". Regenerate or remove the manifest.");
        return files;
    }

    /// Lists only the given files, so that the kind of an app can be detected without walking its whole directory.
    static AppFiles only(Path directory, List<Path> selected) throws IOException {
        AppFiles files = new AppFiles(directory, Collections.emptyNavigableSet(), true);
        for (Path file : selected) files.sizes.put(directory.relativize(file).toString(), Files.size(file));
        return files;
    }

    /// Returns the size in bytes of each included file, keyed by path.
    SortedMap<String, Long> sizes() {
        return Collections.unmodifiableSortedMap(sizes);
    }

    /// Returns the reason for each exclusion, keyed by path. The path of a directory ends with `/`.
    SortedMap<String, String> excluded() {
        return Collections.unmodifiableSortedMap(excluded);
    }

    boolean has(String path) {
        return sizes.containsKey(path);
    }

    Path file(String path) {
        return root.resolve(path);
    }

    /// Returns the top-level files whose names match the pattern, ignoring case.
    List<String> topLevelFiles(String pattern) {
        return sizes.keySet().stream()
                .filter(path -> !path.contains("/") && path.matches("(?i)" + pattern))
                .toList();
    }

    String readHead(String path) throws IOException {
        try (InputStream in = Files.newInputStream(file(path))) {
            return new String(in.readNBytes(HEAD_BYTES), StandardCharsets.UTF_8).replace("\uFEFF", "");
        }
    }

    private void walk(Path directory, String prefix, BundleExclusions inherited)
            throws IOException, UnpublishableException {
        Path real = directory.toRealPath();
        if (!ancestors.add(real))
            throw new UnpublishableException(prefix + " is a symbolic link to one of its own parent"
                    + " directories. Remove the link, or add it to .rscignore.");
        BundleExclusions exclusions = inherited.withIgnoreFile(directory, prefix);
        for (Path file : children(directory)) {
            String path = prefix + file.getFileName();
            if (path.equals(Manifest.FILE)) continue;
            Optional<String> reason = listed.isEmpty() ? exclusions.reasonToExclude(file, path) : unlisted(path);
            if (reason.isPresent()) excluded.put(Files.isDirectory(file) ? path + "/" : path, reason.get());
            else include(file, path, exclusions);
        }
        ancestors.remove(real);
    }

    private void include(Path file, String path, BundleExclusions exclusions)
            throws IOException, UnpublishableException {
        if (++entries > MAX_ENTRIES) throw tooMany();
        if (Files.isSymbolicLink(file)) requireFollowable(file, path);
        if (Files.isDirectory(file)) walk(file, path + "/", exclusions);
        else if (!Files.isRegularFile(file)) excluded.put(path, "not a regular file or directory");
        else if (!Files.isReadable(file)) throw new AccessDeniedException(file.toString());
        else sizes.put(path, Files.size(file));
    }

    private void requireFollowable(Path link, String path) throws IOException, UnpublishableException {
        if (!Files.exists(link))
            throw new UnpublishableException(path + " is a symbolic link to " + Files.readSymbolicLink(link)
                    + ", which does not exist. Remove the link, or add it to .rscignore.");
        if (!allowsExternalLinks && !link.toRealPath().startsWith(root))
            throw new UnpublishableException(path + " is a symbolic link to " + link.toRealPath()
                    + ", which is outside the app's directory. Use --follow-links"
                    + " to upload the target, or add the link to .rscignore.");
    }

    private Optional<String> unlisted(String path) {
        String below = listed.ceiling(path + "/");
        boolean isWanted = listed.contains(path) || below != null && below.startsWith(path + "/");
        return isWanted ? Optional.empty() : Optional.of("not listed in " + Manifest.FILE);
    }

    private List<Path> children(Path directory) throws IOException, UnpublishableException {
        List<Path> children = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            for (Path child : all) {
                if (children.size() == MAX_ENTRIES) throw tooMany();
                children.add(child);
            }
        }
        Collections.sort(children);
        return children;
    }

    private UnpublishableException tooMany() {
        return new UnpublishableException(root + " has more than 100,000 files. To exclude files that"
                + " the app does not need, list them in .rscignore.");
    }
}
