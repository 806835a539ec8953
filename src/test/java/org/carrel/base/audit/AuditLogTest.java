package org.carrel.base.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.base.json.Json;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private static final Mark END = Mark.at(HistoryQuery.LATEST);

    @TempDir
    Path state;

    private final TestClock clock = new TestClock();

    private Path directory() {
        return state.resolve("audit");
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(directory().resolve(RotatingAuditFile.NAME));
    }

    private static Entry entry(String who) {
        return Entry.of(EventType.SIGN_IN, who, Entry.OK);
    }

    private AuditLog openWithMaxSize(long bytes) throws IOException {
        return AuditLog.open(RotatingAuditFile.open(directory(), bytes), clock);
    }

    @Test
    void the_guide_documents_every_audit_action() throws Exception {
        String guide = Files.readString(Path.of("docs/guide/security.md"));
        assertThat(EventType.values()).allSatisfy(what -> assertThat(guide).contains("`" + what.word() + "`"));
    }

    @Test
    void an_entry_is_a_json_line_with_time_user_action_address_and_request_id() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            TestRequest request = TestRequest.get("/");
            audit.note(Entry.of(EventType.TOKEN_MADE, "ada", Entry.OK)
                    .with("token", "t1")
                    .withRequest(request));
            Await.until("it is written", () -> audit.written() == 1);
            JsonNode line = Json.readTree(lines().getFirst().getBytes(StandardCharsets.UTF_8));
            assertThat(line.get("time").asText()).isEqualTo(clock.instant().toString());
            assertThat(line.get("what").asText()).isEqualTo("token-made");
            assertThat(line.get("who").asText()).isEqualTo("ada");
            assertThat(line.get("outcome").asText()).isEqualTo("ok");
            assertThat(line.get("token").asText()).isEqualTo("t1");
            assertThat(line.get("from").asText()).isEqualTo(request.remote().getHostAddress());
            assertThat(line.get("request").asText()).isEqualTo(request.id().value());
        }
    }

    @Test
    void an_outcome_keeps_its_key_and_its_values_are_truncated() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(Entry.of(EventType.SESSION_ENDED, "ada", Message.of("a.b", "{quote}", "x".repeat(5000))));
            Await.until("it is written", () -> audit.written() == 1);
            AuditLine line = audit.find(before(END, 1)).getFirst();
            assertThat(line.more()).isEmpty();
            assertThat(line.reasonMessage().key()).isEqualTo("a.b");
            assertThat(line.reasonMessage().values().get("quote")).hasSize(AuditLog.MAX_VALUE_LENGTH + 1);
        }
    }

    private static AuditQuery before(Mark mark, int limit) {
        return new AuditQuery(Optional.empty(), Set.of(), Instant.EPOCH, mark, limit);
    }

    private static List<String> findActors(AuditLog audit, AuditQuery query) throws IOException {
        return audit.find(query).stream().map(AuditLine::who).toList();
    }

    @Test
    void paging_returns_each_entry_once_across_files_and_equal_timestamps() throws Exception {
        try (AuditLog audit = openWithMaxSize(1000)) {
            for (int i = 0; i < 30; i++) {
                if (i % 3 == 0) clock.advance(Duration.ofMillis(400));
                audit.note(entry("u" + i));
            }
            Await.until("all are written", () -> audit.written() == 30);
            assertThat(directory().resolve(RotatingAuditFile.NAME + ".2")).exists();
            List<AuditLine> read = new ArrayList<>();
            for (int page = 0; page < 10; page++)
                read.addAll(
                        audit.find(before(read.isEmpty() ? END : read.getLast().mark(), 4)));
            assertThat(read).extracting(AuditLine::who).hasSize(30).doesNotHaveDuplicates();
            assertThat(read).extracting(line -> line.mark().time()).isSortedAccordingTo(Comparator.reverseOrder());
        }
    }

    @Test
    void finds_the_newest_entry_after_the_clock_was_set_back() throws Exception {
        Files.createDirectories(directory());
        Files.writeString(directory().resolve(RotatingAuditFile.NAME + ".1"), line("2026-12-01T12:00:00Z", "ada"));
        Files.writeString(directory().resolve(RotatingAuditFile.NAME), line("2026-12-01T11:00:00Z", "ben"));
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            assertThat(findActors(audit, before(END, 1))).containsExactly("ada");
        }
    }

    @Test
    void skips_malformed_lines_and_loses_no_entry_at_block_boundaries() throws Exception {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 400; i++) {
            text.append(line("2026-12-01T12:00:00Z", "é".repeat(200) + i));
            if (i == 100)
                text.append("\0".repeat(2 * ReverseLineReader.BLOCK_BYTES + 7)).append("\n\n");
            if (i == 200) text.append("{\"time\":\"2026-12-01T12:00:00Z\",\"what\":\"si\n");
            if (i == 300) text.append(line("2026-13-01T12:00:00Z", "of no time"));
        }
        Files.createDirectories(directory());
        Files.writeString(directory().resolve(RotatingAuditFile.NAME + ".1"), text + "{\"time\":\"2026-12");
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            assertThat(findActors(audit, before(END, AuditQuery.MAX_LIMIT)))
                    .hasSize(400)
                    .allMatch(who -> who.matches("é{200}\\d+"));
        }
    }

    @Test
    void a_query_by_user_matches_both_the_actor_and_the_affected_user() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(entry("ada"));
            audit.note(Entry.of(EventType.LOG_READ, "root", Entry.OK).with("owner", "ada"));
            audit.note(Entry.of(EventType.NOTICE, "chef", Entry.OK).with("text", "ada"));
            Await.until("all are written", () -> audit.written() == 3);
            Optional<Owner> ada = Optional.of(new UserId("ada"));
            assertThat(findActors(audit, new AuditQuery(ada, Set.of(), Instant.EPOCH, END, 9)))
                    .containsExactlyInAnyOrder("ada", "root");
            assertThat(findActors(audit, new AuditQuery(ada, Set.of("log-read", "notice"), Instant.EPOCH, END, 9)))
                    .containsExactly("root");
        }
    }

    private static String line(String time, String who) {
        return "{\"time\":\"%s\",\"what\":\"sign-in\",\"who\":\"%s\",\"outcome\":\"ok\"}\n".formatted(time, who);
    }

    @Test
    void only_the_file_owner_can_read_the_log() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(directory().resolve(RotatingAuditFile.NAME))))
                    .isEqualTo("rw-------");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory())))
                    .isEqualTo("rwx------");
            assertThat(audit.lost()).isZero();
        }
    }

    @Test
    void flushes_entries_on_close_and_appends_after_a_restart() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            for (int i = 0; i < 500; i++) audit.note(entry("user" + i));
        }
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(entry("later"));
        }
        assertThat(lines()).hasSize(501);
        assertThat(lines().getLast()).contains("later");
    }

    @Test
    void a_partial_line_from_a_crash_does_not_corrupt_the_next_entry() throws Exception {
        Files.createDirectories(directory());
        Files.writeString(directory().resolve(RotatingAuditFile.NAME), "{\"time\":\"20", StandardOpenOption.CREATE);
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(entry("ada"));
        }
        assertThat(lines()).hasSize(2);
        assertThat(Json.readTree(lines().getLast().getBytes(StandardCharsets.UTF_8))
                        .get("who")
                        .asText())
                .isEqualTo("ada");
    }

    @Test
    void rotates_a_full_file_and_keeps_ten_files() throws Exception {
        try (AuditLog audit = openWithMaxSize(300)) {
            for (int i = 0; i < 100; i++) audit.note(entry("user" + i));
        }
        try (var files = Files.list(directory())) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1 + RotatingAuditFile.MAX_ROTATED_FILES);
            for (Path file : all) assertThat(Files.size(file)).isLessThanOrEqualTo(300);
        }
        assertThat(lines().getLast()).contains("user99");
    }

    @Test
    void repeated_searches_find_new_entries_after_writes_and_rotations() throws Exception {
        try (AuditLog audit = openWithMaxSize(300)) {
            for (int i = 1; i <= 12; i++) {
                int count = i;
                clock.advance(Duration.ofHours(1));
                audit.note(entry("user" + i));
                Await.until("it is written", () -> audit.written() == count);
                Instant from = clock.instant().minus(Duration.ofHours(4));
                assertThat(audit.find(new AuditQuery(Optional.empty(), Set.of(), from, END, 100)))
                        .hasSize(Math.min(i, 5));
            }
        }
    }

    @Test
    void truncates_long_values_and_escapes_line_breaks() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(Entry.of(EventType.SESSION_ENDED, "", "a\nb\"" + "x".repeat(10_000)));
        }
        assertThat(lines()).hasSize(1);
        assertThat(lines().getFirst()).hasSizeLessThan(AuditLog.MAX_VALUE_LENGTH + 200);
    }

    @Test
    void a_full_disk_does_not_block_callers_and_lost_entries_are_counted() throws Exception {
        Files.createDirectories(directory());
        Files.createSymbolicLink(directory().resolve(RotatingAuditFile.NAME), Path.of("/dev/full"));
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(entry("ada"));
            audit.note(entry("ben"));
            Await.until("both are counted", () -> audit.lost() == 2);
            assertThat(audit.written()).isZero();
            assertThat(audit.activeAlerts()).hasSize(1);
            clock.advance(Duration.ofHours(1));
            assertThat(audit.activeAlerts()).isEmpty();
        }
    }
}
