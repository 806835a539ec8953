package org.carrel.feature.quotas.disk;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.WriteLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies disk quotas to the files that Carrel itself writes, such as uploads.
public final class UploadLimits implements WriteLimits {
    private static final Logger log = LoggerFactory.getLogger(UploadLimits.class);

    /// A series of uploads shares one measurement for this long, and adds up its own bytes in the meantime.
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    /// The delay between a change and the measurement that updates the user's warning.
    private static final Duration REFRESH_DELAY = Duration.ofSeconds(3);

    private final DiskUseService use;
    private final Accounts accounts;
    private final HomeMeter meter;
    private final InstantSource time;
    private final ToLongFunction<UserId> workspaceAllowance;
    private final Map<AccountId, DiskUseRecord.Size> estimates = new ConcurrentHashMap<>();

    /// The homes that have a refresh pending, each with its number of changes.
    private final Map<Owner, Long> changes = new ConcurrentHashMap<>();

    public UploadLimits(
            DiskUseService use,
            Accounts accounts,
            HomeMeter meter,
            InstantSource time,
            ToLongFunction<UserId> workspaceAllowance) {
        this.use = use;
        this.accounts = accounts;
        this.meter = meter;
        this.time = time;
        this.workspaceAllowance = workspaceAllowance;
    }

    @Override
    public OptionalLong limitBytes(AccountId account) {
        return use.ownerOf(account).flatMap(use::limitOf).map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    @Override
    public long remainingBytes(AccountId account) throws IOException, InterruptedException {
        Optional<Owner> user = use.ownerOf(account);
        Optional<Long> limit = user.flatMap(use::limitOf);
        if (limit.isEmpty()) return Long.MAX_VALUE;
        Instant oldest = time.instant().minus(MAX_AGE);
        estimates.values().removeIf(size -> size.at().isBefore(oldest));
        DiskUseRecord.Size estimate = estimates.get(account);
        // Near the quota, an estimate could wrongly refuse or allow the upload.
        if (estimate == null
                || DiskLevel.of(estimate.bytes(), limit) != DiskLevel.OK
                || use.levelOf(user.get()) != DiskLevel.OK) {
            estimate = new DiskUseRecord.Size(meter.measure(user.get()).bytes(), time.instant());
            estimates.put(account, estimate);
        }
        return Math.max(0, limit.get() - estimate.bytes());
    }

    @Override
    public long workspaceAllowanceBytes(AccountId account) {
        return accounts.ownerOf(account)
                .filter(user -> use.limitOf(user).isPresent())
                .map(workspaceAllowance::applyAsLong)
                .orElse(0L);
    }

    @Override
    public void changed(AccountId account, long addedBytes) {
        if (addedBytes == 0) estimates.remove(account);
        else
            estimates.computeIfPresent(
                    account, (_, size) -> new DiskUseRecord.Size(size.bytes() + addedBytes, size.at()));
        Optional<Owner> user =
                use.ownerOf(account).filter(name -> use.limitOf(name).isPresent());
        if (user.isPresent() && changes.merge(user.get(), 1L, Long::sum) == 1)
            Loop.of("refresh-disk-use", REFRESH_DELAY, () -> refresh(user.get()))
                    .startAfter(Trigger.pause(REFRESH_DELAY));
    }

    private Trigger refresh(Owner user) throws InterruptedException {
        long seen = changes.getOrDefault(user, 0L);
        try {
            meter.measure(user);
        } catch (IOException | RuntimeException failed) {
            log.warn("could not measure a home directory user={} cause={}", user, failed.toString());
        }
        return changes.remove(user, seen) ? Trigger.END : Trigger.pause(REFRESH_DELAY);
    }

    @Override
    public void measured(AccountId account, AccountFiles.Usage usage) {
        use.measured(account, usage.bytes());
    }
}
