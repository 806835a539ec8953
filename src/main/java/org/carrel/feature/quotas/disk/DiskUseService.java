package org.carrel.feature.quotas.disk;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cli.Formatting;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows each user's disk quota, and shares the measured sizes of home directories with all nodes.
public final class DiskUseService {
    private static final Logger log = LoggerFactory.getLogger(DiskUseService.class);

    /// A size that has changed by less than 1% is stored again only after this time, because every write goes to all
    /// nodes.
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(10);
    /// An older measurement raises no alert, because the folder or course may no longer exist.
    private static final Duration ALERT_TIME = Duration.ofDays(3);

    private static final AlertType GROUP_FULL = AlertType.warning(
                    "disk.group-full",
                    "{name} uses {used} of its disk quota of {limit}",
                    "raise the quota in `homes.group-disk-by-name`, ask a folder's members to delete files, or free"
                            + " a course's space with `carrel course-files`")
            .per("name")
            .clusterWide();

    private final ReplicatedMap<DiskUseRecord> records;
    private final Supplier<DiskLimits> limits;
    private final Accounts accounts;
    private final UserDirectory users;
    private final InstantSource time;

    public DiskUseService(
            ReplicatedStore store,
            Supplier<DiskLimits> limits,
            Accounts accounts,
            UserDirectory users,
            InstantSource time)
            throws IOException {
        this.records = store.map(DiskUseRecord.TYPE);
        this.limits = limits;
        this.accounts = accounts;
        this.users = users;
        this.time = time;
    }

    Optional<Long> limitOf(Owner owner) {
        return owner instanceof UserId user
                ? limits.get().of(user, users.groupsOf(user))
                : limits.get().shared().of(owner);
    }

    Optional<Owner> ownerOf(AccountId account) {
        return account.storageOwner().or(() -> accounts.ownerOf(account));
    }

    /// Reports the group folders and courses that are nearly full. They have no user who would see a warning.
    public List<Alert> groupAlerts() {
        if (!limits.get().shared().hasAny()) return List.of();
        Instant oldest = time.instant().minus(ALERT_TIME);
        return records.all().entrySet().stream()
                .filter(it -> it.getValue().size().value().at().isAfter(oldest))
                .flatMap(it -> new AccountId(it.getKey()).storageOwner().stream())
                .filter(owner -> levelOf(owner) != DiskLevel.OK)
                .sorted()
                .limit(AlertSource.MAX_ALERTS)
                .map(owner -> GROUP_FULL.with(
                        "name",
                        GroupDiskLimits.nameOf(owner).orElseThrow(),
                        "used",
                        Formatting.bytes(
                                sizeOf(owner).map(DiskUseRecord.Size::bytes).orElse(0L)),
                        "limit",
                        Formatting.bytes(limitOf(owner).orElse(0L))))
                .toList();
    }

    Principal principalOf(UserId user) {
        return new Principal(user, users.groupsOf(user), Set.of(Scope.USE));
    }

    Optional<DiskUseRecord.Size> sizeOf(Owner user) {
        return records.get(accounts.ofHome(user).orElseThrow().value())
                .map(record -> record.size().value());
    }

    DiskLevel levelOf(Owner user) {
        return sizeOf(user)
                .map(size -> DiskLevel.of(size.bytes(), limitOf(user)))
                .orElse(DiskLevel.OK);
    }

    DiskUseInfo infoOf(UserId user) {
        Optional<DiskUseRecord.Size> size = sizeOf(user);
        return new DiskUseInfo(
                user.value(),
                users.groupsOf(user).stream().sorted().toList(),
                size.map(DiskUseRecord.Size::bytes).orElse(null),
                limitOf(user).orElse(null),
                levelOf(user).word(),
                size.map(DiskUseRecord.Size::at).orElse(null));
    }

    /// Stores a measurement, even if the disk is full.
    public void measured(AccountId account, long bytes) {
        DiskUseRecord.Size size = new DiskUseRecord.Size(bytes, time.instant().truncatedTo(ChronoUnit.SECONDS));
        Optional<Long> limit = ownerOf(account).flatMap(this::limitOf);
        try {
            records.enforce(account.value(), known -> {
                if (known.isEmpty()) return new DiskUseRecord(new Latest<>(1, records.writer(), size));
                Latest<DiskUseRecord.Size> last = known.get().size();
                return differs(last.value(), size, limit)
                        ? new DiskUseRecord(last.set(size, records.writer()))
                        : known.get();
            });
        } catch (WriteRefused storeFull) {
            log.warn(
                    "could not store the size of a home directory account={} cause={}",
                    account,
                    storeFull.getMessage());
        }
    }

    private static boolean differs(DiskUseRecord.Size before, DiskUseRecord.Size now, Optional<Long> limit) {
        return Math.abs(now.bytes() - before.bytes()) > before.bytes() / 100
                || DiskLevel.of(before.bytes(), limit) != DiskLevel.of(now.bytes(), limit)
                || now.at().isAfter(before.at().plus(REFRESH_INTERVAL));
    }
}
