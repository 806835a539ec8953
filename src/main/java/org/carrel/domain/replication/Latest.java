package org.carrel.domain.replication;

import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A value that several nodes may set. A node's change replaces every value that the node has already seen. If two
/// changes are concurrent, all nodes choose the one with the higher revision, as every released version does. The
/// methods differ in how they rank their change (ADR 59).
///
/// Use [Right] for permissions, because it needs no clock.
/// @param revision higher than the revision of the replaced value
/// @param writer breaks ties. Two different values must never have the same revision and the same writer
/// @param replaced the earlier changes that the writer had seen
public record Latest<T>(
        long revision, String writer, T value, @Nullable Ancestry replaced) {
    /// A revision's upper half is the second of the last revocation, and its lower half grows with the time
    /// of the last change. Before the first revocation, the whole revision is that time in milliseconds.
    private static final long UPPER_HALF = 1L << 32;
    /// No time in milliseconds reaches this upper half.
    private static final long MIN_REVOCATION = 512;

    private static final long FIRST_SECOND =
            Instant.parse("2020-01-01T00:00:00Z").getEpochSecond();
    /// A clock that is decades ahead must leave room for later changes.
    private static final long MAX_SECONDS = 2_000_000_000;

    public Latest {
        // COMPAT(0.10.0): Version 0.10.0 drops the ancestry, also from the values that it passes on.
        replaced = Objects.requireNonNullElse(replaced, Ancestry.UNKNOWN);
    }

    public Latest(long revision, String writer, T value) {
        this(revision, writer, value, Ancestry.UNKNOWN);
    }

    /// A value that any change replaces. All nodes must pass the same value for the same field.
    public static <T> Latest<T> initial(T value) {
        return new Latest<>(0, "", value);
    }

    /// Returns the first value of a field that has no initial value.
    public static <T> Latest<T> firstAt(Instant now, T value, String by) {
        Latest<T> none = initial(value);
        return none.replacedAbove(none.rankAt(now), value, by);
    }

    /// Of two concurrent values, the one with more changes wins. Use [#setAt] for a value that people choose.
    public Latest<T> set(T next, String by) {
        return setAbove(revision, next, by);
    }

    /// Like [#set], but the change also wins over concurrent changes that were made earlier.
    public Latest<T> setAt(Instant now, T next, String by) {
        return setAbove(rankAt(now), next, by);
    }

    /// Like [#set], but the change wins over all concurrent changes, unless they follow a later revocation.
    public Latest<T> revokeAt(Instant now, T next, String by) {
        long revocation = Math.max(revision / UPPER_HALF + 1, Math.max(MIN_REVOCATION, seconds(now)));
        return setAbove(revocation * UPPER_HALF, next, by);
    }

    /// Like [#set], but the change also overrides every revision up to `unseenRevision`, including revisions that
    /// this node has not received.
    public Latest<T> setAbove(long unseenRevision, T next, String by) {
        return next.equals(value) ? this : replacedAbove(unseenRevision, next, by);
    }

    /// Replaces the value, and wins over this change but over no later one. All nodes must pass the same value.
    public Latest<T> amended(T next) {
        return new Latest<>(revision, writer + "+", next, ancestry().plus(writer, revision));
    }

    /// Returns the revision that a change must exceed to win over the concurrent changes before this time. Each
    /// change adds at least one, so the rank must grow faster than a script can make changes.
    public long rankAt(Instant now) {
        long millis = seconds(now) * 1000 + now.get(ChronoField.MILLI_OF_SECOND);
        long revocation = revision / UPPER_HALF;
        if (revocation < MIN_REVOCATION) return millis;
        // The lower half has room for hundredths of a second during the first 231 days.
        long hundredths = Math.clamp((millis - revocation * 1000) / 10, 0, MAX_SECONDS);
        return revocation * UPPER_HALF + seconds(now) + hundredths;
    }

    /// Returns this change and the changes that its writer had seen.
    Ancestry changes() {
        return ancestry().plus(writer, revision);
    }

    private Ancestry ancestry() {
        return Objects.requireNonNull(replaced);
    }

    private static long seconds(Instant time) {
        return Math.clamp(time.getEpochSecond() - FIRST_SECOND, 0, MAX_SECONDS);
    }

    private Latest<T> replacedAbove(long unseenRevision, T next, String by) {
        return new Latest<>(
                Math.max(revision, unseenRevision) + 1, by, next, ancestry().plus(writer, revision));
    }

    public Latest<T> merged(Latest<T> other) {
        if (revision != other.revision) return revision > other.revision ? this : other;
        if (writer.equals(other.writer))
            return new Latest<>(revision, writer, value, ancestry().merged(other.ancestry()));
        return writer.compareTo(other.writer) > 0 ? this : other;
    }

    /// Returns whether this value is known to have won over a different value that its writer had never seen.
    public boolean discards(Latest<?> loser) {
        if (value.equals(loser.value) || writer.equals(loser.writer) || wasImported() || loser.wasImported())
            return false;
        return revision == loser.revision
                || revision > loser.revision && ancestry().lacks(loser.writer, loser.revision);
    }

    public boolean fromEarlierVersion() {
        return wasImported() || ancestry().equals(Ancestry.UNKNOWN);
    }

    /// COMPAT(c597d6f5): Each node imports an earlier version's change separately, possibly with another revision.
    boolean wasImported() {
        return writer.startsWith(LegacyRevision.WRITER);
    }
}
