package org.carrel.feature.homes.model;

import org.carrel.domain.home.StoredCopy;

/// Decides what a node does with a home directory or replica on its disk. The decision depends on who owns the files
/// and on which node is the user's home node.
/// @param isInUse whether a session on this node is using the user's files
/// @param wasHome whether the directory is known to have been the user's home, even if its label records no history yet
public record StoredCopyDecision(
        StoredCopy copy, Ownership ownership, Location location, boolean isInUse, boolean wasHome) {
    /// The result of comparing a directory's two owners: the account in its label and the user name in its path.
    public enum Ownership {
        CURRENT,
        /// The directory belongs to the user, but its label needs the current account ID. The label has either
        /// no ID or another ID of the same user.
        TO_BE_UPDATED,
        /// The account in the directory's label was removed or renamed.
        GONE,
        /// This node does not know the account in the directory's label yet.
        UNKNOWN
    }

    /// Where the user's home is, according to the cluster.
    public enum Location {
        HERE,
        ELSEWHERE,
        NOWHERE,
        /// The home is on a file system that all nodes share.
        SHARED
    }

    public enum Action {
        KEEP,
        /// Write the user's current account ID into the directory's label.
        SET_ACCOUNT,
        START_LINEAGE,
        /// Make the directory inaccessible until its account belongs to a user again.
        HOLD_FOR_ACCOUNT,
        /// Make the copy inaccessible until its files have been returned to the user's current home.
        HOLD_FOR_RETURN,
        /// Record that the user's home is on this node.
        CLAIM
    }

    public Action action() {
        return switch (ownership) {
            // Without a lineage, a former home would look like a directory that holds no work.
            case GONE -> isHomeWithoutLineage() ? Action.START_LINEAGE : Action.HOLD_FOR_ACCOUNT;
            case UNKNOWN -> Action.KEEP;
            case TO_BE_UPDATED -> Action.SET_ACCOUNT;
            case CURRENT -> copy.kind() == StoredCopy.Kind.HOME && copy.exists() ? actionForHome() : Action.KEEP;
        };
    }

    private boolean isHomeWithoutLineage() {
        return wasHome
                && copy.kind() == StoredCopy.Kind.HOME
                && copy.label().lineage().isEmpty();
    }

    private Action actionForHome() {
        if (copy.label().lineage().isEmpty())
            return location == Location.HERE || wasHome ? Action.START_LINEAGE : Action.KEEP;
        return switch (location) {
            case HERE, SHARED -> Action.KEEP;
            case ELSEWHERE -> isInUse ? Action.KEEP : Action.HOLD_FOR_RETURN;
            case NOWHERE -> Action.CLAIM;
        };
    }
}
