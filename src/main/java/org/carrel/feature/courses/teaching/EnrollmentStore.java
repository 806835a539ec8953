package org.carrel.feature.courses.teaching;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.SizeWarning;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// The enrollments of all courses. Agents read them too, because they decide who may open a course's apps.
public final class EnrollmentStore {
    /// The maximum number of members and invited users of one course.
    static final int MAX_MEMBERS = 1_000;
    /// The maximum number of records, including those of former members and deleted courses.
    private static final int MAX_RECORDS = 200_000;

    public static final RecordType<Enrollment> TYPE = RecordType.of(
                    "course-enrollments", Enrollment.class, Enrollment::merged, MAX_RECORDS)
            .readByAgentsAs(Enrollment::withoutDetails)
            .validIf((key, it) -> key.equals(it.key()));

    private final ReplicatedMap<Enrollment> records;
    private final Accounts accounts;
    private final AtomicLong changes = new AtomicLong();
    /// The records by course, and then by the account's original name. A user can thus be found without a scan.
    private final Map<String, Map<UserId, Map<AccountId, Enrollment>>> index = new ConcurrentHashMap<>();

    public EnrollmentStore(ReplicatedMap<Enrollment> records, Accounts accounts) {
        this.records = records;
        this.accounts = accounts;
        records.subscribe((_, it) -> {
            index.computeIfAbsent(it.course(), _ -> new ConcurrentHashMap<>())
                    .computeIfAbsent(it.account().originalName(), _ -> new ConcurrentHashMap<>())
                    .put(it.account(), it);
            changes.incrementAndGet();
        });
    }

    /// Returns a counter that increases whenever a result may have changed.
    long version() {
        return changes.get() + accounts.version();
    }

    /// Returns the course's members and invited users, sorted by their current names.
    Map<UserId, Enrollment> listed(String course) {
        Map<UserId, Enrollment> listed = new TreeMap<>();
        for (Map<AccountId, Enrollment> namesakes :
                index.getOrDefault(course, Map.of()).values())
            for (Enrollment it : namesakes.values())
                userOf(it).ifPresent(user -> listed.merge(user, it, EnrollmentStore::preferred));
        listed.values().removeIf(it -> !it.isListed());
        return listed;
    }

    /// Returns the user's record, or an empty record if the user was never invited.
    Enrollment of(String course, UserId user) {
        AccountId account = accounts.idOf(user);
        return index.getOrDefault(course, Map.of()).getOrDefault(account.originalName(), Map.of()).values().stream()
                .filter(it -> userOf(it).equals(Optional.of(user)))
                .reduce(EnrollmentStore::preferred)
                .orElseGet(() -> Enrollment.none(course, account));
    }

    /// A user has two records if one gateway invited the name before it had received the account. All nodes use the
    /// same one.
    private static Enrollment preferred(Enrollment one, Enrollment other) {
        return one.account().compareTo(other.account()) > 0 ? one : other;
    }

    /// A user who receives a removed account's files does not take its place in a course.
    private Optional<UserId> userOf(Enrollment it) {
        return accounts.isRemoved(it.account()) ? Optional.empty() : accounts.nameOf(it.account());
    }

    int freePlaces(String course) {
        return Math.min(
                MAX_MEMBERS - listed(course).size(), MAX_RECORDS - records.all().size());
    }

    /// Warns about each course that is nearly full.
    /// @param courses the IDs of the existing courses, because the records of a deleted course remain
    public List<Alert> sizeWarnings(List<String> courses) {
        return courses.stream()
                .filter(id ->
                        SizeWarning.isNear(index.getOrDefault(id, Map.of()).size(), MAX_MEMBERS))
                .flatMap(id ->
                        SizeWarning.ofCluster("course-members/" + id, listed(id).size(), MAX_MEMBERS).stream())
                .limit(AlertSource.MAX_ALERTS)
                .toList();
    }

    /// @param change receives the stored record and this node's writer ID
    Enrollment update(Enrollment enrollment, BiFunction<Enrollment, String, Enrollment> change) throws IOException {
        return records.update(enrollment.key(), known -> change.apply(known.orElse(enrollment), records.writer()));
    }

    /// Ends a membership or an invitation, even if the disk is full.
    void end(Enrollment enrollment) throws IOException {
        records.enforce(enrollment.key(), known -> known.orElse(enrollment).end(records.writer()));
    }

    void awaitReplication() {
        records.awaitReplication();
    }
}
