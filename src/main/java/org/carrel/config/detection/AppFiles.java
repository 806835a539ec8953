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

/// The files of a directory that are sent, at most `MOST`, and those that are left out. Paths are relative, with `/`.
///
/// A link is sent as what it leads to. One that leads out of the directory is refused unless the publisher allows it:
/// in a checkout of somebody else's it could lead to the publisher's keys.
final class AppFiles {
    /// of files and directories; a server takes no more
    static final int MOST = 100_000;

    /// of a file, when it is asked what the file is
    private static final int BEGINNING_BYTES = 256 << 10;

    private final Path root;
    private final boolean leavesByLinks;
    private final NavigableSet<String> listed;
    private final SortedMap<String, Long> sizes = new TreeMap<>();
    private final SortedMap<String, String> leftOut = new TreeMap<>();
    /// the real directories from the top to where the walk is
    private final Set<Path> entered = new HashSet<>();

    private int entries;

    private AppFiles(Path root, NavigableSet<String> listed, boolean leavesByLinks) {
        this.root = root;
        this.listed = listed;
        this.leavesByLinks = leavesByLinks;
    }

    /// @param listed by a manifest: these and no others; empty: all but the `Exclusions`
    static AppFiles of(Path directory, NavigableSet<String> listed, boolean leavesByLinks)
            throws IOException, UnpublishableException {
        AppFiles files = new AppFiles(directory.toRealPath(), listed, leavesByLinks);
        files.walk(files.root, "", Exclusions.USUAL);
        for (String path : listed)
            if (!files.has(path))
                throw new UnpublishableException(Manifest.FILE + " lists the file \"" + path
                        + "\", which was not found in " + directory + ". Regenerate or remove the manifest.");
        return files;
    }

    /// Only these files, for detecting the kind of an app without walking its whole directory.
    static AppFiles only(Path directory, List<Path> selected) throws IOException {
        AppFiles files = new AppFiles(directory, Collections.emptyNavigableSet(), true);
        for (Path file : selected) files.sizes.put(directory.relativize(file).toString(), Files.size(file));
        return files;
    }

    /// bytes by path
    SortedMap<String, Long> sizes() {
        return Collections.unmodifiableSortedMap(sizes);
    }

    /// why, by path; that of a directory ends in `/`
    SortedMap<String, String> leftOut() {
        return Collections.unmodifiableSortedMap(leftOut);
    }

    boolean has(String path) {
        return sizes.containsKey(path);
    }

    Path file(String path) {
        return root.resolve(path);
    }

    /// The files at the top whose name matches, in whatever case.
    List<String> atTop(String pattern) {
        return sizes.keySet().stream()
                .filter(path -> !path.contains("/") && path.matches("(?i)" + pattern))
                .toList();
    }

    String beginningOf(String path) throws IOException {
        try (InputStream in = Files.newInputStream(file(path))) {
            return new String(in.readNBytes(BEGINNING_BYTES), StandardCharsets.UTF_8).replace("\uFEFF", "");
        }
    }

    private void walk(Path directory, String prefix, Exclusions above) throws IOException, UnpublishableException {
        Path real = directory.toRealPath();
        if (!entered.add(real))
            throw new UnpublishableException(prefix + " is a symbolic link to one of its own parent"
                    + " directories. Remove the link, or add it to .rscignore.");
        Exclusions exclusions = above.within(directory, prefix);
        for (Path file : children(directory)) {
            String path = prefix + file.getFileName();
            if (path.equals(Manifest.FILE)) continue;
            Optional<String> why = listed.isEmpty() ? exclusions.against(file, path) : unlisted(path);
            if (why.isPresent()) leftOut.put(Files.isDirectory(file) ? path + "/" : path, why.get());
            else take(file, path, exclusions);
        }
        entered.remove(real);
    }

    private void take(Path file, String path, Exclusions exclusions) throws IOException, UnpublishableException {
        if (++entries > MOST) throw tooMany();
        if (Files.isSymbolicLink(file)) requireFollowable(file, path);
        if (Files.isDirectory(file)) walk(file, path + "/", exclusions);
        else if (!Files.isRegularFile(file)) leftOut.put(path, "not a regular file or directory");
        else if (!Files.isReadable(file)) throw new AccessDeniedException(file.toString());
        else sizes.put(path, Files.size(file));
    }

    private void requireFollowable(Path link, String path) throws IOException, UnpublishableException {
        if (!Files.exists(link))
            throw new UnpublishableException(path + " is a symbolic link to " + Files.readSymbolicLink(link)
                    + ", which does not exist. Remove the link, or add it to .rscignore.");
        if (!leavesByLinks && !link.toRealPath().startsWith(root))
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
                if (children.size() == MOST) throw tooMany();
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
