package org.carrel.feature.usage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.Node;
import org.carrel.cluster.rpc.Wire;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsagePeriod;
import org.jspecify.annotations.Nullable;

/// The calls about the ledger, as JSON.
public final class UsageWords {
    private UsageWords() {}

    public record Ask(
            UsageQuery.By by,
            List<Instant> edges,
            @Nullable String owner,
            @Nullable String app) {
        public Ask {
            Wire.must(by, "by");
            Wire.must(edges, "edges");
        }

        public static Ask of(UsageQuery question) {
            return new Ask(
                    question.by(),
                    question.edges(),
                    question.owner().map(Owner::value).orElse(null),
                    question.app().map(AppId::value).orElse(null));
        }

        public UsageQuery query() {
            return new UsageQuery(
                    by,
                    edges,
                    false,
                    Optional.ofNullable(owner).map(Owner::parse),
                    Optional.ofNullable(app).map(AppId::new));
        }
    }

    public record Lines(List<Tally.Line> lines) {
        public Lines {
            Wire.must(lines, "lines");
        }
    }

    public record Know(Instant from, Instant until, List<Ran> told) {
        public Know {
            Wire.must(from, "from");
            Wire.must(until, "until");
            Wire.must(told, "told");
            if (told.size() > NodeLedger.MAX_RUNS)
                throw new IllegalArgumentException("too many usage records in one message");
        }
    }

    /// @param arrivals absent where they aren't written down yet
    public record Facts(
            List<UsagePeriod> seen,
            List<Ran> runs,
            @Nullable List<PoolArrival> arrivals) {
        public Facts {
            Wire.must(seen, "seen");
            Wire.must(runs, "runs");
        }

        public static Facts of(MachineFacts facts) {
            return new Facts(facts.seen(), facts.runs(), facts.arrivals());
        }

        public MachineFacts facts() {
            return new MachineFacts(seen, runs, Optional.ofNullable(arrivals).orElse(List.of()));
        }
    }
}
