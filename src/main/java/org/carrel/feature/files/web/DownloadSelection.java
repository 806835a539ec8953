package org.carrel.feature.files.web;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;

/// Reads several entries of one folder as a single tree, with one worker at a time.
final class DownloadSelection implements FileEntries, Closeable {
    private final AccountFiles files;
    private final AccountId account;
    private final FileSource source;
    private final Iterator<FileEntry> remaining;
    private Closeable worker = () -> {};
    private FileEntries children = Optional::empty;

    DownloadSelection(AccountFiles files, AccountId account, FileSource source, List<FileEntry> entries) {
        this.files = files;
        this.account = account;
        this.source = source;
        this.remaining = entries.iterator();
    }

    @Override
    public Optional<Item> next() throws IOException {
        Optional<Item> child = children.next();
        if (child.isPresent() || !remaining.hasNext()) return child;
        close();
        FileEntry entry = remaining.next();
        HomePath name = new HomePath(entry.path().name());
        try {
            return Optional.of(new Item(entry.withPath(name), open(entry, name)));
        } catch (FileFailure failure) {
            if (failure.reason() != Reason.DENIED) throw failure;
            return Optional.of(new Item(
                    new FileEntry(name, FileEntry.Type.UNREADABLE, 0, entry.modified(), false),
                    InputStream.nullInputStream()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was canceled");
        }
    }

    private InputStream open(FileEntry entry, HomePath name) throws IOException, InterruptedException {
        if (entry.type() == FileEntry.Type.FILE) {
            InputStream content = files.read(account, entry.path(), source);
            worker = content;
            return content;
        }
        if (entry.type() == FileEntry.Type.FOLDER) {
            FileTree tree = files.readTree(account, entry.path(), source);
            worker = tree;
            children = () -> tree.next()
                    .map(it -> new Item(
                            it.entry().withPath(name.resolve(it.entry().path().value())), it.content()));
        }
        return InputStream.nullInputStream();
    }

    @Override
    public void close() throws IOException {
        worker.close();
    }
}
