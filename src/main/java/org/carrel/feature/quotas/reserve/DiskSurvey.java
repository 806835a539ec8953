package org.carrel.feature.quotas.reserve;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.Owner;

/// The free space of a disk, and the sizes of its directories at the same time.
/// @param sizes omits the directories that could not be measured
/// @param writtenBytes how much the processes of each uid have written so far
record DiskSurvey(long freeBytes, Map<Place, Long> sizes, Map<Integer, Long> writtenBytes) {
    private static final long MIN_CHANGE_BYTES = 16L << 20;

    /// Growth beyond this multiple of the loss was offset by deletions, and may have ended long ago.
    private static final int MAX_GROWTH_FACTOR = 4;

    /// @param place the owner's directory that grew by the largest amount
    /// @param bytes the growth of that directory
    record Cause(Place place, long bytes) {}

    DiskSurvey {
        sizes = Map.copyOf(sizes);
        writtenBytes = Map.copyOf(writtenBytes);
    }

    /// Returns whether the free space has changed enough for a new survey. The steps shrink as the disk fills.
    boolean isOutdatedAt(long currentFreeBytes) {
        return Math.abs(freeBytes - currentFreeBytes) >= Math.max(MIN_CHANGE_BYTES, freeBytes / 8);
    }

    DiskSurvey with(Map<Place, Long> added) {
        Map<Place, Long> all = new HashMap<>(sizes);
        all.putAll(added);
        return new DiskSurvey(freeBytes, all, writtenBytes);
    }

    DiskSurvey without(Set<Place> places) {
        Map<Place, Long> rest = new HashMap<>(sizes);
        rest.keySet().removeAll(places);
        return new DiskSurvey(freeBytes, rest, writtenBytes);
    }

    Map<Owner, Long> growthInMyFilesSince(DiskSurvey earlier) {
        Map<Owner, Long> byOwner = new HashMap<>();
        sizes.forEach((place, bytes) -> {
            long growth = bytes - earlier.sizes().getOrDefault(place, bytes);
            if (growth > 0 && place.isInMyFiles()) byOwner.merge(place.owner(), growth, Long::sum);
        });
        return byOwner;
    }

    /// Finds the owner whose growth explains more than half of the space that was lost since an earlier survey.
    /// @param ownBytes how much Carrel itself may have written for each owner in the meantime
    Optional<Cause> causeOfLossSince(DiskSurvey earlier, Map<Owner, Long> ownBytes) {
        long lostBytes = earlier.freeBytes() - freeBytes;
        if (lostBytes < MIN_CHANGE_BYTES / 2) return Optional.empty();
        Map<Place, Long> byPlace = new HashMap<>();
        Map<Owner, Long> byOwner = new HashMap<>();
        sizes.forEach((place, bytes) -> {
            long growth = bytes - earlier.sizes().getOrDefault(place, bytes);
            if (growth > 0 && place.isInMyFiles())
                growth = Math.max(0, growth - ownBytes.getOrDefault(place.owner(), 0L));
            // The members of a group folder can write to the files of other members.
            if (place instanceof Place.InFolder folder) growth = Math.min(growth, writtenSince(earlier, folder.uid()));
            byPlace.put(place, growth);
            byOwner.merge(place.owner(), growth, Long::sum);
        });
        Optional<Owner> owner = byOwner.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(it -> it.getValue() > lostBytes / 2 && it.getValue() <= lostBytes * MAX_GROWTH_FACTOR)
                .map(Map.Entry::getKey);
        return byPlace.entrySet().stream()
                .filter(it -> owner.equals(Optional.of(it.getKey().owner())))
                .max(Map.Entry.comparingByValue())
                .map(it -> new Cause(it.getKey(), it.getValue()));
    }

    /// The counter of a uid drops when one of its sessions ends.
    private long writtenSince(DiskSurvey earlier, int uid) {
        long before = earlier.writtenBytes().getOrDefault(uid, 0L);
        return Math.max(0, writtenBytes.getOrDefault(uid, 0L) - before);
    }
}
