package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.quota.GrantRecord;
import org.carrel.session.QuotaGrants;

/// Keeps temporary quota increases (grants) in the replicated store. Only gateways enforce quotas, so only gateways
/// receive these records.
public record GrantStore(ReplicatedMap<GrantRecord> records, Accounts accounts) implements QuotaGrants {
    private static final int MAX_RECORDS = 10_000;
    /// How long a record is kept after its grant has expired, in case another node's clock is behind.
    private static final Duration RETENTION = Duration.ofDays(7);

    public static final RecordType<GrantRecord> TYPE = RecordType.of(
                    "quota-grants", GrantRecord.class, GrantRecord::merged, MAX_RECORDS)
            .keptUntil(record -> record.grant().until().plus(RETENTION))
            .validIf((id, record) -> record.grant().id().equals(id));

    @Override
    public List<Grant> all() {
        return records.all().values().stream()
                .filter(record -> !record.revoked())
                .flatMap(record -> accounts.nameOf(record.account()).map(record.grant()::forUser).stream())
                .sorted(Comparator.comparing(Grant::until).thenComparing(Grant::id))
                .toList();
    }

    @Override
    public void add(Grant grant) throws IOException, InterruptedException {
        try {
            records.update(grant.id(), _ -> recordOf(grant));
        } catch (WriteRefused refused) {
            throw new IllegalStateException(refused.getMessage(), refused);
        }
        records.awaitReplication();
    }

    @Override
    public void revoke(Grant grant) throws IOException, InterruptedException {
        records.enforce(
                grant.id(), known -> known.orElseGet(() -> recordOf(grant)).revoke());
        records.awaitReplication();
    }

    private GrantRecord recordOf(Grant grant) {
        return new GrantRecord(grant, accounts.idOf(grant.user()), false);
    }
}
