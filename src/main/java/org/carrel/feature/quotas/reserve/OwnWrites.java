package org.carrel.feature.quotas.reserve;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.file.FreeSpace;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.feature.homes.api.HomeAdditions;

/// Limits what Carrel itself writes to users' files on one disk, such as uploads and handouts. Also counts
/// these writes, so that no session is blamed for them (docs/adr/0140).
final class OwnWrites implements DiskWrites, HomeAdditions {
    /// One user may take this fraction of the reserve, so that the others can still save.
    private static final int MAX_SHARE_DIVISOR = 4;

    /// The size of a write that could explain any growth.
    private static final long UNKNOWN_BYTES = 1L << 50;

    /// What a user has taken of the reserve.
    /// @param freeBefore how much of the reserve was free when the user began
    private record Share(long freeBefore, long bytes) {
        /// Space that is free again was not kept: the upload has failed, or files were deleted or replaced.
        Share limitedBy(FreeSpace current) {
            long before = Math.max(freeBefore, current.freeBytes());
            return new Share(before, Math.min(before - current.freeBytes(), bytes));
        }
    }

    private final class CountedWrite implements Write {
        private final Owner user;
        private final boolean isRefusable;
        private boolean hasEnded;

        CountedWrite(Owner user, boolean isRefusable) {
            this.user = user;
            this.isRefusable = isRefusable;
        }

        @Override
        public boolean admit(long bytes) {
            if (!take(user, isRefusable, bytes)) return false;
            count(this, bytes);
            return true;
        }

        @Override
        public void end() {
            finish(this);
        }
    }

    private final boolean isEnforced;
    private final Map<CountedWrite, Long> runningBytes = new HashMap<>();
    private final Map<Owner, Long> endedBytes = new HashMap<>();
    /// The shares since the disk last had its reserve.
    private final Map<Owner, Share> shares = new HashMap<>();
    private Set<Owner> blamed = Set.of();
    /// The latest reading, less what has been admitted since. A survey can delay the next reading.
    private FreeSpace space = new FreeSpace(0, 0);

    /// @param isEnforced false if nothing is refused
    OwnWrites(boolean isEnforced) {
        this.isEnforced = isEnforced;
    }

    synchronized void update(FreeSpace current) {
        space = current;
        if (!current.isLow()) shares.clear();
        // The reading may not include the latest content of a running write.
        Set<Owner> writing = runningBytes.keySet().stream().map(it -> it.user).collect(Collectors.toSet());
        shares.replaceAll((user, share) -> writing.contains(user) ? share : share.limitedBy(current));
    }

    /// Sets the users who get nothing of the reserve.
    synchronized void setBlamed(Set<Owner> users) {
        blamed = Set.copyOf(users);
    }

    /// Collected work and the storage of a course serve a whole class, so they are never refused.
    @Override
    public Write startWrite(Owner user, boolean isUrgent) {
        return new CountedWrite(user, isEnforced && !isUrgent && user instanceof UserId);
    }

    /// Recovered files may be the only copy of a user's work, so they are never refused either.
    @Override
    public Optional<String> add(Owner user, Addition addition) throws IOException, InterruptedException {
        CountedWrite write = new CountedWrite(user, false);
        count(write, UNKNOWN_BYTES);
        try {
            return addition.run();
        } finally {
            write.end();
        }
    }

    private synchronized boolean take(Owner user, boolean isRefusable, long bytes) {
        if (isRefusable && space.reserveBytes() > 0 && bytes > space.spareBytes()) {
            Share share = shares.getOrDefault(user, new Share(Math.min(space.freeBytes(), space.reserveBytes()), 0));
            long taken = share.bytes() + bytes - space.spareBytes();
            if (blamed.contains(user) || taken > space.reserveBytes() / MAX_SHARE_DIVISOR) return false;
            shares.put(user, new Share(share.freeBefore(), taken));
        }
        space = new FreeSpace(space.freeBytes() - bytes, space.reserveBytes());
        return true;
    }

    /// Content can still arrive after a worker has failed.
    private synchronized void count(CountedWrite write, long bytes) {
        if (!write.hasEnded) runningBytes.merge(write, bytes, OwnWrites::sum);
    }

    private synchronized void finish(CountedWrite write) {
        write.hasEnded = true;
        Long bytes = runningBytes.remove(write);
        if (bytes != null) endedBytes.merge(write.user, bytes, OwnWrites::sum);
    }

    /// Returns the bytes of each user's writes that have ended since the last call.
    synchronized Map<Owner, Long> takeEnded() {
        Map<Owner, Long> ended = Map.copyOf(endedBytes);
        endedBytes.clear();
        return ended;
    }

    /// Adds the writes that are running, or have ended since `takeEnded`, to the result of that call. A write
    /// counts as a whole, because a file appears in its directory only when it is complete.
    synchronized Map<Owner, Long> withRecent(Map<Owner, Long> ended) {
        Map<Owner, Long> all = new HashMap<>(ended);
        endedBytes.forEach((user, bytes) -> all.merge(user, bytes, OwnWrites::sum));
        runningBytes.forEach((write, bytes) -> all.merge(write.user, bytes, OwnWrites::sum));
        return all;
    }

    /// Lets the bytes of a running write excuse growth only once. Otherwise, a large upload would hide its user's
    /// session in every survey.
    /// @param growth each user's growth in a survey
    /// @param ended the result of `takeEnded` for that survey
    synchronized void spend(Map<Owner, Long> growth, Map<Owner, Long> ended) {
        Map<Owner, Long> left = new HashMap<>(growth);
        left.replaceAll((user, bytes) -> bytes - ended.getOrDefault(user, 0L));
        runningBytes.replaceAll((write, bytes) -> {
            long spent = Math.clamp(left.getOrDefault(write.user, 0L), 0, bytes);
            left.merge(write.user, -spent, Long::sum);
            return bytes - spent;
        });
    }

    private static long sum(long one, long other) {
        return Math.min(UNKNOWN_BYTES, one + other);
    }
}
