package org.carrel.feature.quotas.reserve;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.user.Owner;

/// The free space of a disk, and the sizes of its directories at the same time.
/// @param sizes omits the directories that could not be measured
/// @param writtenBytes how much the processes of each uid have written so far
record DiskSurvey(long freeBytes, Map<Place, Long> sizes, Map<Integer, Long> writtenBytes) {
    private static final long MIN_CHANGE_BYTES = 16L << 20;

    /// Growth beyond this multiple of the loss was offset by deletions, and may have ended long ago.
    private static final int MAX_GROWTH_FACTOR = 4;

    /// A larger group is probably a class that does what it was asked to do.
    private static final int MAX_JOINT_CAUSES = 8;

    /// @param place the owner's directory that grew by the largest amount
    /// @param bytes the growth of that directory
    /// @param isAlone whether the owner explains more than half of the loss without the other causes
    record Cause(Place place, long bytes, boolean isAlone) {}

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

    /// Finds the owners whose growth explains most of the space that was lost since an earlier survey.
    /// @param ownBytes how much Carrel itself may have written for each owner in the meantime
    List<Cause> causesOfLossSince(DiskSurvey earlier, Map<Owner, Long> ownBytes) {
        long lostBytes = earlier.freeBytes() - freeBytes;
        if (lostBytes < MIN_CHANGE_BYTES / 2) return List.of();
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
        Map<Owner, Long> owners = fastest(byOwner, lostBytes);
        Map<Owner, Cause> causes = new HashMap<>();
        byPlace.forEach((place, growth) -> {
            Long total = owners.get(place.owner());
            if (total != null)
                causes.merge(place.owner(), new Cause(place, growth, total > lostBytes / 2), DiskSurvey::larger);
        });
        return List.copyOf(causes.values());
    }

    /// Returns a few owners who grow at a similar speed and explain three quarters of the loss. Without such a
    /// group, returns the owner who explains more than half.
    private static Map<Owner, Long> fastest(Map<Owner, Long> growth, long lostBytes) {
        long largest = growth.values().stream().max(Long::compare).orElse(0L);
        if (largest > lostBytes * MAX_GROWTH_FACTOR) return Map.of();
        Map<Owner, Long> group = new HashMap<>(growth);
        group.values().removeIf(bytes -> bytes < largest / 2);
        long together = group.values().stream().mapToLong(Long::longValue).sum();
        if (group.size() > MAX_JOINT_CAUSES || together <= lostBytes * 3 / 4)
            group.values().removeIf(bytes -> bytes < largest || bytes <= lostBytes / 2);
        return group;
    }

    private static Cause larger(Cause one, Cause other) {
        return one.bytes() >= other.bytes() ? one : other;
    }

    /// The counter of a uid drops when one of its sessions ends.
    private long writtenSince(DiskSurvey earlier, int uid) {
        long before = earlier.writtenBytes().getOrDefault(uid, 0L);
        return Math.max(0, writtenBytes.getOrDefault(uid, 0L) - before);
    }
}
