package org.carrel.feature.quotas.reserve;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    /// What each user has taken since the disk last had its reserve.
    private final Map<Owner, Long> takenBytes = new HashMap<>();
    private Set<Owner> blamed = Set.of();
    /// The latest reading, less what has been admitted since. A survey can delay the next reading.
    private FreeSpace space = new FreeSpace(0, 0);

    /// @param isEnforced false if nothing is refused
    OwnWrites(boolean isEnforced) {
        this.isEnforced = isEnforced;
    }

    synchronized void update(FreeSpace current) {
        space = current;
        if (!current.isLow()) takenBytes.clear();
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
            long taken = takenBytes.getOrDefault(user, 0L) + bytes - space.spareBytes();
            if (blamed.contains(user) || taken > space.reserveBytes() / MAX_SHARE_DIVISOR) return false;
            takenBytes.put(user, taken);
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

    private static long sum(long one, long other) {
        return Math.min(UNKNOWN_BYTES, one + other);
    }
}
