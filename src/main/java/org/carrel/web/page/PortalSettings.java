package org.carrel.web.page;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.domain.visitor.VisitorLimits;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.feature.notices.Notices;

/// What the pages have to know of this installation.
/// @param house      whose portal it is
/// @param notices    to all users
/// @param portalHost host name by which sessions' own origins lead back to the portal; the port and the scheme are
///                   those of the request
/// @param visitors   how many people without an account there may be at once
/// @param defaultUrl where pages lead that aren't there; without a `/` at its end
/// @param wholeLinks every parameter of a link to an app is the app's
/// @param elsewhere  when apps are started anew whose machine is silent
public record PortalSettings(
        LiveBranding house,
        Notices notices,
        String portalHost,
        VisitorLimits visitors,
        Optional<String> defaultUrl,
        boolean wholeLinks,
        ElsewhereRule elsewhere) {
    public PortalSettings {
        require(portalHost.matches("[a-z0-9.-]+|\\[[0-9a-f:]+]"), "invalid host name: " + portalHost);
    }
}
