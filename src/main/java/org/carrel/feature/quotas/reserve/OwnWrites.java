package org.carrel.feature.quotas.reserve;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.carrel.base.file.FreeSpace;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.DiskWrites;

/// Limits what Carrel itself writes to users' files on one disk, such as uploads and handouts (docs/adr/0140).
final class OwnWrites implements DiskWrites {
    /// One user may take this fraction of the reserve, so that the others can still save.
    private static final int MAX_SHARE_DIVISOR = 4;

    private final boolean isEnforced;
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
        boolean isRefusable = isEnforced && !isUrgent && user instanceof UserId;
        return bytes -> take(user, isRefusable, bytes);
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
}
