package org.carrel.config.catalog;

import java.util.Optional;
import org.carrel.domain.portal.Branding;
import org.carrel.config.catalog.AppCatalog.Logo;

/// The house whose portal it is, as the settings have it now.
public interface LiveBranding {
    Branding branding();

    /// Its picture, where there is one that can be read.
    default Optional<Logo> houseLogo() {
        return Optional.empty();
    }
}
