package org.carrel.session.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.app.AppId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Estimates how long an app takes to start, as the median of its recent starts. The durations are saved on a
/// best-effort basis, because losing them only makes the estimate worse. This class is thread-safe.
///
/// The file is ASCII and has one line for each app, with the newest duration last:
/// ```
/// <app> <milliseconds>,<milliseconds>,…
/// ```
final class StartupDurations {
    private static final Logger log = LoggerFactory.getLogger(StartupDurations.class);
    static final int MAX_SAMPLES = 20;
    private static final int MAX_APPS = 500;

    private final Path file;
    private final Map<AppId, Deque<Long>> millis = new LinkedHashMap<>();

    private StartupDurations(Path file) {
        this.file = file;
    }

    static StartupDurations open(Path file) {
        StartupDurations durations = new StartupDurations(file);
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.US_ASCII)) durations.read(line);
        } catch (NoSuchFileException e) {
            log.debug("no startup durations have been recorded yet file={}", file);
        } catch (IOException | RuntimeException e) {
            log.warn("could not read the recorded startup durations of sessions file={} cause={}", file, e.toString());
        }
        return durations;
    }

    synchronized Optional<Duration> median(AppId app) {
        Deque<Long> last = millis.get(app);
        if (last == null || last.isEmpty()) return Optional.empty();
        List<Long> sorted = last.stream().sorted().toList();
        return Optional.of(Duration.ofMillis(sorted.get((sorted.size() - 1) / 2)));
    }

    void add(AppId app, Duration start) {
        String text;
        synchronized (this) {
            remember(app, Math.max(0, start.toMillis()));
            text = text();
        }
        write(text);
    }

    private void remember(AppId app, long took) {
        if (!millis.containsKey(app) && millis.size() >= MAX_APPS)
            millis.remove(millis.keySet().iterator().next());
        Deque<Long> last = millis.computeIfAbsent(app, any -> new ArrayDeque<>());
        last.addLast(took);
        if (last.size() > MAX_SAMPLES) last.removeFirst();
    }

    private void read(String line) {
        int space = line.indexOf(' ');
        if (space < 0) return;
        AppId app = new AppId(line.substring(0, space));
        for (String number : line.substring(space + 1).split(",")) remember(app, Long.parseLong(number));
    }

    private String text() {
        return millis.entrySet().stream()
                .map(entry -> entry.getKey() + " "
                        + entry.getValue().stream().map(String::valueOf).collect(Collectors.joining(",")))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private void write(String text) {
        try {
            AtomicFile.replace(file, text.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            log.warn("could not save the recorded startup durations of sessions file={} cause={}", file, e.toString());
        }
    }
}
