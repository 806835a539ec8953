package org.carrel.base.audit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.json.Json;
import org.carrel.domain.Excerpts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes audit entries to `audit.jsonl`, with one JSON object per line. A background thread does the writing, so
/// callers never block.
///
/// Each batch ends with an `fsync`, so a crash usually loses only the entries of the last few milliseconds. If the disk
/// or the queue is full, entries go to the application log instead and are counted as lost.
public final class AuditLog implements Audit, AlertSource, AutoCloseable {
    private static final AlertType ENTRIES_LOST = AlertType.error(
            "audit.entries-lost",
            "could not write entries to the audit log, last at {time}: {cause}",
            "fix the reported error. The missing entries are in the main log, in the lines `could not write audit log"
                    + " entry`. This alert ends an hour after the last failure");
    private static final Duration ALERT_PERIOD = Duration.ofHours(1);

    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);
    static final int MAX_QUEUED = 10_000;
    static final int MAX_VALUE_LENGTH = 300;
    private static final int BATCH = 256;
    private static final String WAKE_UP = "";
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final InstantSource time;
    private final RotatingAuditFile file;
    private final Map<Path, AuditSearch.Span> spans = new ConcurrentHashMap<>();
    private final BlockingQueue<String> queue = new ArrayBlockingQueue<>(MAX_QUEUED);
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private final Loop writer = Loop.of("audit", RETRY_DELAY, this::writeBatch);
    private volatile boolean closing;
    private volatile Optional<Loss> lastLoss = Optional.empty();

    private record Loss(Instant at, String cause) {}

    private AuditLog(RotatingAuditFile file, InstantSource time) {
        this.file = file;
        this.time = time;
    }

    /// @param directory the log directory, which is created with owner-only permissions if it is missing
    /// @throws IOException if the directory is not writable
    public static AuditLog open(Path directory, InstantSource time) throws IOException {
        return open(RotatingAuditFile.open(directory, RotatingAuditFile.MAX_BYTES), time);
    }

    static AuditLog open(RotatingAuditFile file, InstantSource time) {
        AuditLog audit = new AuditLog(file, time);
        audit.writer.start();
        return audit;
    }

    @Override
    public void note(Entry entry) {
        String line = format(entry);
        if (closing || !queue.offer(line)) recordLost(line, "the write queue is full");
    }

    /// Searches the entries that have been written so far, and returns the newest first.
    public List<AuditLine> find(AuditQuery query) throws IOException {
        return AuditSearch.find(file.paths(), spans, query);
    }

    /// Returns the number of entries written to the file.
    public long written() {
        return written.get();
    }

    /// Returns the number of entries that went only to the application log.
    public long lost() {
        return lost.get();
    }

    /// The alert outlasts the failure, so that even a short gap in the log leads to a notification.
    @Override
    public List<Alert> activeAlerts() {
        return lastLoss.stream()
                .filter(loss -> time.instant().isBefore(loss.at().plus(ALERT_PERIOD)))
                .map(loss -> ENTRIES_LOST.with("time", loss.at(), "cause", loss.cause()))
                .toList();
    }

    @Override
    public void close() throws IOException {
        closing = true;
        // Wake the writer with a marker. An interrupt would close the file channel before the remaining entries are
        // written.
        queue.offer(WAKE_UP);
        writer.finish(CLOSE_TIMEOUT);
        file.close();
    }

    private Trigger writeBatch() throws InterruptedException {
        if (closing && queue.isEmpty()) return Trigger.END;
        List<String> batch = new ArrayList<>(List.of(queue.take()));
        queue.drainTo(batch, BATCH);
        batch.removeIf(WAKE_UP::equals);
        if (!batch.isEmpty()) write(batch);
        return Trigger.NOW;
    }

    private void write(List<String> batch) {
        if (batch.isEmpty()) return;
        int done = 0;
        try {
            for (String line : batch) {
                file.append((line + "\n").getBytes(StandardCharsets.UTF_8));
                done++;
            }
            file.force();
            written.addAndGet(done);
        } catch (IOException full) {
            written.addAndGet(done);
            for (String line : batch.subList(done, batch.size())) recordLost(line, full.toString());
            if (done == batch.size()) log.error("could not flush the audit log to disk cause=\"{}\"", full.toString());
        }
    }

    private void recordLost(String line, String cause) {
        lastLoss = Optional.of(new Loss(time.instant(), cause));
        lost.incrementAndGet();
        log.error("could not write audit log entry cause=\"{}\" entry={}", cause, line);
    }

    private String format(Entry entry) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("time", time.instant().toString());
        fields.put("what", entry.what().word());
        if (!entry.who().isEmpty()) fields.put("who", truncate(entry.who()));
        fields.put("outcome", truncate(entry.outcome()));
        entry.more().forEach((name, value) -> fields.putIfAbsent(name, truncate(value)));
        if (entry.reasonMessage() != null)
            fields.put("reasonMessage", entry.reasonMessage().mapText(AuditLog::truncate));
        return new String(Json.bytes(fields), StandardCharsets.UTF_8);
    }

    private static String truncate(String text) {
        return Excerpts.of(text, MAX_VALUE_LENGTH);
    }
}
