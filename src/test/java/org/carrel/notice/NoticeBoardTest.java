package org.carrel.notice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.portal.Notice;
import org.carrel.port.SharedNotice.Announced;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NoticeBoardTest {
    private static final Instant NOON = Instant.parse("2026-10-09T12:00:00Z");

    @TempDir
    private Path directory;

    private Instant now = NOON;
    private List<Notice> ofSettings = List.of();

    private NoticeBoard board() {
        return NoticeBoard.open(directory.resolve("notice"), () -> ofSettings, () -> true, () -> now);
    }

    private static Notice notice(String text, Optional<Instant> from, Optional<Instant> until) {
        return new Notice(text, Map.of("fr", text + "!"), Notice.Kind.WARNING, from, until);
    }

    private static Notice always(String text) {
        return notice(text, Optional.empty(), Optional.empty());
    }

    @Test
    void a_notice_is_shown_from_its_beginning_to_its_end() {
        ofSettings = List.of(
                notice("later", Optional.of(NOON.plusSeconds(60)), Optional.empty()),
                notice("soon over", Optional.empty(), Optional.of(NOON.plusSeconds(60))));
        NoticeBoard board = board();
        assertThat(board.shown()).extracting(Notice::text).containsExactly("soon over");
        now = NOON.plusSeconds(60);
        assertThat(board.shown()).extracting(Notice::text).containsExactly("later");
    }

    @Test
    void what_was_announced_stands_first_and_outlives_a_restart() throws IOException {
        ofSettings = List.of(always("of the settings"));
        board().announce(Optional.of(always("announced")));
        assertThat(board().shown()).containsExactly(always("announced"), always("of the settings"));
        board().announce(Optional.empty());
        assertThat(board().shown()).containsExactly(always("of the settings"));
    }

    @Test
    void what_would_be_over_already_replaces_nothing() throws IOException {
        NoticeBoard board = board();
        board.announce(Optional.of(always("before")));
        assertThatThrownBy(() -> board.announce(Optional.of(notice("late", Optional.empty(), Optional.of(NOON)))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("choose a later time");
        assertThat(board.shown()).containsExactly(always("before"));
    }

    @Test
    void the_later_announcement_holds_whichever_is_heard_first_and_whatever_a_clock_says() throws IOException {
        NoticeBoard board = board();
        board.learn(new Announced(NOON.plusSeconds(3600).toEpochMilli(), Optional.of(always("from a fast clock"))));
        board.learn(new Announced(NOON.toEpochMilli(), Optional.of(always("older"))));
        assertThat(board.shown()).containsExactly(always("from a fast clock"));
        board.announce(Optional.of(always("news")));
        assertThat(board.shown()).containsExactly(always("news"));
    }

    @Test
    void who_asks_for_news_hears_them_at_once() throws Exception {
        NoticeBoard board = board();
        assertThat(board.after(0, Duration.ZERO)).isEqualTo(Announced.NOTHING);
        Thread.ofVirtual().start(() -> {
            try {
                board.announce(Optional.of(always("news")));
            } catch (IOException unwritten) {
                throw new AssertionError(unwritten);
            }
        });
        assertThat(board.after(0, Duration.ofMinutes(1)).notice()).contains(always("news"));
    }

    @Test
    void a_broken_file_is_no_reason_not_to_start() throws IOException {
        Files.writeString(directory.resolve("notice"), "{\"at\":7,\"notice\":{\"text\":\"\"}}");
        assertThat(board().shown()).isEmpty();
    }

    @Test
    void nothing_is_announced_where_nobody_would_hear_it() {
        NoticeBoard unheard = NoticeBoard.open(directory.resolve("notice"), List::of, () -> false, () -> now);
        assertThatThrownBy(() -> unheard.announce(Optional.of(always("x"))))
                .hasMessageContaining("post the announcement on a node that does");
    }
}
