package org.carrel.feature.files.service;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.carrel.launch.GroupFolder;

/// The operations that only *My files* needs. None of them overwrites a file. The caller decides about access.
public interface FileManager {
    /// A path in the account's home, or in a group folder that is used with the account's rights.
    record Place(AccountId account, Optional<GroupFolder> folder, HomePath path) {}

    /// @param path the new file or folder, which has a number in its name if the name was taken
    /// @param skipped the first few of the `skippedCount` entries
    record Created(HomePath path, long files, long skippedCount, List<AccountFiles.Skipped> skipped) {
        Created(HomePath path, AccountFiles.Added added) {
            this(path, added.files(), added.skippedCount(), added.skipped());
        }
    }

    /// @param kept the new path of the file that was replaced, if there was one
    /// @param isVersionIncomplete whether a folder came from a version that lacks unreadable files of the home
    record Restored(Created created, Optional<HomePath> kept, boolean isVersionIncomplete) {}

    /// @param items the newest version of each entry, whose path is relative to the home
    /// @param isComplete false if some folders were not searched
    /// @param silent the nodes that did not respond
    record Deleted(List<AccountFiles.Version> items, boolean isComplete, List<String> silent) {}

    /// Returns the basic operations. A group folder has neither versions nor measurements.
    AccountFiles filesAt(Place place) throws FileFailure;

    Created copy(Place source, Place intoFolder) throws IOException, InterruptedException;

    /// Unpacks a ZIP archive into a new subfolder.
    /// @param language the user's language, from which the encoding of names that are not UTF-8 is guessed
    Created unpack(Place archive, Place intoFolder, Locale language) throws IOException, InterruptedException;

    /// Lets the members of a group folder read and change the account's own file, or its own files in a folder.
    void share(Place entry) throws IOException, InterruptedException;

    /// Brings back an earlier version of a file, a missing link, or the files and links that a folder has lost.
    Restored restore(AccountId account, HomePath path, FileSource.Snapshot version)
            throws IOException, InterruptedException;

    /// Lists the entries below a folder that are in a snapshot, but no longer in the home.
    Deleted deleted(AccountId account, HomePath folder) throws IOException, InterruptedException;
}
