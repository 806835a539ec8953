package org.carrel.domain.placement;

import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.quota.QuotaAnswer;

/// The response to a `PlacementCall`.
public sealed interface PlacementReply {
    record OfKeyLock(KeyLockAnswer answer) implements PlacementReply {}

    record OfQuota(QuotaAnswer answer) implements PlacementReply {}

    record OfAgent(NodeAnswer answer) implements PlacementReply {}
}
