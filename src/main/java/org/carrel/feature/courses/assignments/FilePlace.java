package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;

/// One copy of a handout or an archive.
record FilePlace(AccountId account, HomePath path, FileSource source) {
    static final int MAX_HANDOUT_ENTRIES = 1000;
    static final long MAX_HANDOUT_BYTES = 100L << 20;

    InputStream open(AccountFiles files) throws IOException, InterruptedException {
        return files.read(account, path, source);
    }

    /// Adds the files that the target lacks, and overwrites none.
    AccountFiles.Added copyHandout(AccountFiles files, AccountId to, HomePath target)
            throws IOException, InterruptedException {
        try (FileTree tree = files.readTree(account, path, source)) {
            return files.addTree(to, target, new SelectedEntries(tree, MAX_HANDOUT_ENTRIES, MAX_HANDOUT_BYTES));
        }
    }
}
