package org.carrel.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeId;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoreComparisonTest {
    private static final NodeId FOLLOWER = new NodeId("00000000000000aa");
    private static final int RECORDS = 1_200;
    /// Agents see no number above zero.
    private static final RecordType<Integer> NUMBERS =
            RecordType.of("numbers", Integer.class, Math::max, 10_000).readByAgentsAs(_ -> 0);

    private final TestClock clock = new TestClock();
    private final ReplicatedStore sender = Stores.inMemory(clock);
    private final ReplicatedStore follower = Stores.inMemory(clock);
    private ReplicatedMap<Integer> atSender;
    private ReplicatedMap<Integer> atFollower;

    @BeforeEach
    void open() throws IOException {
        atSender = sender.map(NUMBERS);
        atFollower = follower.map(NUMBERS);
        Map<String, Integer> numbers = new HashMap<>();
        for (int i = 0; i < RECORDS; i++) numbers.put("key" + i, 1);
        atSender.merge(numbers);
    }

    private StoreSummary summary(boolean toGateway) throws IOException {
        StoreSummary summary =
                sender.summaryFor(FOLLOWER, toGateway, Cursor.START).orElseThrow();
        return Json.readResponse(Json.bytes(summary), StoreSummary.class);
    }

    /// Reads the whole log as a follower does, and returns the keys that were sent.
    private List<String> catchUp(StoreSummary summary, boolean fromGateway, boolean toGateway) throws Exception {
        KnownRecords known = Json.readResponse(Json.bytes(follower.compare(summary, fromGateway)), KnownRecords.class);
        List<String> sent = new ArrayList<>();
        Batch<Change> batch = new Batch<>(summary.start(), List.of());
        do {
            batch = sender.changesFor(FOLLOWER, toGateway, batch.next(), known, Duration.ZERO);
            follower.receive(batch.changes(), fromGateway);
            batch.changes().forEach(change -> sent.add(change.key()));
        } while (!batch.changes().isEmpty());
        return sent;
    }

    private List<String> catchUp() throws Exception {
        return catchUp(summary(true), true, true);
    }

    @Test
    void an_empty_follower_gets_every_record_and_an_equal_one_gets_none() throws Exception {
        assertThat(catchUp()).hasSize(RECORDS);
        assertThat(catchUp()).isEmpty();
    }

    @Test
    void only_the_bucket_of_a_changed_record_is_sent() throws Exception {
        catchUp();
        catchUp();
        atSender.update("key7", _ -> 2);
        assertThat(catchUp()).contains("key7").hasSizeLessThan(RECORDS / 10);
        assertThat(atFollower.all()).isEqualTo(atSender.all());
    }

    @Test
    void a_change_after_the_summary_is_sent_although_its_bucket_was_equal() throws Exception {
        catchUp();
        StoreSummary summary = summary(true);
        atSender.update("key7", _ -> 2);
        assertThat(catchUp(summary, true, true)).containsExactly("key7");
    }

    @Test
    void a_record_that_the_follower_has_forgotten_is_sent_again() throws Exception {
        catchUp();
        catchUp();
        atFollower.forget((key, _) -> key.equals("key7"));
        assertThat(catchUp()).contains("key7");
    }

    @Test
    void a_record_that_seemed_expired_under_a_wrong_clock_is_sent_after_the_correction() throws Exception {
        Instant end = clock.instant().plusSeconds(60);
        RecordType<Integer> expiring =
                RecordType.of("expiring", Integer.class, Math::max, 10).keptUntil(_ -> end);
        sender.map(expiring).update("revoked", _ -> 1);
        follower.map(expiring);
        clock.advance(Duration.ofDays(1));
        assertThat(catchUp()).doesNotContain("revoked");
        clock.advance(Duration.ofDays(-1));
        assertThat(catchUp()).containsExactly("revoked");
    }

    @Test
    void an_agent_compares_without_secrets_and_gets_them_when_it_becomes_a_gateway() throws Exception {
        catchUp(summary(false), true, false);
        assertThat(catchUp(summary(false), true, false)).isEmpty();
        assertThat(catchUp()).hasSize(RECORDS);
    }

    @Test
    void an_agent_learns_nothing_about_the_types_of_gateways() throws Exception {
        sender.map(RecordType.of("secrets", Integer.class, Math::max, 1)).update("key", _ -> 1);
        assertThat(summary(false).types()).containsOnlyKeys("numbers");
    }

    @Test
    void records_that_the_follower_would_ignore_are_not_sent() throws Exception {
        assertThat(catchUp(summary(true), false, true)).isEmpty();
    }

    @Test
    void a_comparison_with_an_earlier_process_skips_nothing() throws Exception {
        KnownRecords stale = new KnownRecords(new Cursor("earlier", RECORDS), Map.of("numbers", BucketSet.ALL));
        assertThat(sender.changesFor(FOLLOWER, true, summary(true).start(), stale, Duration.ZERO)
                        .changes())
                .isNotEmpty();
    }

    @Test
    void a_follower_with_a_valid_cursor_gets_no_summary() throws Exception {
        assertThat(sender.summaryFor(FOLLOWER, true, summary(true).start())).isEmpty();
    }

    @Test
    void a_digest_depends_on_the_order_of_a_list_but_not_on_that_of_a_map() {
        LinkedHashMap<String, Integer> fields = new LinkedHashMap<>(Map.of("a", 1, "b", 2));
        assertThat(digestOf(fields)).isEqualTo(digestOf(fields.reversed()));
        assertThat(digestOf(List.of(1, 2))).isNotEqualTo(digestOf(List.of(2, 1)));
        assertThat(digestOf(1)).isNotEqualTo(digestOf("1"));
    }

    private static BucketDigests digestOf(Object value) {
        return BucketDigests.of(Map.of("key", value), 1);
    }
}
