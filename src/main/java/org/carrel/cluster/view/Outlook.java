package org.carrel.cluster.view;

import java.util.Optional;
import org.carrel.domain.placement.ExpectedWait;

/// How a session would begin that was asked for now, by what this node knows of the others. Nobody was asked.
public sealed interface Outlook {
    /// at once
    record Room() implements Outlook {}

    /// @param place    in line; 1 is next. Who waits at other gateways isn't known here
    /// @param expected how long it will take, when that is known
    record Line(int place, Optional<ExpectedWait> expected) implements Outlook {}

    /// @param why a sentence with the next step
    record Nowhere(String why) implements Outlook {}
}
