package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Right;

/// The changes that administrators have made to a running pool, as a record in the replicated store. In every method,
/// `by` is the writer ID of the local store.
/// @param size the `min-free` and `max` values. They are merged together, because they must be consistent with each
///     other
/// @param serving in force unless the pool is draining. If one node drains the pool while another undrains it, the pool
///     stays drained
public record PoolOverride(Latest<Optional<Size>> size, Right serving, ChangeCounts changes) implements Edited {
    public static final PoolOverride NONE =
            new PoolOverride(Latest.initial(Optional.empty()), Right.GIVEN, ChangeCounts.NONE);
    /// All administrator changes to a pool are counted under this one key in `ChangeCounts`.
    public static final String CHOICE = "choice";

    /// A pool size that an administrator set at run time.
    /// @param insteadOf the `min-free/max` values in the settings file at that time, such as `1/5`. If those values
    ///     change, the settings file applies again
    public record Size(int minFree, int max, String insteadOf) {
        public static Size of(PoolRules settings) {
            return new Size(settings.minFree(), settings.max(), settings.minFree() + "/" + settings.max());
        }
    }

    public boolean draining() {
        return !serving.inForce();
    }

    /// Returns the pool's effective size, which is normally the administrator's override. The size in the settings
    /// applies instead if it was edited after the override, or if the override conflicts with other settings.
    public Size sizeFor(PoolRules settings) {
        Size ofSettings = Size.of(settings);
        return size.value()
                .filter(chosen -> chosen.insteadOf().equals(ofSettings.insteadOf()) && fits(chosen, settings))
                .orElse(ofSettings);
    }

    private static boolean fits(Size size, PoolRules settings) {
        try {
            rules(settings, size, false);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    public PoolRules applyTo(PoolRules settings) {
        return rules(settings, sizeFor(settings), draining());
    }

    /// Builds the effective rules. A draining pool keeps no warm machines.
    private static PoolRules rules(PoolRules settings, Size size, boolean draining) {
        return draining ? settings.drained().resized(0, size.max()) : settings.resized(size.minFree(), size.max());
    }

    /// @throws IllegalArgumentException if the numbers conflict with each other or with the settings
    public PoolOverride resized(
            PoolRules settings, Optional<Integer> minFree, Optional<Integer> max, Instant time, String by) {
        Size now = sizeFor(settings);
        Size next = new Size(minFree.orElse(now.minFree()), max.orElse(now.max()), now.insteadOf());
        rules(settings, next, false);
        return new PoolOverride(
                changes.revisionOf(CHOICE).setAt(time, size, Optional.of(next), by),
                serving,
                changes.increment(CHOICE, by));
    }

    public PoolOverride drained(boolean draining, String by) {
        Right next = draining ? serving.revoke(by) : changes.revisionOf(CHOICE).grant(serving, by);
        return new PoolOverride(size, next, changes.increment(CHOICE, by));
    }

    public PoolOverride merged(PoolOverride other) {
        return new PoolOverride(size.merged(other.size), serving.merged(other.serving), changes.merged(other.changes));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of("size", size);
    }

    @Override
    public Map<String, Right> editedRights() {
        return Map.of("serving", serving);
    }
}
