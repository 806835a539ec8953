package org.carrel.feature.publishing.outputs;

import java.util.List;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.replication.Right;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.service.PerAppRecords;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Records who wants an email after each run of a report. Unsubscribing wins over a concurrent subscription.
/// @param records keyed by `GUID/ACCOUNT`
public record Subscriptions(PerAppRecords<Right> records, Accounts accounts) {
    private static final int MAX_RECORDS = 100_000;
    private static final int MAX_SUBSCRIBERS = 1000;
    public static final RecordType<Right> TYPE =
            RecordType.of("report-subscriptions", Right.class, Right::merged, MAX_RECORDS);

    boolean has(String guid, UserId user) {
        return records.get(key(guid, user)).filter(Right::inForce).isPresent();
    }

    List<UserId> of(String guid) {
        String prefix = guid + "/";
        return records.map().all().keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .flatMap(key -> accounts.nameOf(new AccountId(key.substring(prefix.length()))).stream())
                .distinct()
                .filter(user -> has(guid, user))
                .toList();
    }

    public void add(String guid, UserId user) throws PublishRefusal {
        if (has(guid, user)) return;
        if (of(guid).size() >= MAX_SUBSCRIBERS)
            throw PublishRefusal.conflict(
                    Message.of("report.full", "a report can have at most {count} subscribers", MAX_SUBSCRIBERS));
        records.update(key(guid, user), known -> known.orElse(Right.NEVER_GIVEN).grant());
    }

    public void remove(String guid, UserId user) throws PublishRefusal {
        if (has(guid, user))
            records.enforce(
                    key(guid, user), known -> known.orElse(Right.NEVER_GIVEN).revoke(records.writer()));
    }

    private String key(String guid, UserId user) {
        return guid + "/" + accounts.idOf(user).value();
    }
}
