package org.carrel.launch.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.carrel.base.Threads;
import org.carrel.domain.Excerpts;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LogFile;
import org.carrel.launch.WorkloadLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The whole log of a session: the output from `carrel inside`, followed by the lines that only the engine has.
final class EngineLog implements WorkloadLog {
    private static final Logger log = LoggerFactory.getLogger(EngineLog.class);
    private static final int MAX_SAVED_LINES = 10_000;
    private static final int MAX_LINE_LENGTH = 2_000;
    private static final int MEASURED_LINES = 100;
    private static final Duration MEASURE_INTERVAL = Duration.ofSeconds(10);

    private final SessionId id;
    private final BiFunction<SessionId, Integer, List<String>> engineOutput;
    private final ReceivedLog received;
    private final LogFile saved;
    private volatile Optional<String> hint = Optional.empty();
    private volatile boolean isFinal;
    private volatile boolean mayHaveChanged;
    private volatile long measuredBytes;
    private long nextMeasureNanos = System.nanoTime();
    private boolean isDeleted;

    EngineLog(
            SessionId id,
            BiFunction<SessionId, Integer, List<String>> engineOutput,
            Path directory,
            long maxFileBytes) {
        this.id = id;
        this.engineOutput = engineOutput;
        received = new ReceivedLog(directory, maxFileBytes);
        saved = new LogFile(directory.resolve("engine.log"));
    }

    ReceivedLog received() {
        return received;
    }

    /// Sets a last line in which Carrel explains a problem. Returns whether the line has changed.
    boolean setHint(Optional<String> line) {
        boolean isNew = !hint.equals(line);
        hint = line;
        return isNew;
    }

    /// A page that crashes closes its connection, so this is the time to look for an error in the log.
    void onStreamEnded() {
        mayHaveChanged = true;
    }

    /// The engine's part is an estimate. Callers poll this method to notice new output, and must not wait for the
    /// engine.
    @Override
    public synchronized long size() {
        if (mayHaveChanged && !isFinal && received.size() == 0 && System.nanoTime() - nextMeasureNanos >= 0) {
            mayHaveChanged = false;
            nextMeasureNanos = System.nanoTime() + MEASURE_INTERVAL.toNanos();
            Threads.start(
                    "engine-log",
                    () -> measuredBytes =
                            String.join("\n", fetch(MEASURED_LINES)).length());
        }
        return received.size() + Math.max(saved.size(), measuredBytes);
    }

    @Override
    public List<String> tail(int lines) throws IOException {
        if (lines == 0) return List.of();
        List<String> fromEngine = isFinal || saved.size() > 0 ? List.of() : fetch(lines);
        // The pod may have been removed during the call. Its output was saved before that.
        if (saved.size() > 0) fromEngine = saved.tail(lines);
        List<String> all = new ArrayList<>(received.tail(lines));
        all.addAll(last(fromEngine, Math.max(lines / 2, lines - all.size())));
        return last(all, lines);
    }

    /// Stores the engine's lines before each attempt to remove the pod or job. An earlier attempt may have found the
    /// engine unreachable, or may have removed the output, so the longest version is kept.
    void save() {
        byte[] text = String.join("\n", fetch(MAX_SAVED_LINES)).getBytes(StandardCharsets.UTF_8);
        synchronized (this) {
            try {
                if (!isDeleted && text.length > saved.size()) EngineStore.replaceUninterruptibly(saved.file(), text);
            } catch (IOException e) {
                log.warn("could not save the output of a pod or job session={} cause={}", id, e.toString());
            }
        }
    }

    /// Stops asking the engine, which no longer knows the session.
    void markFinal() {
        isFinal = true;
    }

    synchronized void delete() throws IOException {
        isDeleted = true;
        markFinal();
        received.delete();
        Files.deleteIfExists(saved.file());
    }

    private List<String> fetch(int lines) {
        return Stream.concat(last(engineOutput.apply(id, lines), lines).stream(), hint.stream())
                .map(line -> Excerpts.of(line, MAX_LINE_LENGTH))
                .toList();
    }

    private static List<String> last(List<String> lines, int count) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
}
