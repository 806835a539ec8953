package org.carrel.feature.files.service;

import java.util.ArrayList;
import java.util.List;
import org.carrel.domain.Excerpts;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.AccountFiles.Skipped;
import org.carrel.feature.files.api.FileFailure;

/// Counts the entries that one operation leaves out, and keeps the first names.
final class SkippedEntries {
    private static final int MAX_LISTED = 100;
    private static final int MAX_NAME_CHARS = 300;
    private static final int MAX_NAMES_IN_FRAME = 10;

    private final List<Skipped> listed = new ArrayList<>();
    private long count;

    void add(String name, Skipped.Cause cause) {
        count++;
        list(name, cause);
    }

    /// @param names a worker's result, in which only the first few paths follow a number
    void addDuplicates(long duplicates, Frame names) throws FileFailure {
        count += duplicates;
        for (int i = 1; i <= MAX_NAMES_IN_FRAME && names.hasField(i); i++)
            list(names.path(i).value(), Skipped.Cause.DUPLICATE);
    }

    private void list(String name, Skipped.Cause cause) {
        if (listed.size() < MAX_LISTED) listed.add(new Skipped(Excerpts.printable(name, MAX_NAME_CHARS), cause));
    }

    AccountFiles.Added result(long addedFiles) {
        return new AccountFiles.Added(addedFiles, count, List.copyOf(listed));
    }
}
