package org.carrel.domain.placement;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;

/// A request that a placement sends to a node, which may be the local node. All calls are idempotent and may be resent.
public sealed interface PlacementCall {
    /// A call to the node's lock server. The response is a `KeyLockAnswer`.
    record ForKeyLock(KeyLockCall call) implements PlacementCall {}

    /// A call to the node's quota server. The response is a `QuotaAnswer`.
    record ForQuota(QuotaCall call) implements PlacementCall {}

    /// A query that is passed unchanged to the node's agent. The response is a `NodeAnswer.Report`.
    /// @param selection the options that the app must offer on that node
    record Query(NodeEvent.Query query, Selection selection, Purpose purpose) implements PlacementCall {}

    /// Asks a node to reserve a session. The node supplies its own definition of the app and a new session ID.
    /// @param epoch the epoch that the node returned for the preceding query
    /// @param selection the options with which the session starts
    record Reserve(
            SessionKey key,
            String requestId,
            FencingToken token,
            long epoch,
            Duration waited,
            Selection selection,
            Purpose purpose)
            implements PlacementCall {
        public NodeEvent.Reserve event(App app, SessionId newId, Optional<String> warm) {
            return event(app, newId, warm, Optional.empty(), Optional.empty());
        }

        /// @param shared the ID to use if a new shared session is created; see `NodeEvent.Start`
        public NodeEvent.Reserve event(
                App app,
                SessionId newId,
                Optional<String> warm,
                Optional<SessionId> shared,
                Optional<AccountId> account) {
            return new NodeEvent.Reserve(
                    new NodeEvent.Start(key, app, newId, requestId, warm, shared, account, purpose),
                    token,
                    epoch,
                    waited);
        }
    }

    /// A withdrawal that is passed unchanged to the node's agent. The response is `Withdrawn`.
    record Withdraw(NodeEvent.Withdraw withdraw) implements PlacementCall {
        public static Withdraw of(SessionKey key, String requestId, NodeEvent.Extent extent) {
            End reason = new End.Stopped(
                    Message.of("end.canceled", "stopped by {who}, who canceled the start", key.owner()));
            return new Withdraw(new NodeEvent.Withdraw(key, requestId, extent, reason));
        }
    }
}
