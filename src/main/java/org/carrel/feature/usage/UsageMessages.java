package org.carrel.feature.usage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsagePeriod;
import org.jspecify.annotations.Nullable;

/// Defines the JSON messages about the usage ledger.
@RequiredFields
public final class UsageMessages {
    private UsageMessages() {}

    public record Request(
            UsageQuery.GroupBy by,
            List<Instant> edges,
            @Nullable String owner,
            @Nullable String app) {
        public static Request of(UsageQuery query) {
            return new Request(
                    query.by(),
                    query.edges(),
                    query.owner().map(Owner::value).orElse(null),
                    query.app().map(AppId::value).orElse(null));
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

    public record Lines(List<UsageLine> lines) {}

    public record MachineFactsRequest(Instant from, Instant until, List<FinishedRun> told) {
        public MachineFactsRequest {
            if (told.size() > NodeLedger.MAX_RUNS)
                throw new IllegalArgumentException("too many usage records in one message");
        }
    }

    /// @param arrivals null if the sending node runs an earlier Carrel version that does not record arrivals.
    ///     COMPAT(cd1a2a9)
    public record MachineFactsResponse(
            List<UsagePeriod> seen,
            List<FinishedRun> runs,
            @Nullable List<PoolArrival> arrivals) {
        public static MachineFactsResponse of(MachineUsageRecords facts) {
            return new MachineFactsResponse(facts.seen(), facts.runs(), facts.arrivals());
        }

        public MachineUsageRecords facts() {
            return new MachineUsageRecords(
                    seen, runs, Optional.ofNullable(arrivals).orElse(List.of()));
        }
    }
}
