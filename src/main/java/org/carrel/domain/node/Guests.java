package org.carrel.domain.node;

import static org.carrel.domain.Require.require;

import org.carrel.domain.machine.Resources;

/// The users who work on a node without going through Carrel, for example by signing in to RStudio Server directly.
/// Their processes have no reservation, but still count toward the node's capacity.
/// @param number the number of such users
/// @param usage their resource usage at the last measurement
/// @param backgroundBytes the part of `usage` that is the node's background work, which has no reservation either
public record Guests(int number, Resources usage, long backgroundBytes) {
    public static final Guests NONE = new Guests(0, Resources.NONE);

    public Guests {
        require(number >= 0, "the number of guests cannot be negative");
    }

    public Guests(int number, Resources usage) {
        this(number, usage, 0);
    }

    Guests withBackground(long bytes) {
        return new Guests(number, usage.minus(new Resources(0, backgroundBytes)).plus(new Resources(0, bytes)), bytes);
    }

    /// Extends a "node is full" message with the number of users who signed in to RStudio directly. That number
    /// explains why a node with few sessions is full.
    String explain(String shortage) {
        return number == 0
                ? shortage
                : shortage + ". " + number + (number == 1 ? " guest is" : " guests are")
                        + " also using this server. Guests sign in to RStudio directly instead of through Carrel";
    }
}
