package org.carrel.remote;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.usage.MachineFacts;
import org.carrel.domain.usage.MachinePeriods.Ran;
import org.carrel.domain.usage.PoolArrival;
import org.carrel.domain.usage.Tally;
import org.carrel.domain.usage.UsagePeriod;
import org.carrel.domain.usage.UsageQuery;
import org.carrel.domain.user.Owner;
import org.carrel.port.Node;
import org.jspecify.annotations.Nullable;

/// The calls about the ledger, as JSON.
final class UsageWords {
    private UsageWords() {}

    record Ask(
            UsageQuery.By by,
            List<Instant> edges,
            @Nullable String owner,
            @Nullable String app) {
        Ask {
            Wire.must(by, "by");
            Wire.must(edges, "edges");
        }

        static Ask of(UsageQuery question) {
            return new Ask(
                    question.by(),
                    question.edges(),
                    question.owner().map(Owner::value).orElse(null),
                    question.app().map(AppId::value).orElse(null));
        }

        UsageQuery query() {
            return new UsageQuery(
                    by,
                    edges,
                    false,
                    Optional.ofNullable(owner).map(Owner::parse),
                    Optional.ofNullable(app).map(AppId::new));
        }
    }

    record Lines(List<Tally.Line> lines) {
        Lines {
            Wire.must(lines, "lines");
        }
    }

    record Know(Instant from, Instant until, List<Ran> told) {
        Know {
            Wire.must(from, "from");
            Wire.must(until, "until");
            Wire.must(told, "told");
            if (told.size() > Node.RUNS_MOST)
                throw new IllegalArgumentException("too many usage records in one message");
        }
    }

    /// @param arrivals absent where they aren't written down yet
    record Facts(
            List<UsagePeriod> seen,
            List<Ran> runs,
            @Nullable List<PoolArrival> arrivals) {
        Facts {
            Wire.must(seen, "seen");
            Wire.must(runs, "runs");
        }

        static Facts of(MachineFacts facts) {
            return new Facts(facts.seen(), facts.runs(), facts.arrivals());
        }

        MachineFacts facts() {
            return new MachineFacts(seen, runs, Optional.ofNullable(arrivals).orElse(List.of()));
        }
    }
}
