package org.carrel.domain.placement;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.AccountId;

/// What the asking side of a placement says to other nodes, and to its own. Every one may be sent again: the second
/// one changes nothing.
public sealed interface PlacementCall {
    /// For the lock server in a node; answered by a `KeyLockAnswer`.
    record ForKeyLock(KeyLockCall call) implements PlacementCall {}

    /// For the quota server in a node; answered by a `QuotaAnswer`.
    record ForQuota(QuotaCall call) implements PlacementCall {}

    /// For the agent of a node, as it is; answered by `SettingsReport`.
    /// @param selection what the app must offer there
    record Look(NodeEvent.Ask ask, Selection selection) implements PlacementCall {}

    /// For the agent of a node, which adds the app as it has it, and a fresh id.
    /// @param epoch the node's, as it said in its report
    /// @param selection what the session is to begin with
    record Reserve(SessionKey key, String once, FencingToken token, long epoch, Duration waited, Selection selection)
            implements PlacementCall {
        public NodeEvent.Reserve event(App app, SessionId fresh, Optional<String> warm) {
            return event(app, fresh, warm, Optional.empty(), Optional.empty());
        }

        /// @param shared as in `NodeEvent.Begin`
        public NodeEvent.Reserve event(
                App app,
                SessionId fresh,
                Optional<String> warm,
                Optional<SessionId> shared,
                Optional<AccountId> account) {
            return new NodeEvent.Reserve(
                    new NodeEvent.Begin(key, app, fresh, once, warm, shared, account), token, epoch, waited);
        }
    }

    /// For the agent of a node, as it is; answered by `Withdrawn`.
    record Withdraw(NodeEvent.Withdraw withdraw) implements PlacementCall {}
}
