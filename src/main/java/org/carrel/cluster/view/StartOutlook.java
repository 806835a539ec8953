package org.carrel.cluster.view;

import java.util.Optional;
import org.carrel.domain.placement.ExpectedWait;

/// A prediction of what would happen if a session were requested now. It is based on this node's view, without querying
/// other nodes.
public sealed interface StartOutlook {
    /// The session would start immediately.
    record Available() implements StartOutlook {}

    /// The request would be queued.
    /// @param position the position in the queue, where 1 is next; requests queued at other gateways are not
    ///     counted
    /// @param expected the expected wait, if known
    record Queued(int position, Optional<ExpectedWait> expected) implements StartOutlook {}

    /// No node could start the session.
    /// @param reason the reason, including what to do
    record Nowhere(String reason) implements StartOutlook {}
}
