package org.carrel.feature.publishing.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.carrel.domain.Digest;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

/// Tests the order and the uniqueness of version IDs.
class VersionIdsTest {
    @Test
    void nodes_that_accept_uploads_at_the_same_time_choose_different_and_higher_ids() {
        assertThat(IntStream.range(0, 90).map(node -> after(123_456_799, 0, node)))
                .doesNotHaveDuplicates()
                .allMatch(id -> id > 123_456_799 && id % 10 != 0);
    }

    @Test
    void ids_grow_with_time_and_also_when_the_clock_goes_back() {
        assertThat(after(123_456_701, -60, 0)).isGreaterThan(123_456_701).isLessThan(after(123_456_701, 60, 0));
    }

    @Test
    void an_id_has_nine_digits_after_the_highest_id() {
        assertThat(after(999_999_999, 0, 0)).isEqualTo(100_000_001);
    }

    @Test
    void an_id_is_above_all_ids_that_were_chosen_during_a_partition() {
        VersionHistory both = VersionHistory.NONE.with(version(123_456_701, 5)).with(version(123_459_902, 2));
        assertThat(VersionIds.next(both, Instant.EPOCH, 0, new Random(0))).isGreaterThan(123_459_902);
    }

    private static int after(int id, int minutes, int node) {
        return VersionIds.next(
                VersionHistory.NONE.with(version(id, 1)), Instant.ofEpochSecond(minutes * 60L), node, new Random(0));
    }

    private static AppVersion version(int id, int number) {
        return new AppVersion(
                id,
                number,
                new UserId("ada"),
                Instant.EPOCH,
                new Digest("0".repeat(64)),
                1,
                new Requirements("static", "", ""),
                Optional.empty());
    }
}
