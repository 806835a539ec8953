package org.carrel.feature.homes.model;

import org.carrel.domain.home.StoredCopy;

/// Decides what a node does with a home or a replica on its disk, given who owns the copy and where the user's home is.
///
/// @param isInUse whether a session on this node is using the user's files
/// @param wasHome whether the directory is known to have been the user's home, even if it has no lineage yet
public record StoredCopyDecision(
        StoredCopy copy, Ownership ownership, Location location, boolean isInUse, boolean wasHome) {
    /// How the label's account relates to the user whose name is in the directory's path.
    public enum Ownership {
        CURRENT,
        /// The label has no account, or it has an account that the user owns besides the current one.
        TO_BE_UPDATED,
        /// The account was removed, or it has another name now.
        GONE,
        /// This node has not received the account yet.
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
        /// Write the user's current account into the label.
        SET_ACCOUNT,
        START_LINEAGE,
        /// Make the copy inaccessible until a user owns the account again.
        HOLD_FOR_ACCOUNT,
        /// Make the copy inaccessible until its files have been returned to the user's current home.
        HOLD_FOR_RETURN,
        /// Record that the user's home is on this node.
        CLAIM
    }

    public Action action() {
        return switch (ownership) {
            case GONE -> Action.HOLD_FOR_ACCOUNT;
            case UNKNOWN -> Action.KEEP;
            case TO_BE_UPDATED -> Action.SET_ACCOUNT;
            case CURRENT -> copy.kind() == StoredCopy.Kind.HOME && copy.exists() ? actionForHome() : Action.KEEP;
        };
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
