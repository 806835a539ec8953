package org.carrel.domain.node;

import static org.carrel.domain.Require.require;

import org.carrel.domain.machine.Resources;

/// Those who work on a node beside us: their programs are no sessions, were promised nothing, and take room all the
/// same.
/// @param number how many
/// @param take   what they use, as it was last measured
public record Guests(int number, Resources take) {
    public static final Guests NONE = new Guests(0, Resources.NONE);

    public Guests {
        require(number >= 0, "the number of guests cannot be negative");
    }

    /// Who reads of a lack of room and sees few sessions is told of them.
    String explain(String shortage) {
        return number == 0
                ? shortage
                : shortage + ". " + number + (number == 1 ? " guest is" : " guests are")
                        + " also using this server. Guests sign in to RStudio directly instead of through Carrel";
    }
}
