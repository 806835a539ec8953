package org.carrel.feature.notices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;

class NoticeBoardTest {
    private static final Instant NOON = Instant.parse("2026-10-09T12:00:00Z");

    private final MemoryDisk disk = new MemoryDisk();
    private Instant now = NOON;
    private List<Notice> configured = List.of();

    private NoticeBoard board() throws IOException {
        return board(Stores.on(disk, () -> now));
    }

    private NoticeBoard board(ReplicatedStore store) throws IOException {
        return new NoticeBoard(store.map(Announcement.TYPE), () -> configured, () -> now);
    }

    private static Notice notice(String text, Optional<Instant> from, Optional<Instant> until) {
        return new Notice(text, Map.of("fr", text + "!"), Notice.Kind.WARNING, from, until);
    }

    private static Notice always(String text) {
        return notice(text, Optional.empty(), Optional.empty());
    }

    @Test
    void a_notice_is_shown_only_between_its_start_and_end_times() throws Exception {
        configured = List.of(
                notice("later", Optional.of(NOON.plusSeconds(60)), Optional.empty()),
                notice("soon over", Optional.empty(), Optional.of(NOON.plusSeconds(60))));
        NoticeBoard board = board();
        assertThat(board.shown()).extracting(Notice::text).containsExactly("soon over");
        now = NOON.plusSeconds(60);
        assertThat(board.shown()).extracting(Notice::text).containsExactly("later");
    }

    @Test
    void an_announcement_is_listed_first_and_survives_a_restart() throws Exception {
        configured = List.of(always("of the settings"));
        board().announce(Optional.of(always("announced")));
        assertThat(board().shown()).containsExactly(always("announced"), always("of the settings"));
        board().announce(Optional.empty());
        assertThat(board().shown()).containsExactly(always("of the settings"));
    }

    @Test
    void rejects_an_expired_announcement_and_keeps_the_current_one() throws Exception {
        NoticeBoard board = board();
        board.announce(Optional.of(always("before")));
        assertThatThrownBy(() -> board.announce(Optional.of(notice("late", Optional.empty(), Optional.of(NOON)))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("choose a later time");
        assertThat(board.shown()).containsExactly(always("before"));
    }

    @Test
    void concurrent_announcements_converge_and_a_later_one_wins_despite_clock_skew() throws Exception {
        ReplicatedStore one = Stores.inMemory(() -> now);
        ReplicatedStore other = Stores.inMemory(() -> now);
        NoticeBoard here = board(one);
        NoticeBoard there = board(other);
        here.announce(Optional.of(always("here")));
        there.announce(Optional.of(always("there")));
        Stores.exchange(one, other);
        assertThat(here.shown()).hasSize(1).isEqualTo(there.shown());

        now = NOON.minusSeconds(3600);
        here.announce(Optional.of(always("next")));
        Stores.exchange(one, other);
        assertThat(there.shown()).containsExactly(always("next"));
    }

    @Test
    void announcements_satisfy_the_merge_laws() {
        MergeLaws.check(
                Announcement.NONE,
                Announcement::merged,
                (record, by, random) -> record.set(
                        Optional.of(always("n" + random.nextInt(3))).filter(_ -> random.nextBoolean()),
                        Instant.EPOCH,
                        by));
    }

    @Test
    void a_notice_can_be_withdrawn_on_a_full_disk() throws Exception {
        NoticeBoard board = board();
        board.announce(Optional.of(always("announced")));
        disk.setFull(true);
        board.announce(Optional.empty());
        assertThat(board.shown()).isEmpty();
    }

    @Test
    void rejects_an_announcement_on_a_node_that_cannot_replicate_it() throws Exception {
        ReplicatedStore agent = Stores.inMemory(() -> now);
        agent.joinCluster(() -> false);
        NoticeBoard unheard = board(agent);
        assertThatThrownBy(() -> unheard.announce(Optional.of(always("x"))))
                .hasMessageContaining("post the announcement on a node that does");
    }
}
