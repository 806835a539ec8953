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
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.feature.usage.model.Use;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CentralLedgerTest {
    @TempDir
    private Path directory;

    private static final Instant NOW = FakeAgent.NOW;
    private static final Duration KEPT = Duration.ofDays(400);

    private Books books(String name) {
        return Books.file(directory.resolve(name));
    }

    private CentralLedger copiedTo(String name) {
        return new CentralLedger(books("own"), books(name), KEPT, () -> NOW);
    }

    private void use(String session) {
        try (LocalBooks own = new LocalBooks(books("own"), KEPT, true, () -> NOW)) {
            own.put(List.of(new UsagePeriod(
                    new UsagePeriod.Subject(session, false),
                    NOW.minus(Duration.ofHours(1)),
                    NOW,
                    Use.USED,
                    new UserId("ada"),
                    Set.of(),
                    new AppId("faithful"),
                    "n1",
                    "process",
                    Drawn.NOTHING)));
            own.write();
        }
    }

    private static Duration told(CentralLedger ledger) throws Exception {
        UsageQuery all = new UsageQuery(
                By.ALL, List.of(NOW.minus(Duration.ofDays(1)), NOW), false, Optional.empty(), Optional.empty());
        return ledger.report(all).lines().stream()
                .map(line -> line.sums().time())
                .reduce(Duration.ZERO, Duration::plus);
    }

    @Test
    void a_new_database_gets_what_an_earlier_one_had() throws Exception {
        use("a");
        copiedTo("first").copy();
        use("b");
        CentralLedger second = copiedTo("second");
        second.copy();
        assertThat(told(second)).isEqualTo(Duration.ofHours(2));
        CentralLedger first = copiedTo("first");
        first.copy();
        assertThat(told(first)).as("the earlier one again").isEqualTo(Duration.ofHours(2));
    }

    @Test
    void who_reads_long_keeps_nobody_from_writing() throws Exception {
        use("a");
        UsageQuery all = new UsageQuery(
                By.ALL, List.of(NOW.minus(Duration.ofDays(1)), NOW), false, Optional.empty(), Optional.empty());
        Reading reading = new Reading(books("own"));
        reading.spells(all, first -> use("b"));
        List<UsagePeriod> both = new ArrayList<>();
        reading.spells(all, both::add);
        assertThat(both).hasSize(2);
    }

    @Test
    void a_database_may_have_several_servers_on_one_host() {
        assertThat(Books.server("jdbc:postgresql://db:5432,db:5433,other/carrel", "", "")
                        .name())
                .isEqualTo("db,other/carrel");
    }

    @Test
    void a_machine_that_has_forgotten_all_copies_what_is_new() throws Exception {
        use("a");
        CentralLedger central = copiedTo("central");
        central.copy();
        try (Connection own = books("own").open()) {
            Versions.forget(own, NOW.plus(Duration.ofHours(1)), Long.MAX_VALUE);
        }
        use("b");
        central.copy();
        assertThat(told(central)).isEqualTo(Duration.ofHours(2));
    }

    @Test
    void a_backup_that_was_restored_gets_what_it_lacks() throws Exception {
        use("a");
        copiedTo("central").copy();
        Path file = directory.resolve("central").resolve(Books.FileBooks.NAME);
        Path backup = Files.copy(file, directory.resolve("backup"));
        use("b");
        copiedTo("central").copy();
        Files.copy(backup, file, StandardCopyOption.REPLACE_EXISTING);
        CentralLedger restored = copiedTo("central");
        assertThat(told(restored)).isEqualTo(Duration.ofHours(1));
        restored.copy(); // though nothing is new here
        assertThat(told(restored)).isEqualTo(Duration.ofHours(2));
    }

    /// What none of its callers expects.
    private record Odd(String name) implements Books {
        @Override
        public Connection open() {
            throw new IllegalStateException("an odd one");
        }
    }

    @Test
    void whatever_breaks_is_told_and_the_next_attempt_comes_all_the_same() {
        CentralLedger ledger =
                new CentralLedger(new Odd("file"), Books.file(directory), Duration.ofDays(400), InstantSource.system());
        assertThat(ledger.attempt()).isFalse();
        assertThat(ledger.trouble()).hasValueSatisfying(why -> assertThat(why).contains("an odd one"));
    }
}
