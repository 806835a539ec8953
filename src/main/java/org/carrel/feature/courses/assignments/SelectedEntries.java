package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.Excerpts;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;

/// Selects the entries of a folder that are handed out or collected: visible entries and project files, up to a
/// limit.
final class SelectedEntries implements FileEntries {
    /// Other hidden files stay out, because programs store histories and credentials in them.
    private static final Set<String> PROJECT_FILES = Set.of(".Rprofile", ".gitignore", ".here", ".OTTER_LOG");
    private static final Pattern HIDDEN = Pattern.compile("(?:^|/)(\\.[^/]*)");
    private static final Pattern LIBRARY = Pattern.compile("(^|/)renv/(library|staging|sandbox)(?=/|\\z)");
    private static final int MAX_LISTED_NAMES = 20;
    private static final int MAX_LISTED_LENGTH = 80;
    private static final int MAX_PATH_LENGTH = 500;
    private static final int MAX_REMARKS = 10;
    /// Skipped entries are transferred too, so these limits keep one folder from delaying the rest of the class.
    private static final long MAX_SCANNED_BYTES = 1L << 30;

    private static final int MAX_SCANNED_ENTRIES = 100_000;

    private final FileEntries source;
    private final List<String> remarks = new ArrayList<>();
    private final Set<String> leftOut = new LinkedHashSet<>();
    private final boolean includesLibraries;
    private int remainingEntries;
    private long remainingBytes;
    private int scannedEntries;
    private long scannedBytes;
    private boolean isOverLimit;
    private boolean hasSkippedPackages;
    private Optional<String> firstUnreadable = Optional.empty();

    SelectedEntries(FileEntries source, int maxEntries, long maxBytes, boolean includesLibraries) {
        this.includesLibraries = includesLibraries;
        this.source = source;
        remainingEntries = maxEntries;
        remainingBytes = maxBytes;
    }

    @Override
    public Optional<FileEntries.Item> next() throws IOException {
        for (var next = source.next(); next.isPresent(); next = source.next()) {
            FileEntry entry = next.get().entry();
            if (++scannedEntries > MAX_SCANNED_ENTRIES || entry.bytes() > MAX_SCANNED_BYTES - scannedBytes) {
                isOverLimit = true;
                remarks.add("the folder is too large to read to its end");
                break;
            }
            scannedBytes += entry.bytes();
            if (select(entry)) return next;
        }
        return Optional.empty();
    }

    private boolean select(FileEntry entry) {
        Optional<String> excluded = excludedPart(entry);
        excluded.ifPresent(this::addLeftOut);
        if (excluded.isPresent()) {
            hasSkippedPackages |= entry.type() == FileEntry.Type.FILE && isInLibrary(excluded.get());
            return false;
        }
        if (entry.type() != FileEntry.Type.FILE && entry.type() != FileEntry.Type.FOLDER) {
            if (entry.type() == FileEntry.Type.UNREADABLE && firstUnreadable.isEmpty())
                firstUnreadable = Optional.of(entry.path().value());
            addRemark("a link or unreadable", entry);
            addLeftOut(entry.path().value());
            return false;
        }
        if (remainingEntries == 0
                || entry.bytes() > remainingBytes
                || entry.path().value().length() > MAX_PATH_LENGTH) {
            isOverLimit = true;
            addRemark("over the limit", entry);
            return false;
        }
        remainingEntries--;
        remainingBytes -= entry.bytes();
        return true;
    }

    /// Returns the path up to the name that excludes the entry, so that nothing inside a hidden folder is listed.
    private Optional<String> excludedPart(FileEntry entry) {
        String path = entry.path().value();
        Matcher hidden = HIDDEN.matcher(path);
        boolean isHidden = hidden.find()
                && !(hidden.end() == path.length()
                        && entry.type() == FileEntry.Type.FILE
                        && PROJECT_FILES.contains(hidden.group(1)));
        String part = isHidden ? path.substring(0, hidden.end()) : path;
        Matcher library = LIBRARY.matcher(part);
        if (!includesLibraries && library.find()) return Optional.of(part.substring(0, library.end()));
        return isHidden ? Optional.of(part) : Optional.empty();
    }

    static boolean isInLibrary(String path) {
        return LIBRARY.matcher(path).find();
    }

    /// Returns whether a library that was left out has files, and not only links into renv's cache.
    boolean hasSkippedPackages() {
        return hasSkippedPackages;
    }

    Optional<String> firstUnreadable() {
        return firstUnreadable;
    }

    private void addLeftOut(String path) {
        String name = Excerpts.printable(path, MAX_LISTED_LENGTH);
        if (!leftOut.contains(name)) leftOut.add(leftOut.size() < MAX_LISTED_NAMES ? name : "…");
    }

    /// Returns the first hidden entries, libraries and links.
    List<String> leftOut() {
        return List.copyOf(leftOut);
    }

    private void addRemark(String reason, FileEntry entry) {
        if (remarks.size() < MAX_REMARKS)
            remarks.add(reason + ": "
                    + entry.path()
                            .value()
                            .substring(0, Math.min(entry.path().value().length(), MAX_PATH_LENGTH)));
        else if (remarks.size() == MAX_REMARKS) remarks.add("and more");
    }

    /// Describes what was left out, other than hidden entries.
    List<String> remarks() {
        return List.copyOf(remarks);
    }

    boolean isOverLimit() {
        return isOverLimit;
    }
}
