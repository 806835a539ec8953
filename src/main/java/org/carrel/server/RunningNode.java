package org.carrel.server;

import java.util.Optional;
import org.carrel.base.Threads;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.session.placement.Placements;

/// The parts of the core that a [Feature] can use in the last step of its startup.
/// @param certificate the TLS certificate of the public listener, if it has one
/// @param awaitSharedState waits until this node serves users, has joined its cluster or given up, and has the records
///     and roles of the nodes that respond. Background work calls it before it claims a task
public record RunningNode(
        SessionServices sessions,
        ClusterServices cluster,
        Placements placements,
        WebServices web,
        Optional<ListenerCertificate> certificate,
        Threads.Work awaitSharedState) {}
