package org.carrel.feature.homes.model;

import java.util.Locale;

/// Why a home moves to another node.
public enum MoveReason {
    /// An administrator has named the destination.
    MANUAL,
    /// An administrator is emptying the home's node.
    EVACUATION,
    DRAINING,
    /// The home's node lacks a label that the app needs, or is too small for the app.
    UNSUITABLE,
    FULL,
    /// The home's node is much busier than the destination.
    BUSY;

    /// Returns the name in messages between nodes, in stored records and in the REST API.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// @throws IllegalArgumentException if the word is unknown
    public static MoveReason of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    /// Returns whether an administrator has asked for the move, so that it does not depend on the setting.
    public boolean isOrdered() {
        return this == MANUAL || this == EVACUATION;
    }

    /// Returns whether waiting on the home's node would not help.
    public boolean isNecessary() {
        return this != FULL && this != BUSY;
    }
}
