package org.carrel.base.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.base.json.Json;
import org.carrel.domain.text.Message;

/// Searches the audit log files, even while they are being written. Invalid lines, such as those left by a crash, are
/// ignored.
///
/// If the clock was set back, entries are out of order, so the search must consider every file. It reads the newest
/// lines first. A cheap text comparison then rules out most other lines without parsing them.
final class AuditSearch {
    /// The prefix of every line that `AuditLog` writes.
    private static final String LINE_PREFIX = "{\"time\":\"";

    private static final int TIME_PREFIX_LENGTH = LINE_PREFIX.length() + "2026-12-01T12:00:00".length();
    private static final Set<String> COMMON_FIELDS = Set.of("time", "what", "who", "outcome", "reasonMessage");

    /// The times that a file covers, formatted like `latest`. Without them, an export would read every file again for
    /// each page of entries.
    /// @param attributes the file's attributes when it was read, which differ after a write or a rotation
    record Span(Map<String, Object> attributes, String first, String last) {}

    private final AuditQuery query;
    private final Optional<String> user;
    private final List<String> eventTypes;
    private final NavigableMap<Mark, AuditLine> newest = new TreeMap<>();
    /// The end of the searched time range, formatted like the start of a log line. Such strings sort in time order.
    /// `earliest` has the same format.
    private final String latest;

    private String earliest;

    private AuditSearch(AuditQuery query) {
        this.query = query;
        this.user = query.user().map(it -> Json.text(it.value()));
        this.eventTypes = query.eventTypes().stream().map(Json::text).toList();
        this.latest = timePrefix(query.before().time());
        this.earliest = timePrefix(query.from());
    }

    /// @param files the log files, newest first, so that a concurrent rotation can repeat a file but cannot skip
    ///     one
    /// @param spans what earlier searches have learned about the files; the search updates it
    /// @return the matching entries, newest first
    static List<AuditLine> find(List<Path> files, Map<Path, Span> spans, AuditQuery query) throws IOException {
        AuditSearch search = new AuditSearch(query);
        for (Path file : files)
            try {
                search.read(file, spans);
            } catch (NoSuchFileException notYet) {
                // The log does not have this many files yet, or is being rotated.
            }
        return List.copyOf(search.newest.descendingMap().values());
    }

    private void read(Path file, Map<Path, Span> spans) throws IOException {
        Map<String, Object> attributes = attributes(file);
        Span known = spans.get(file);
        if (known != null && known.attributes().equals(attributes)) {
            if (overlaps(known.first(), known.last())) ReverseLineReader.read(file, this::consider);
            return;
        }
        NavigableSet<String> times = new TreeSet<>();
        ReverseLineReader.read(file, text -> {
            if (text.length() >= TIME_PREFIX_LENGTH) times.add(text.substring(0, TIME_PREFIX_LENGTH));
            if (times.size() > 2) times.remove(times.higher(times.first()));
            consider(text);
        });
        if (!times.isEmpty() && attributes.equals(attributes(file)))
            spans.put(file, new Span(attributes, times.first(), times.last()));
    }

    private static Map<String, Object> attributes(Path file) throws IOException {
        return Files.readAttributes(file, "fileKey,size,lastModifiedTime");
    }

    private boolean overlaps(String first, String last) {
        return last.compareTo(earliest) >= 0 && first.compareTo(latest) <= 0;
    }

    private void consider(String text) {
        if (!mayMatch(text)) return;
        parse(text).filter(query::matches).ifPresent(line -> newest.put(line.mark(), line));
        if (newest.size() > query.limit()) newest.pollFirstEntry();
        if (newest.size() == query.limit())
            earliest = timePrefix(newest.firstKey().time());
    }

    private boolean mayMatch(String text) {
        if (text.length() < TIME_PREFIX_LENGTH) return false;
        String second = text.substring(0, TIME_PREFIX_LENGTH);
        return overlaps(second, second)
                && (user.isEmpty() || text.contains(user.get()))
                && (eventTypes.isEmpty() || eventTypes.stream().anyMatch(text::contains));
    }

    private static String timePrefix(Instant time) {
        return (LINE_PREFIX + time).substring(0, TIME_PREFIX_LENGTH);
    }

    private static Optional<AuditLine> parse(String text) {
        try {
            JsonNode fields = Json.readTree(text.getBytes(StandardCharsets.UTF_8));
            Map<String, String> more = new LinkedHashMap<>();
            for (var field : fields.properties())
                if (!COMMON_FIELDS.contains(field.getKey()))
                    more.put(field.getKey(), field.getValue().asText());
            return Optional.of(new AuditLine(
                    new Mark(Instant.parse(fields.path("time").asText()), text.hashCode()),
                    fields.path("what").asText(),
                    fields.path("who").asText(),
                    fields.path("outcome").asText(),
                    more,
                    Json.readOptional(fields.path("reasonMessage"), Message.class)
                            .orElse(null)));
        } catch (IOException | DateTimeParseException torn) {
            return Optional.empty();
        }
    }
}
