package org.carrel.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.function.BinaryOperator;
import org.carrel.base.Alert;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class StoreSizeWarningTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final TestClock clock = new TestClock();
    private final ReplicatedStore store = Stores.inMemory(clock);

    /// Each record is the time at which it expires.
    private ReplicatedMap<Instant> filled(String name, int count, int limit) throws IOException {
        BinaryOperator<Instant> later = BinaryOperator.maxBy(Comparator.<Instant>naturalOrder());
        ReplicatedMap<Instant> map =
                store.map(RecordType.of(name, Instant.class, later, limit).keptUntil(end -> end));
        for (int i = 0; i < count; i++) map.update("k" + i, _ -> clock.instant().plus(DAY));
        return map;
    }

    @Test
    void every_type_of_record_warns_at_four_fifths_of_its_limit() throws IOException {
        filled("halls", 7, 10);
        filled("rooms", 8, 10);
        assertThat(store.activeAlerts())
                .extracting(Alert::what)
                .containsExactly("rooms: 8 are in use, and the limit is 10");
    }

    @Test
    void expired_records_do_not_count() throws IOException {
        filled("rooms", 10, 10);
        clock.advance(DAY);
        assertThat(store.activeAlerts()).isEmpty();
    }

    @Test
    void a_type_with_a_single_record_never_warns() throws IOException {
        filled("cutoff", 1, 1);
        assertThat(store.activeAlerts()).isEmpty();
    }

    @Test
    void the_warning_about_users_keeps_its_released_key() throws IOException {
        filled("users", 8, 10);
        assertThat(store.activeAlerts()).extracting(Alert::key).containsExactly("users.near-limit");
    }

    @Test
    void a_lower_limit_of_the_caller_warns_in_the_same_way() throws IOException {
        filled("rooms", 4, 100).warnNear("open-rooms", 5, () -> 4);
        assertThat(store.activeAlerts()).extracting(Alert::subject).containsExactly("open-rooms");
    }
}
