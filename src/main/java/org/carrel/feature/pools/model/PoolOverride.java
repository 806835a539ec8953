package org.carrel.feature.pools.model;

import java.util.Optional;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Right;

/// The changes that administrators have made to a running pool, as a record in the replicated store. In every method,
/// `by` is the writer ID of the local store.
/// @param size the size limits, which are merged as one value because they must be consistent with each other
/// @param serving whether the pool serves users. Draining revokes this right, and therefore overrides a concurrent
///     resumption
public record PoolOverride(Latest<Optional<Size>> size, Right serving, ChangeCounts changes) {
    public static final PoolOverride NONE =
            new PoolOverride(Latest.initial(Optional.empty()), Right.GIVEN, ChangeCounts.NONE);
    /// The only key under which `changes` counts changes to a pool.
    public static final String CHOICE = "choice";

    /// @param insteadOf the configured `min-free/max` values when the override was made. If the settings change
    ///     these values, the override no longer applies
    public record Size(int minFree, int max, String insteadOf) {
        public static Size of(PoolRules settings) {
            return new Size(settings.minFree(), settings.max(), settings.minFree() + "/" + settings.max());
        }
    }

    public boolean draining() {
        return !serving.inForce();
    }

    /// Returns the overridden size. Returns the configured size instead if the settings have changed since or
    /// conflict with the override.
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
    public PoolOverride resized(PoolRules settings, Optional<Integer> minFree, Optional<Integer> max, String by) {
        Size now = sizeFor(settings);
        Size next = new Size(minFree.orElse(now.minFree()), max.orElse(now.max()), now.insteadOf());
        rules(settings, next, false);
        return new PoolOverride(
                changes.revisionOf(CHOICE).set(size, Optional.of(next), by), serving, changes.increment(CHOICE, by));
    }

    public PoolOverride drained(boolean draining, String by) {
        Right next = draining ? serving.revoke(by) : changes.revisionOf(CHOICE).grant(serving);
        return new PoolOverride(size, next, changes.increment(CHOICE, by));
    }

    public PoolOverride merged(PoolOverride other) {
        return new PoolOverride(size.merged(other.size), serving.merged(other.serving), changes.merged(other.changes));
    }
}
