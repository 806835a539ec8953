package org.carrel.support;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.service.FileManager;

/// A home in which every path is an empty file and every change succeeds, for the tests that call all REST routes.
public final class FakeAccountFiles implements AccountFiles, FileManager {
    private static final FileEntry FILE =
            new FileEntry(new HomePath("a"), FileEntry.Type.FILE, 0, Instant.EPOCH, false);

    @Override
    public Page list(AccountId account, HomePath folder, FileSource source, String after, int limit) {
        return new Page(List.of(FILE), Optional.empty());
    }

    @Override
    public FileEntry describe(AccountId account, HomePath path, FileSource source) {
        return FILE;
    }

    @Override
    public InputStream read(AccountId account, HomePath file, FileSource source) {
        return InputStream.nullInputStream();
    }

    @Override
    public FileTree readTree(AccountId account, HomePath folder, FileSource source) throws FileFailure {
        throw new FileFailure(FileFailure.Reason.WRONG_TYPE);
    }

    @Override
    public void write(AccountId account, HomePath file, boolean replace, Content content) {}

    @Override
    public Added addTree(AccountId account, HomePath folder, FileEntries entries) {
        return new Added(0, 0, List.of());
    }

    @Override
    public void createFolder(AccountId account, HomePath folder) {}

    @Override
    public void rename(AccountId account, HomePath from, HomePath to) {}

    @Override
    public void delete(AccountId account, HomePath path) {}

    @Override
    public Usage measure(AccountId account, HomePath folder) {
        return new Usage(0, true, List.of(FILE));
    }

    @Override
    public Versions versions(AccountId account, HomePath path) {
        return new Versions(List.of(new Version(FileSource.Snapshot.parse("0-n1"), Instant.EPOCH, FILE)), List.of());
    }

    @Override
    public AccountFiles filesAt(Place place) {
        return this;
    }

    @Override
    public Created copy(Place source, Place intoFolder) {
        return new Created(FILE.path(), 1, 1, List.of(new Skipped("b", Skipped.Cause.LINK)));
    }

    @Override
    public Created unpack(Place archive, Place intoFolder, Locale language) {
        return copy(archive, intoFolder);
    }

    @Override
    public void share(Place entry) {}

    @Override
    public Restored restore(AccountId account, HomePath path, FileSource.Snapshot version) {
        return new Restored(new Created(path, 1, 0, List.of()), Optional.empty(), false);
    }

    @Override
    public Deleted deleted(AccountId account, HomePath folder) {
        return new Deleted(versions(account, folder).items(), true, List.of());
    }

    @Override
    public List<String> pack(AccountId account, OutputStream to) {
        return List.of();
    }
}
