package org.carrel.web.page;

import org.carrel.domain.visitor.VisitorLimits;

/// The settings for starting sessions from the portal.
///
/// @param visitors the limits on concurrent anonymous visitors
/// @param failover when to start a new session because a session's node is unreachable
public record PortalSettings(VisitorLimits visitors, SessionFailoverRule failover) {}
