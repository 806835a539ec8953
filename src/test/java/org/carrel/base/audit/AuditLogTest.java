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
import org.carrel.base.json.Json;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.audit.AuditLine.Mark;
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
        return Files.readAllLines(directory().resolve(AuditFile.NAME));
    }

    private static Entry entry(String who) {
        return Entry.of(What.SIGN_IN, who, Entry.OK);
    }

    private AuditLog small(long bytes) throws IOException {
        return AuditLog.open(AuditFile.open(directory(), bytes), clock);
    }

    @Test
    void the_guide_explains_every_word_of_what_was_done() throws Exception {
        String guide = Files.readString(Path.of("docs/guide/security.md"));
        assertThat(What.values()).allSatisfy(what -> assertThat(guide).contains("`" + what.word() + "`"));
    }

    @Test
    void an_entry_is_a_line_of_json_with_time_who_what_from_where_and_request() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            TestRequest request = TestRequest.get("/");
            audit.note(Entry.of(What.TOKEN_MADE, "ada", Entry.OK)
                    .with("token", "t1")
                    .asked(request));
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

    private static AuditQuery before(Mark mark, int most) {
        return new AuditQuery(Optional.empty(), Set.of(), Instant.EPOCH, mark, most);
    }

    private static List<String> whoOf(AuditLog audit, AuditQuery query) throws IOException {
        return audit.find(query).stream().map(AuditLine::who).toList();
    }

    @Test
    void page_after_page_gives_each_entry_of_all_files_once_also_of_one_instant() throws Exception {
        try (AuditLog audit = small(1000)) {
            for (int i = 0; i < 30; i++) {
                if (i % 3 == 0) clock.advance(Duration.ofMillis(400));
                audit.note(entry("u" + i));
            }
            Await.until("all are written", () -> audit.written() == 30);
            assertThat(directory().resolve(AuditFile.NAME + ".2")).exists();
            List<AuditLine> read = new ArrayList<>();
            for (int page = 0; page < 10; page++)
                read.addAll(
                        audit.find(before(read.isEmpty() ? END : read.getLast().mark(), 4)));
            assertThat(read).extracting(AuditLine::who).hasSize(30).doesNotHaveDuplicates();
            assertThat(read).extracting(line -> line.mark().time()).isSortedAccordingTo(Comparator.reverseOrder());
        }
    }

    @Test
    void the_newest_is_found_behind_what_a_clock_that_was_set_back_wrote() throws Exception {
        Files.createDirectories(directory());
        Files.writeString(directory().resolve(AuditFile.NAME + ".1"), line("2026-12-01T12:00:00Z", "ada"));
        Files.writeString(directory().resolve(AuditFile.NAME), line("2026-12-01T11:00:00Z", "ben"));
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            assertThat(whoOf(audit, before(END, 1))).containsExactly("ada");
        }
    }

    @Test
    void what_is_no_entry_is_passed_over_and_no_entry_is_lost_between_blocks() throws Exception {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 400; i++) {
            text.append(line("2026-12-01T12:00:00Z", "é".repeat(200) + i));
            if (i == 100) text.append("\0".repeat(2 * LinesBackwards.BLOCK + 7)).append("\n\n");
            if (i == 200) text.append("{\"time\":\"2026-12-01T12:00:00Z\",\"what\":\"si\n");
            if (i == 300) text.append(line("2026-13-01T12:00:00Z", "of no time"));
        }
        Files.createDirectories(directory());
        Files.writeString(directory().resolve(AuditFile.NAME + ".1"), text + "{\"time\":\"2026-12");
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            assertThat(whoOf(audit, before(END, AuditQuery.MOST)))
                    .hasSize(400)
                    .allMatch(who -> who.matches("é{200}\\d+"));
        }
    }

    @Test
    void a_users_entries_are_what_they_did_and_what_was_done_to_them() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(entry("ada"));
            audit.note(Entry.of(What.LOG_READ, "root", Entry.OK).with("owner", "ada"));
            audit.note(Entry.of(What.NOTICE, "chef", Entry.OK).with("text", "ada"));
            Await.until("all are written", () -> audit.written() == 3);
            Optional<Owner> ada = Optional.of(new UserId("ada"));
            assertThat(whoOf(audit, new AuditQuery(ada, Set.of(), Instant.EPOCH, END, 9)))
                    .containsExactlyInAnyOrder("ada", "root");
            assertThat(whoOf(audit, new AuditQuery(ada, Set.of("log-read", "notice"), Instant.EPOCH, END, 9)))
                    .containsExactly("root");
        }
    }

    private static String line(String time, String who) {
        return "{\"time\":\"%s\",\"what\":\"sign-in\",\"who\":\"%s\",\"outcome\":\"ok\"}\n".formatted(time, who);
    }

    @Test
    void nobody_else_may_read_it() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(directory().resolve(AuditFile.NAME))))
                    .isEqualTo("rw-------");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory())))
                    .isEqualTo("rwx------");
            assertThat(audit.lost()).isZero();
        }
    }

    @Test
    void what_was_noted_before_the_end_is_there_after_it_and_the_next_start_goes_on_behind() throws Exception {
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
    void half_a_line_left_by_a_crash_spoils_no_other() throws Exception {
        Files.createDirectories(directory());
        Files.writeString(directory().resolve(AuditFile.NAME), "{\"time\":\"20", StandardOpenOption.CREATE);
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
    void it_begins_anew_when_it_is_long_and_keeps_ten_files_in_all() throws Exception {
        try (AuditLog audit = small(300)) {
            for (int i = 0; i < 100; i++) audit.note(entry("user" + i));
        }
        try (var files = Files.list(directory())) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1 + AuditFile.KEPT);
            for (Path file : all) assertThat(Files.size(file)).isLessThanOrEqualTo(300);
        }
        assertThat(lines().getLast()).contains("user99");
    }

    @Test
    void texts_are_cut_and_can_not_break_a_line() throws Exception {
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(Entry.of(What.SESSION_ENDED, "", "a\nb\"" + "x".repeat(10_000)));
        }
        assertThat(lines()).hasSize(1);
        assertThat(lines().getFirst()).hasSizeLessThan(AuditLog.TEXT_MOST + 200);
    }

    @Test
    void a_full_disk_stops_nobody_and_is_counted() throws Exception {
        Files.createDirectories(directory());
        Files.createSymbolicLink(directory().resolve(AuditFile.NAME), Path.of("/dev/full"));
        try (AuditLog audit = AuditLog.open(directory(), clock)) {
            audit.note(entry("ada"));
            audit.note(entry("ben"));
            Await.until("both are counted", () -> audit.lost() == 2);
            assertThat(audit.written()).isZero();
        }
    }
}
