package org.carrel.domain.replication;

/// A value that several nodes may set. A change wins over every change that its writer had seen. Of two concurrent
/// changes, all nodes choose the same one.
///
/// Do not use this class for a right, because a concurrent change could undo its removal. Use [Right].
/// @param revision a logical counter: one more than the revision that the writer replaced
/// @param writer   breaks ties; two different values must never have the same revision and the same writer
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
