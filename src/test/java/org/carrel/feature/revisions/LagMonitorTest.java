package org.carrel.feature.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.config.OutdatedSettings;
import org.junit.jupiter.api.Test;

class LagMonitorTest {
    private static final OutdatedSettings CHANGED = new OutdatedSettings(Set.of("apps.payroll.groups"));

    private Instant now = Instant.parse("2026-11-22T12:00:00Z");
    private final FakeLag lag = new FakeLag();
    private final LagMonitor monitor = new LagMonitor(lag, () -> now);

    @Test
    void each_switch_has_a_grace_period_and_ends_the_restriction() throws Exception {
        for (int round = 0; round < 2; round++) {
            missRevisionOf(now);
            assertThat(after(0)).isEqualTo(OutdatedSettings.NONE);
            assertThat(after(8)).isEqualTo(OutdatedSettings.NONE);
            assertThat(after(1)).isEqualTo(CHANGED);
            lag.missed = Optional.empty();
            assertThat(after(1)).isEqualTo(OutdatedSettings.NONE);
        }
    }

    @Test
    void a_refused_revision_has_no_grace_period() throws Exception {
        missRevisionOf(now);
        lag.hasFailed = true;
        assertThat(after(0)).isEqualTo(CHANGED);
    }

    @Test
    void a_revision_from_before_the_start_outdates_everything_until_it_can_be_read() throws Exception {
        missRevisionOf(now.minusSeconds(1));
        lag.isReadable = false;
        assertThat(after(0)).isEqualTo(OutdatedSettings.ALL);
        lag.isReadable = true;
        assertThat(after(1)).isEqualTo(CHANGED);
        lag.isReadable = false;
        assertThat(after(1)).as("the comparison is kept").isEqualTo(CHANGED);
    }

    private void missRevisionOf(Instant appliedAt) {
        var manifest =
                new RevisionManifest(1, "", "n1", "n1", appliedAt, Optional.empty(), Optional.empty(), List.of());
        lag.missed = Optional.of(new SignedManifest(Json.text(manifest), "signature"));
    }

    private OutdatedSettings after(int seconds) throws Exception {
        now = now.plusSeconds(seconds);
        assertThat(monitor.run()).as("runs again").isEqualTo(lag.missed.isPresent());
        return lag.marked;
    }

    private static final class FakeLag implements LagMonitor.Lag {
        Optional<SignedManifest> missed = Optional.empty();
        OutdatedSettings marked = OutdatedSettings.NONE;
        boolean hasFailed;
        boolean isReadable = true;

        @Override
        public Optional<SignedManifest> missedRevision() {
            return missed;
        }

        @Override
        public boolean hasFailed() {
            return hasFailed;
        }

        @Override
        public OutdatedSettings compare(RevisionManifest target) throws IOException {
            if (!isReadable) throw new IOException("no node has the files");
            return CHANGED;
        }

        @Override
        public void mark(OutdatedSettings outdated) {
            marked = outdated;
        }
    }
}
