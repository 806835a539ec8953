package org.carrel.session.agent.stop;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipOutputStream;
import org.carrel.api.WrittenFilesInfo.Report;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.carrel.base.json.Json;
import org.carrel.cluster.WrittenFiles;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.session.agent.state.AgentSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the files that ended sessions wrote to their working copies of the app directory. Each session has a report,
/// `APP.TIME.SESSION.json`, and an archive, `APP.TIME.SESSION.zip`.
public record WrittenFileStore(Path directory, long maxBytes) implements WrittenFiles {
    private static final Logger log = LoggerFactory.getLogger(WrittenFileStore.class);
    private static final long DEFAULT_MAX_BYTES = 2L << 30;
    private static final Pattern NAME = Pattern.compile("([^.]+)\\.(\\d{1,18})\\.(\\w+)\\.(json|zip)");

    private record Stored(Path path, String app, Instant endedAt, String session, boolean isArchive) {}

    public static WrittenFileStore of(AgentSettings settings) {
        return new WrittenFileStore(settings.stateDirectory().resolve("written"), DEFAULT_MAX_BYTES);
    }

    /// Archives the files that a session wrote and saves a report.
    /// @param collected the file returned by `LocalLauncher.writtenFiles`, which this method truncates afterwards
    void save(Session session, Instant endedAt, Path collected) throws IOException {
        if (Files.size(collected) == 0) return;
        String name = WrittenFiles.keyOf(session.app(), session.publishedApp()) + "."
                + ChronoUnit.MICROS.between(Instant.EPOCH, endedAt) + "." + session.id();
        Path zip = directory.resolve(name + ".zip");
        try {
            createDirectory();
            OutputStream archive = Files.newOutputStream(
                    zip, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.DSYNC);
            report(name, session, endedAt, convert(collected, archive));
        } catch (ClosedByInterruptException closing) {
            throw closing; // The agent tries again after its restart.
        } catch (IOException failed) {
            log.warn(
                    "could not archive the files that a session wrote session={} cause={}",
                    session.id(),
                    failed.toString());
            Files.deleteIfExists(zip);
            WrittenFileArchive lost = convert(collected, OutputStream.nullOutputStream());
            // On a full disk, this makes room for the report.
            Files.write(collected, new byte[0]);
            createDirectory();
            report(name, session, endedAt, new WrittenFileArchive(lost.listed(), lost.count(), 0));
        }
        Files.write(collected, new byte[0]);
        makeRoom();
    }

    private void createDirectory() throws IOException {
        Files.createDirectories(directory, FileModes.PRIVATE_DIRECTORY);
    }

    private static WrittenFileArchive convert(Path collected, OutputStream zip) throws IOException {
        try (zip;
                var from = new DataInputStream(new BufferedInputStream(Files.newInputStream(collected)));
                var to = new ZipOutputStream(new BufferedOutputStream(zip, PIECE_BYTES))) {
            to.setLevel(Deflater.BEST_SPEED);
            return WrittenFileArchive.write(from, to);
        }
    }

    private void report(String name, Session session, Instant endedAt, WrittenFileArchive archive) throws IOException {
        Report report = new Report(
                session.id().value(),
                session.owner().ledgerOwner().value(),
                endedAt.truncatedTo(ChronoUnit.MICROS),
                archive.listed(),
                archive.count(),
                archive.kept(),
                null);
        AtomicFile.replace(directory.resolve(name + ".json"), Json.bytes(report));
        log.info(
                "saved the files that a session wrote session={} app={} files={} kept={}",
                session.id(),
                session.app(),
                archive.count(),
                archive.kept());
    }

    /// Deletes archives until their total size fits `maxBytes`, but keeps their reports.
    ///
    /// Each step deletes the oldest archive of the app that uses the most space. An app that writes large caches
    /// therefore cannot displace another app's data, such as survey responses.
    private void makeRoom() throws IOException {
        Map<String, Deque<Path>> archives = new HashMap<>();
        Map<String, Long> bytes = new HashMap<>();
        for (Stored file : newestFirst()) {
            if (!file.isArchive()) continue;
            archives.computeIfAbsent(file.app(), _ -> new ArrayDeque<>()).add(file.path());
            bytes.merge(file.app(), file.path().toFile().length(), Long::sum);
        }
        while (bytes.values().stream().mapToLong(Long::longValue).sum() > maxBytes) {
            String app = Collections.max(bytes.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            Path oldest = Objects.requireNonNull(archives.get(app)).pollLast();
            long size = oldest == null ? 0 : oldest.toFile().length();
            // If the archive is gone, another thread is already making room.
            if (oldest == null || !Files.deleteIfExists(oldest)) return;
            bytes.merge(app, -size, Long::sum);
        }
    }

    public void deleteBefore(Instant time) {
        try {
            for (Stored file : newestFirst()) if (file.endedAt().isBefore(time)) Files.deleteIfExists(file.path());
        } catch (IOException failed) {
            log.warn("could not delete old files that sessions wrote cause={}", failed.toString());
        }
    }

    @Override
    public List<Report> reports(String app, Instant before) throws IOException {
        List<Stored> files = newestFirst().stream()
                .filter(file -> file.app().equals(app) && file.endedAt().isBefore(before))
                .toList();
        Set<String> archived =
                files.stream().filter(Stored::isArchive).map(Stored::session).collect(Collectors.toSet());
        List<Report> reports = new ArrayList<>();
        for (Stored file : files) {
            if (file.isArchive() || reports.size() == MAX_REPORTS) continue;
            Report report = Json.readResponse(Files.readAllBytes(file.path()), Report.class);
            reports.add(archived.contains(file.session()) ? report : report.withoutArchive());
        }
        return reports;
    }

    @Override
    public byte[] piece(String app, SessionId session, long offset) throws IOException {
        for (Stored file : newestFirst())
            if (file.isArchive() && file.app().equals(app) && file.session().equals(session.value()))
                try (InputStream archive = Files.newInputStream(file.path())) {
                    archive.skipNBytes(Math.min(offset, Files.size(file.path())));
                    return archive.readNBytes(PIECE_BYTES);
                }
        return new byte[0];
    }

    private List<Stored> newestFirst() throws IOException {
        if (Files.notExists(directory)) return List.of();
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new Stored(
                            directory.resolve(name.group()),
                            name.group(1),
                            Instant.EPOCH.plus(Long.parseLong(name.group(2)), ChronoUnit.MICROS),
                            name.group(3),
                            name.group(4).equals("zip")))
                    .sorted(Comparator.comparing(Stored::endedAt).reversed())
                    .toList();
        }
    }
}
