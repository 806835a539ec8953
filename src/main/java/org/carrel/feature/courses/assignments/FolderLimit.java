package org.carrel.feature.courses.assignments;

import org.carrel.feature.files.api.FileEntries;

/// The maximum size of each kind of folder.
enum FolderLimit {
    HANDOUT(1000, 100),
    /// Feedback can have a subfolder for each student of a large class.
    FEEDBACK(5000, 500),
    WORK(2000, 200);

    final int entries;
    final long bytes;

    FolderLimit(int entries, long mebibytes) {
        this.entries = entries;
        bytes = mebibytes << 20;
    }

    SelectedEntries select(FileEntries source) {
        return selectRest(source, entries, 0);
    }

    /// Only a handout includes renv's library, which lets a project activate without downloading renv.
    SelectedEntries selectRest(FileEntries source, int remainingEntries, long usedBytes) {
        return new SelectedEntries(source, remainingEntries, bytes - usedBytes, this == HANDOUT);
    }

    /// Selects only renv's libraries.
    SelectedEntries selectLibraries(FileEntries source, int remainingEntries, long usedBytes) {
        FileEntries libraries = () -> {
            var next = source.next();
            while (next.isPresent()
                    && !SelectedEntries.isInLibrary(next.get().entry().path().value())) next = source.next();
            return next;
        };
        return new SelectedEntries(libraries, remainingEntries, bytes - usedBytes, true);
    }
}
