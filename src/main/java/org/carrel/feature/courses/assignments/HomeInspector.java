package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.homes.api.Failovers;
import org.carrel.feature.homes.api.HomeLocator;

/// Finds out what a failover, a move or a hand-over has done to the files in a home.
record HomeInspector(AccountFiles files, Accounts accounts, HomeLocator locator, Failovers failovers) {
    /// The folders in which the files of a former home arrive, such as `from n1 2026-10-09 14.30`.
    private static final Pattern RETURNED = Pattern.compile("from \\S+ \\d{4}-\\d\\d-\\d\\d .*");

    private static final int MAX_RETURNED_FOLDERS = 50;
    private static final int MAX_PAGES = 10;

    HomeInspector forDeadline() {
        return new HomeInspector(files.forDeadline(), accounts, locator, failovers);
    }

    /// App IDs contain no dot, so this is never an app's storage.
    static Owner ownerOf(String course) {
        return Owner.Role.STORAGE.of("course." + course);
    }

    AccountId storageOf(String course) {
        return accounts.ofHome(ownerOf(course)).orElseThrow();
    }

    /// Returns the account that has this account's files now. It differs after a hand-over.
    Optional<AccountId> currentOwner(AccountId account) {
        return accounts.ownerOf(account).map(accounts::idOf);
    }

    HomeVersion versionOf(AccountId account) {
        return homeOwnerOf(account)
                .flatMap(locator::origin)
                .map(it -> new HomeVersion(it.version(), it.node().value()))
                .orElse(HomeVersion.NONE);
    }

    /// Returns the node that stores the home now, which after a move is not the node of its version.
    Optional<NodeName> nodeOf(AccountId account) {
        return homeOwnerOf(account).flatMap(locator::entry).map(HomeLocations.Entry::node);
    }

    private Optional<Owner> homeOwnerOf(AccountId account) {
        return account.storageOwner().or(() -> accounts.ownerOf(account));
    }

    /// Returns the failovers whose files are still missing, unless the home has not changed since the given version.
    List<Failovers.Failover> unreturnedSince(CourseMember student, HomeVersion since)
            throws IOException, InterruptedException {
        Optional<NodeName> node = nodeOf(student.account());
        return node.isPresent() && versionOf(student.account()).replaces(since)
                ? failovers.unreturned(student.user(), node.get())
                : List.of();
    }

    boolean exists(AccountId account, HomePath path, FileSource source) throws IOException, InterruptedException {
        try {
            files.describe(account, path, source);
            return true;
        } catch (FileFailure failed) {
            if (failed.reason() == FileFailure.Reason.NOT_FOUND || failed.reason() == FileFailure.Reason.WRONG_TYPE)
                return false;
            throw failed;
        }
    }

    /// Records in a student's home that a folder has arrived.
    void createMarker(AccountId student, HomePath marker) throws IOException, InterruptedException {
        try {
            files.createFolder(student, marker);
        } catch (FileFailure failed) {
            // The marker exists, or the student has prevented it. At worst, a deleted file is handed out again.
            if (failed.reason() == FileFailure.Reason.UNAVAILABLE) throw failed;
        }
    }

    /// Returns the path itself if it exists, and otherwise a copy that came from a former home.
    Optional<HomePath> find(AccountId account, HomePath path, FileSource source)
            throws IOException, InterruptedException {
        return exists(account, path, source)
                ? Optional.of(path)
                : returnedCopies(account, path, source).stream().findFirst();
    }

    /// Returns the copies of a file or folder that came from former homes.
    List<HomePath> returnedCopies(AccountId account, HomePath path, FileSource source)
            throws IOException, InterruptedException {
        List<HomePath> copies = new ArrayList<>();
        for (String folder : returnedFolders(account, source)) {
            HomePath copy = new HomePath(folder + "/" + path.value());
            if (exists(account, copy, source)) copies.add(copy);
        }
        return copies;
    }

    private List<String> returnedFolders(AccountId account, FileSource source)
            throws IOException, InterruptedException {
        List<FileEntry> entries = new ArrayList<>();
        Optional<String> after = Optional.of("");
        for (int i = 0; i < MAX_PAGES && after.isPresent(); i++) {
            AccountFiles.Page page =
                    files.list(account, HomePath.ROOT, source, after.get(), AccountFiles.MAX_PAGE_ENTRIES);
            entries.addAll(page.entries());
            after = page.next().filter(_ -> entries.getLast().type() == FileEntry.Type.FOLDER);
        }
        return entries.stream()
                .map(it -> it.path().value())
                .filter(RETURNED.asMatchPredicate())
                .limit(MAX_RETURNED_FOLDERS)
                .toList();
    }
}
