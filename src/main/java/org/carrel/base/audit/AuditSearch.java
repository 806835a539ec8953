package org.carrel.base.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.base.json.Json;
import org.carrel.base.audit.AuditLine.Mark;

/// One look through the files of an audit log, beside whoever writes them. Lines that are no entries, such as what a
/// crash left, are passed over.
///
/// All files are read, since a clock may have been set back. What makes that cheap: the newest lines come first, and
/// most others are ruled out by their text, without being parsed.
final class AuditSearch {
    /// as `AuditLog` begins each line
    private static final String BEGINNING = "{\"time\":\"";

    private static final int TO_THE_SECOND = BEGINNING.length() + "2026-12-01T12:00:00".length();
    private static final Set<String> OF_ALL = Set.of("time", "what", "who", "outcome");

    private final AuditQuery query;
    private final Optional<String> user;
    private final List<String> whats;
    private final NavigableMap<Mark, AuditLine> newest = new TreeMap<>();
    /// beginnings of lines, which sort as their times do: what lies outside these two isn't wanted
    private final String latest;

    private String earliest;

    private AuditSearch(AuditQuery query) {
        this.query = query;
        this.user = query.user().map(it -> Json.text(it.value()));
        this.whats = query.whats().stream().map(Json::text).toList();
        this.latest = beginning(query.before().time());
        this.earliest = beginning(query.from());
    }

    /// @param files the newest first: one that gets its next number meanwhile is met twice, and none is missed
    /// @return the newest first
    static List<AuditLine> find(List<Path> files, AuditQuery query) throws IOException {
        AuditSearch search = new AuditSearch(query);
        for (Path file : files)
            try {
                LinesBackwards.read(file, search::consider);
            } catch (NoSuchFileException notYet) {
                // the log isn't that long, or its files are just being renamed
            }
        return List.copyOf(search.newest.descendingMap().values());
    }

    private void consider(String text) {
        if (!mayBeWanted(text)) return;
        entry(text).filter(query::wants).ifPresent(line -> newest.put(line.mark(), line));
        if (newest.size() > query.most()) newest.pollFirstEntry();
        if (newest.size() == query.most())
            earliest = beginning(newest.firstKey().time());
    }

    private boolean mayBeWanted(String text) {
        if (text.length() < TO_THE_SECOND) return false;
        String second = text.substring(0, TO_THE_SECOND);
        return second.compareTo(earliest) >= 0
                && second.compareTo(latest) <= 0
                && (user.isEmpty() || text.contains(user.get()))
                && (whats.isEmpty() || whats.stream().anyMatch(text::contains));
    }

    private static String beginning(Instant time) {
        return (BEGINNING + time).substring(0, TO_THE_SECOND);
    }

    private static Optional<AuditLine> entry(String text) {
        try {
            JsonNode fields = Json.readTree(text.getBytes(StandardCharsets.UTF_8));
            Map<String, String> more = new LinkedHashMap<>();
            for (var field : fields.properties())
                if (!OF_ALL.contains(field.getKey()))
                    more.put(field.getKey(), field.getValue().asText());
            return Optional.of(new AuditLine(
                    new Mark(Instant.parse(fields.path("time").asText()), text.hashCode()),
                    fields.path("what").asText(),
                    fields.path("who").asText(),
                    fields.path("outcome").asText(),
                    more));
        } catch (IOException | DateTimeParseException torn) {
            return Optional.empty();
        }
    }
}
