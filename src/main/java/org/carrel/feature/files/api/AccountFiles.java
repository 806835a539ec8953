package org.carrel.feature.files.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.AccountId;

/// The files in users' home directories, on whichever node they are stored. The caller decides who may access them,
/// and writes the audit log. The storage of an app or a course is a home too; see `Accounts.ofHome`.
///
/// Every operation runs with the account's own rights, also if the account is disabled. No symbolic link is followed,
/// even within the home. A home that does not exist yet reads as empty, and the first change creates it. Failures that
/// a user can act on are a [FileFailure].
public interface AccountFiles {
    int MAX_PAGE_ENTRIES = 10_000;

    /// One page of a folder. Each entry's path is its name.
    /// @param next the value of `after` for the next page, or empty on the last page
    record Page(List<FileEntry> entries, Optional<String> next) {}

    /// @param bytes the allocated disk space, in which a file with several hard links counts once
    /// @param isComplete false if some folders could not be read
    /// @param largest the folder's largest entries, each with its total disk space
    record Usage(long bytes, boolean isComplete, List<FileEntry> largest) {}

    /// An earlier version of a file or folder.
    /// @param at the time of the snapshot
    record Version(FileSource.Snapshot source, Instant at, FileEntry entry) {}

    /// @param silent the nodes that did not respond, which may have further versions
    record Versions(List<Version> items, List<String> silent) {}

    /// An entry of a tree that was left out.
    record Skipped(String name, Cause cause) {
        public enum Cause {
            LINK,
            UNREADABLE,
            INVALID_NAME,
            DUPLICATE
        }
    }

    /// The result of copying a tree. The caller must show the skipped entries, or fail.
    /// @param files the number of files and links that were added
    /// @param skipped the first few of the `skippedCount` entries
    record Added(long files, long skippedCount, List<Skipped> skipped) {}

    /// Produces the content of a file.
    @FunctionalInterface
    interface Content {
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    /// Returns the same files for work that must happen on time. Its operations have their own permits, so they do not
    /// wait for users' transfers. Call this method for each piece of work, and do not keep the result.
    default AccountFiles forDeadline() {
        return this;
    }

    /// Lists folders first and then the other entries, each sorted by name.
    /// @param after `Page.next` of the previous page, or an empty string
    Page list(AccountId account, HomePath folder, FileSource source, String after, int limit)
            throws IOException, InterruptedException;

    FileEntry describe(AccountId account, HomePath path, FileSource source) throws IOException, InterruptedException;

    /// Opens a regular file. The stream fails if the file shrinks, and ignores bytes that are appended.
    InputStream read(AccountId account, HomePath file, FileSource source) throws IOException, InterruptedException;

    /// Reads everything below a folder, each folder before its entries.
    FileTree readTree(AccountId account, HomePath folder, FileSource source) throws IOException, InterruptedException;

    /// Writes a file and creates its folders. Nothing appears until the content is complete.
    /// @param replace whether an existing file may be replaced
    void write(AccountId account, HomePath file, boolean replace, Content content)
            throws IOException, InterruptedException;

    /// Creates the folder if necessary, and adds the files and folders that it lacks. Other types are skipped.
    /// So is a file or folder if an entry of another type has its name or the name of one of its folders.
    Added addTree(AccountId account, HomePath folder, FileEntries entries) throws IOException, InterruptedException;

    /// Creates a folder and its parents. Fails if the name is taken.
    void createFolder(AccountId account, HomePath folder) throws IOException, InterruptedException;

    /// Renames or moves an entry. Fails if the new name is taken.
    void rename(AccountId account, HomePath from, HomePath to) throws IOException, InterruptedException;

    /// Deletes an entry and everything below it.
    void delete(AccountId account, HomePath path) throws IOException, InterruptedException;

    /// Measures a folder. The result for a whole home is also reported to the [WriteLimits], and leaves out
    /// the saved workspaces that they allow.
    Usage measure(AccountId account, HomePath folder) throws IOException, InterruptedException;

    /// Returns the versions on all reachable nodes, newest first. Equal versions of a file are listed once.
    Versions versions(AccountId account, HomePath path) throws IOException, InterruptedException;

    /// Writes the whole home as a tar archive, as a backup does. Writes nothing if there is no home.
    /// @return a message for each file that could not be read
    List<String> pack(AccountId account, OutputStream to) throws IOException, InterruptedException;
}
