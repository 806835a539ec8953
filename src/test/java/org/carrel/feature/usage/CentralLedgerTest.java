package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CentralLedgerTest {
    @TempDir
    private Path directory;

    private static final Instant NOW = FakeAgent.NOW;
    private static final Duration RETENTION = Duration.ofDays(400);

    private LedgerStore database(String name) {
        return LedgerStore.file(directory.resolve(name));
    }

    private CentralLedger copiedTo(String name) {
        return new CentralLedger(database("own"), database(name), RETENTION, () -> NOW);
    }

    private void recordUsage(String session) {
        try (LocalLedger own = new LocalLedger(database("own"), RETENTION, true, () -> NOW)) {
            own.put(List.of(new UsagePeriod(
                    new UsagePeriod.Subject(session, false),
                    NOW.minus(Duration.ofHours(1)),
                    NOW,
                    UsageCategory.USED,
                    new UserId("ada"),
                    Set.of(),
                    new AppId("faithful"),
                    "n1",
                    "process",
                    ResourceConsumption.NOTHING)));
            own.flush();
        }
    }

    private static Duration reportedTime(CentralLedger ledger) throws Exception {
        UsageQuery all = new UsageQuery(
                GroupBy.ALL, List.of(NOW.minus(Duration.ofDays(1)), NOW), false, Optional.empty(), Optional.empty());
        return ledger.report(all).lines().stream()
                .map(line -> line.sums().time())
                .reduce(Duration.ZERO, Duration::plus);
    }

    @Test
    void a_new_database_receives_rows_that_were_already_copied_to_another() throws Exception {
        recordUsage("a");
        copiedTo("first").copy();
        recordUsage("b");
        CentralLedger second = copiedTo("second");
        second.copy();
        assertThat(reportedTime(second)).isEqualTo(Duration.ofHours(2));
        CentralLedger first = copiedTo("first");
        first.copy();
        assertThat(reportedTime(first)).as("the earlier one again").isEqualTo(Duration.ofHours(2));
    }

    @Test
    void a_long_read_does_not_block_writers() throws Exception {
        recordUsage("a");
        UsageQuery all = new UsageQuery(
                GroupBy.ALL, List.of(NOW.minus(Duration.ofDays(1)), NOW), false, Optional.empty(), Optional.empty());
        LedgerReader reading = new LedgerReader(database("own"));
        reading.readPeriods(all, first -> recordUsage("b"));
        List<UsagePeriod> both = new ArrayList<>();
        reading.readPeriods(all, both::add);
        assertThat(both).hasSize(2);
    }

    @Test
    void a_database_may_have_several_servers_on_one_host() {
        assertThat(LedgerStore.server("jdbc:postgresql://db:5432,db:5433,other/carrel", "", "")
                        .name())
                .isEqualTo("db,other/carrel");
    }

    @Test
    void a_node_that_has_pruned_all_rows_still_copies_new_ones() throws Exception {
        recordUsage("a");
        CentralLedger central = copiedTo("central");
        central.copy();
        try (Connection own = database("own").open()) {
            LedgerRowVersions.deleteExpired(own, NOW.plus(Duration.ofHours(1)), Long.MAX_VALUE);
        }
        recordUsage("b");
        central.copy();
        assertThat(reportedTime(central)).isEqualTo(Duration.ofHours(2));
    }

    @Test
    void a_restored_backup_receives_the_missing_rows() throws Exception {
        recordUsage("a");
        copiedTo("central").copy();
        Path file = directory.resolve("central").resolve(LedgerStore.SqliteStore.NAME);
        Path backup = Files.copy(file, directory.resolve("backup"));
        recordUsage("b");
        copiedTo("central").copy();
        Files.copy(backup, file, StandardCopyOption.REPLACE_EXISTING);
        CentralLedger restored = copiedTo("central");
        assertThat(reportedTime(restored)).isEqualTo(Duration.ofHours(1));
        restored.copy(); // The local ledger has no new rows.
        assertThat(reportedTime(restored)).isEqualTo(Duration.ofHours(2));
    }

    /// A database that throws an exception that no caller expects.
    private record FailingDatabase(String name) implements LedgerStore {
        @Override
        public Connection open() {
            throw new IllegalStateException("an odd one");
        }
    }

    @Test
    void an_unexpected_exception_is_reported_and_does_not_stop_retries() {
        CentralLedger ledger = new CentralLedger(
                new FailingDatabase("file"), LedgerStore.file(directory), Duration.ofDays(400), InstantSource.system());
        assertThat(ledger.tryCopy()).isFalse();
        assertThat(ledger.problem()).hasValueSatisfying(why -> assertThat(why).contains("an odd one"));
    }
}
