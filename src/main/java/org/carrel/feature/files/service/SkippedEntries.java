package org.carrel.feature.files.service;

import java.util.ArrayList;
import java.util.List;
import org.carrel.domain.Excerpts;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.service.FileManager.Skipped;

/// Counts the entries that one operation leaves out, and keeps the first names.
final class SkippedEntries {
    private static final int MAX_LISTED = 100;
    private static final int MAX_NAME_CHARS = 300;

    private final List<Skipped> listed = new ArrayList<>();
    private long count;

    void add(String name, Skipped.Cause cause) {
        count++;
        list(name, cause);
    }

    /// The worker counts the duplicates, and names only some of them.
    void nameDuplicate(HomePath path) {
        list(path.value(), Skipped.Cause.DUPLICATE);
    }

    private void list(String name, Skipped.Cause cause) {
        if (listed.size() < MAX_LISTED) listed.add(new Skipped(Excerpts.printable(name, MAX_NAME_CHARS), cause));
    }

    FileManager.Created result(HomePath created, AccountFiles.Added added) {
        return new FileManager.Created(created, added.files(), count + added.kept(), List.copyOf(listed));
    }
}
