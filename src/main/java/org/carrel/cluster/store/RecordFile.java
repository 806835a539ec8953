package org.carrel.cluster.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.file.WriteFault;
import org.carrel.base.json.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The records of one type on disk: a line `{"key": …, "value": …}` for each change. Lines with the same key are
/// merged when they are read. Only one thread may write at a time.
final class RecordFile<V> {
    private static final AlertType DAMAGED = AlertType.error(
                    "store.damaged",
                    "{file}:{line} is damaged and was ignored",
                    "in a cluster, the record is restored automatically from other nodes. On a single node, the"
                            + " change stored in that line may be lost; if so, make the change again")
            .per("file");
    private static final AlertType UNSAVED = AlertType.error(
            "disk.store-unsaved",
            "could not save {file} ({cause}); recent changes are in effect,"
                    + " but this node will lose them if it restarts",
            "free up disk space; Carrel then saves the changes automatically");

    private static final Logger log = LoggerFactory.getLogger(RecordFile.class);
    /// The file is compacted when its line count exceeds twice the number of records plus this margin.
    private static final int SPARE_LINES = 1_000;

    private final Disk disk;
    private final RecordType<V> type;
    private final List<Integer> damagedLines = new ArrayList<>();
    private int lines;
    /// The reason why some records could not be saved and exist only in memory.
    private volatile Optional<String> unsaved = Optional.empty();
    /// Whether an interrupt has ended a write. The records must be saved again, but the disk has no fault.
    private volatile boolean wasInterrupted;

    private record Line(String key, Object value) {}

    RecordFile(Disk disk, RecordType<V> type) {
        this.disk = disk;
        this.type = type;
    }

    Map<String, V> read() throws IOException {
        Map<String, V> records = new LinkedHashMap<>();
        for (String line : disk.read(type.name())) {
            lines++;
            try {
                JsonNode json = Json.readTree(line.getBytes(UTF_8));
                records.merge(
                        json.required("key").asText(),
                        Json.readResponse(json.required("value"), type.json()),
                        type.merge());
            } catch (IOException | IllegalArgumentException _) {
                // The parser's message is left out because it may quote a secret.
                skipDamagedLine();
            }
        }
        return records;
    }

    private void skipDamagedLine() throws IOException {
        if (type.failOnDamage())
            throw new IOException("line " + lines + " of " + location()
                    + " is damaged. In a cluster, delete the file; Carrel then fetches the records from"
                    + " the other gateways. On a single node, restore the file from a backup. If you have"
                    + " no backup, delete both this file and auth/key in the state directory. All users"
                    + " then have to sign in again, and any tokens in the damaged file are lost");
        log.error("skipped a damaged record file={} line={}", location(), lines);
        if (damagedLines.size() < AlertSource.MAX_ALERTS) damagedLines.add(lines);
    }

    void append(Map<String, V> changed) throws IOException {
        disk.append(type.name(), linesOf(changed));
        lines += changed.size();
    }

    void rewrite(Map<String, V> all) throws IOException {
        List<String> text = linesOf(all);
        disk.replace(type.name(), text);
        lines = text.size();
        if (unsaved.isPresent())
            log.info("saved the records that could not be written to disk earlier file={}", location());
        unsaved = Optional.empty();
        wasInterrupted = false;
    }

    boolean isEmpty() {
        return lines == 0;
    }

    boolean isMostlyObsolete(int records) {
        return lines > 2 * records + SPARE_LINES;
    }

    void markUnsaved(IOException cause) {
        if (cause instanceof ClosedByInterruptException) {
            if (isSaved())
                log.warn("could not save records yet, because the write was interrupted file={}", location());
            wasInterrupted = true;
            return;
        }
        if (unsaved.isEmpty())
            log.error(
                    "could not save records to disk; the unsaved changes will be lost if"
                            + " Carrel restarts file={} reason=\"{}\" next=\"free up disk space\"",
                    location(),
                    WriteFault.reason(cause));
        unsaved = Optional.of(WriteFault.reason(cause));
    }

    boolean isSaved() {
        return unsaved.isEmpty() && !wasInterrupted;
    }

    List<Alert> problems() {
        List<Alert> problems = new ArrayList<>();
        for (int line : damagedLines) problems.add(DAMAGED.with("file", location(), "line", line));
        unsaved.ifPresent(reason -> problems.add(UNSAVED.with("file", location(), "cause", reason)));
        return problems;
    }

    private String location() {
        return disk.locationOf(type.name());
    }

    private List<String> linesOf(Map<String, V> records) {
        return records.entrySet().stream()
                .map(each -> Json.text(new Line(each.getKey(), each.getValue())))
                .toList();
    }
}
