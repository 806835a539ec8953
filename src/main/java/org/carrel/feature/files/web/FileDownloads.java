package org.carrel.feature.files.web;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.carrel.base.file.ZipWriter;
import org.carrel.base.http.Answer;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.service.FileManager;
import org.carrel.launch.GroupFolder;

/// Opens a file, or a folder as a ZIP archive. The source is opened before the response starts, so that a failure to
/// open it has its own status.
final class FileDownloads {
    private static final int MAX_NOTE_CHARS = 100_000;
    private static final Duration RECENT_CHANGE = Duration.ofSeconds(30);

    private FileDownloads() {}

    static Answer.Download open(AccountFiles files, FileManager.Place place, FileSource source)
            throws IOException, InterruptedException {
        AccountId account = place.account();
        HomePath path = place.path();
        FileEntry entry = files.describe(account, path, source);
        if (entry.type() == FileEntry.Type.FOLDER) {
            String name = path.isRoot() ? place.folder().map(GroupFolder::name).orElse("home") : path.name();
            FileTree tree = files.readTree(account, path, source);
            return new Answer.Download(
                    name + ".zip", OptionalLong.empty(), out -> zip(name, entry.modified(), tree, out), tree);
        }
        // A session may still be writing the file, and a wrong length would abort the download.
        boolean mayChange = entry.modified().isAfter(Instant.now().minus(RECENT_CHANGE));
        InputStream content = files.read(account, path, source);
        return new Answer.Download(
                path.name(),
                mayChange ? OptionalLong.empty() : OptionalLong.of(entry.bytes()),
                content::transferTo,
                content);
    }

    /// Opens some entries of a folder as one ZIP archive.
    static Answer.Download openSelection(
            AccountFiles files, AccountId account, HomePath folder, List<HomePath> paths, FileSource source)
            throws IOException, InterruptedException {
        List<FileEntry> entries = new ArrayList<>();
        for (HomePath path : paths) entries.add(files.describe(account, path, source));
        String name = folder.isRoot() ? "files" : folder.name();
        DownloadSelection selection = new DownloadSelection(files, account, source, entries);
        return new Answer.Download(
                name + ".zip", OptionalLong.empty(), out -> zip(name, Instant.now(), selection, out), selection);
    }

    private static void zip(String folder, Instant modified, FileEntries entries, OutputStream out) throws IOException {
        StringBuilder omitted = new StringBuilder();
        long omittedCount = 0;
        try (ZipWriter zip = new ZipWriter(out)) {
            zip.addFolder(folder, modified);
            for (var item = entries.next(); item.isPresent(); item = entries.next()) {
                FileEntry entry = item.get().entry();
                String name = folder + "/" + entry.path().value();
                switch (entry.type()) {
                    case FOLDER -> zip.addFolder(name, entry.modified());
                    case FILE -> zip.addFile(name, entry.modified(), item.get().content());
                    case LINK, OTHER, UNREADABLE -> {
                        omittedCount++;
                        if (omitted.length() < MAX_NOTE_CHARS)
                            omitted.append(name).append('\n');
                    }
                }
            }
            if (omittedCount > 0) {
                String note = "Links, special files and unreadable files that are not in this archive: " + omittedCount
                        + "\n\n" + omitted;
                zip.addFile(
                        folder + "-omitted.txt",
                        Instant.now(),
                        new ByteArrayInputStream(note.getBytes(StandardCharsets.UTF_8)));
            }
            zip.finish();
        }
    }
}
