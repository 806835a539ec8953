package org.carrel.notice;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.api.Json;
import org.carrel.api.NoticeInfo;
import org.carrel.domain.portal.Notice;
import org.carrel.file.AtomicFile;
import org.carrel.port.Notices;
import org.carrel.port.SharedNotice;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The notices of the settings, and the one that an administrator announced, which outlives restarts.
public final class NoticeBoard implements Notices, SharedNotice {
    private static final Logger log = LoggerFactory.getLogger(NoticeBoard.class);

    private final Path file;
    private final Supplier<List<Notice>> ofSettings;
    private final BooleanSupplier isHeard;
    private final InstantSource time;
    /// held by who writes the file; nobody who reads waits for a disk
    private final Object writing = new Object();

    private Announced latest;

    /// as it is kept
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Kept(long at, @Nullable NoticeInfo notice) {}

    private NoticeBoard(
            Path file,
            Announced latest,
            Supplier<List<Notice>> ofSettings,
            BooleanSupplier isHeard,
            InstantSource time) {
        this.file = file;
        this.latest = latest;
        this.ofSettings = ofSettings;
        this.isHeard = isHeard;
        this.time = time;
    }

    /// @param file       of what was announced; needn't be there yet
    /// @param ofSettings now
    /// @param isHeard    whether others ask this node what was announced
    public static NoticeBoard open(
            Path file, Supplier<List<Notice>> ofSettings, BooleanSupplier isHeard, InstantSource time) {
        return new NoticeBoard(file, read(file), ofSettings, isHeard, time);
    }

    /// A file that can't be read keeps no program from starting: another gateway may know what it said.
    private static Announced read(Path file) {
        if (Files.notExists(file)) return Announced.NOTHING;
        try {
            Kept kept = Json.readAnswer(Files.readAllBytes(file), Kept.class);
            return new Announced(kept.at(), Optional.ofNullable(kept.notice()).map(NoticeInfo::notice));
        } catch (IOException | IllegalArgumentException broken) {
            log.warn("could not read the announcement file, ignoring it file={}", file, broken);
            return Announced.NOTHING;
        }
    }

    @Override
    public List<Notice> shown() {
        return Stream.concat(latest().notice().stream(), ofSettings.get().stream())
                .filter(notice -> notice.isShownAt(time.instant()))
                .toList();
    }

    @Override
    public void announce(Optional<Notice> notice) throws IOException {
        if (!isHeard.getAsBoolean())
            throw new IllegalStateException(
                    "this node does not serve users; post the announcement on a node that does");
        if (notice.flatMap(Notice::until)
                .filter(end -> !end.isAfter(time.instant()))
                .isPresent()) throw new IllegalArgumentException("until: must be in the future; choose a later time");
        synchronized (writing) {
            hold(new Announced(Math.max(time.millis(), latest().at() + 1), notice));
        }
    }

    @Override
    public void learn(Announced other) throws IOException {
        synchronized (writing) {
            if (other.at() > latest().at()) hold(other);
        }
    }

    private void hold(Announced next) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        AtomicFile.replace(
                file,
                Json.bytes(new Kept(next.at(), next.notice().map(NoticeInfo::of).orElse(null))));
        synchronized (this) {
            latest = next;
            notifyAll();
        }
    }

    @Override
    public synchronized Announced latest() {
        return latest;
    }

    @Override
    public synchronized Announced after(long at, Duration patience) throws InterruptedException {
        long until = System.nanoTime() + patience.toNanos();
        for (long left = patience.toNanos(); latest.at() <= at && left > 0; left = until - System.nanoTime())
            TimeUnit.NANOSECONDS.timedWait(this, left);
        return latest;
    }
}
