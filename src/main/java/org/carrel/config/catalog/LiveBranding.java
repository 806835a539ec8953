package org.carrel.config.catalog;

import java.util.Optional;
import org.carrel.config.catalog.AppCatalog.Logo;
import org.carrel.domain.portal.Branding;

/// Provides the portal's branding from the current settings.
public interface LiveBranding {
    Branding branding();

    /// Returns the organization's logo, if one is configured and readable.
    default Optional<Logo> portalLogo() {
        return Optional.empty();
    }
}
