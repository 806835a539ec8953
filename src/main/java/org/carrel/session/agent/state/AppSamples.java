package org.carrel.session.agent.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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

/// Keeps the latest values of one measurement for each app, such as its start time. The values are saved on a
/// best-effort basis, because losing them only makes an estimate worse. This class is thread-safe.
///
/// The file is ASCII and has one line for each app, with the newest value last:
/// ```
/// <app> <value>,<value>,…
/// ```
public final class AppSamples {
    private static final Logger log = LoggerFactory.getLogger(AppSamples.class);
    static final int MAX_SAMPLES = 20;
    private static final int MAX_APPS = 500;

    private final Path file;
    private final Map<AppId, Deque<Long>> values = new LinkedHashMap<>();

    private AppSamples(Path file) {
        this.file = file;
    }

    public static AppSamples open(Path file) {
        AppSamples samples = new AppSamples(file);
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.US_ASCII)) samples.read(line);
        } catch (NoSuchFileException e) {
            log.debug("no measurements have been recorded yet file={}", file);
        } catch (IOException | RuntimeException e) {
            log.warn("could not read the recorded measurements of sessions file={} cause={}", file, e.toString());
        }
        return samples;
    }

    public synchronized List<Long> of(AppId app) {
        Deque<Long> last = values.get(app);
        return last == null ? List.of() : List.copyOf(last);
    }

    public synchronized List<AppId> apps() {
        return List.copyOf(values.keySet());
    }

    public static Optional<Long> median(List<Long> samples) {
        return samples.stream()
                .sorted()
                .skip(Math.max(0, samples.size() - 1) / 2)
                .findFirst();
    }

    public void add(AppId app, long value) {
        addAll(Map.of(app, List.of(value)));
    }

    public void addAll(Map<AppId, List<Long>> more) {
        if (more.isEmpty()) return;
        String text;
        synchronized (this) {
            more.forEach((app, samples) -> samples.forEach(value -> remember(app, Math.max(0, value))));
            text = text();
        }
        write(text);
    }

    private void remember(AppId app, long value) {
        if (!values.containsKey(app) && values.size() >= MAX_APPS)
            values.remove(values.keySet().iterator().next());
        Deque<Long> last = values.computeIfAbsent(app, any -> new ArrayDeque<>());
        last.addLast(value);
        if (last.size() > MAX_SAMPLES) last.removeFirst();
    }

    private void read(String line) {
        int space = line.indexOf(' ');
        if (space < 0) return;
        AppId app = new AppId(line.substring(0, space));
        for (String number : line.substring(space + 1).split(",")) remember(app, Long.parseLong(number));
    }

    private String text() {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + " "
                        + entry.getValue().stream().map(String::valueOf).collect(Collectors.joining(",")))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private void write(String text) {
        try {
            AtomicFile.replace(file, text.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            log.warn("could not save the recorded measurements of sessions file={} cause={}", file, e.toString());
        }
    }
}
