package org.carrel.web.page;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.domain.visitor.VisitorLimits;
import org.carrel.feature.notices.Notices;

/// The settings that the portal's pages need.
/// @param liveBranding the organization's branding
/// @param notices the notices for all users
/// @param portalHost the host name for links from a session's origin to the portal; the scheme and port come from the
///     request
/// @param visitors the limits on concurrent anonymous visitors
/// @param defaultUrl the base URL to which unknown paths are redirected, without a trailing `/`
/// @param wholeLinks whether all query parameters of an app link are passed to the app
/// @param failover when to start a new session because a session's node is unreachable
public record PortalSettings(
        LiveBranding liveBranding,
        Notices notices,
        String portalHost,
        VisitorLimits visitors,
        Optional<String> defaultUrl,
        boolean wholeLinks,
        SessionFailoverRule failover) {
    public PortalSettings {
        require(portalHost.matches("[a-z0-9.-]+|\\[[0-9a-f:]+]"), "invalid host name: " + portalHost);
    }
}
