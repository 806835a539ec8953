package org.carrel.domain.access;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Service;

/// The settings of an app that decide who may use its running sessions.
/// @param publishedApp the app's GUID, if a user published it
public record AppPermissions(Audience audience, Optional<Service> service, Optional<String> publishedApp) {
    public static AppPermissions of(App app) {
        return new AppPermissions(
                app.audience(), app.service(), app.launching().published().map(Published::guid));
    }

    /// Returns the rights for an app that has left the catalog. A service is no longer served then.
    public static AppPermissions ofMissingApp(Audience audience, Optional<String> publishedApp) {
        return new AppPermissions(audience, Optional.empty(), publishedApp);
    }
}
