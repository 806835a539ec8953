package org.carrel.web.page;

import org.carrel.domain.visitor.VisitorLimits;

/// The settings for starting sessions from the portal.
/// @param visitors the limits on concurrent anonymous visitors
/// @param failover decides when to replace a session whose node is unreachable
public record PortalSettings(VisitorLimits visitors, SessionFailoverRule failover) {}
