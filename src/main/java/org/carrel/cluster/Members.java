package org.carrel.cluster;

import org.carrel.domain.machine.NodeName;

/// Changes the cluster's membership. The members' current states are available in the view.
public interface Members {
    /// Removes a permanently lost node from every node's member list. The call returns before all nodes have
    /// received the change.
    ForgetResult forget(NodeName name);

    sealed interface ForgetResult {
        record Done() implements ForgetResult {}

        /// The node was not removed, because part of the cluster can still reach it. It would rejoin
        /// immediately.
        record Reachable() implements ForgetResult {}

        record Unknown() implements ForgetResult {}
    }
}
