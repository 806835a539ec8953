package org.carrel.domain.replication;

/// A value that several nodes may set. A node's change replaces every value that the node has already seen. If two
/// changes are concurrent, all nodes choose the same winner.
///
/// Use [Right] for permissions. With this class, a concurrent change could undo a revocation.
/// @param revision a logical counter, which is one higher than the revision of the replaced value
/// @param writer breaks ties. Two different values must never have the same revision and the same writer
public record Latest<T>(long revision, String writer, T value) {
    /// A value that any change replaces. All nodes must pass the same value for the same field.
    public static <T> Latest<T> initial(T value) {
        return new Latest<>(0, "", value);
    }

    public Latest<T> set(T next, String by) {
        return next.equals(value) ? this : new Latest<>(revision + 1, by, next);
    }

    /// Like [#set], but the change also overrides every revision up to `unseenRevision`, including revisions that
    /// this node has not received.
    public Latest<T> setAbove(long unseenRevision, T next, String by) {
        return next.equals(value) ? this : new Latest<>(Math.max(revision, unseenRevision) + 1, by, next);
    }

    public Latest<T> merged(Latest<T> other) {
        if (revision != other.revision) return revision > other.revision ? this : other;
        return writer.compareTo(other.writer) >= 0 ? this : other;
    }
}
