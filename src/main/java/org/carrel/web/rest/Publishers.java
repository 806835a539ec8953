package org.carrel.web.rest;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Principal;

/// Tells Carrel's core which users may publish their own apps, and where published apps are managed.
@FunctionalInterface
public interface Publishers {
    Publishers NONE = _ -> Optional.of("this server does not support publishing");

    /// Returns the reason why the user may not publish, or empty if the user may publish.
    Optional<String> refusalReason(Principal principal);

    /// Returns whether the portal shows this user a link to the published apps.
    default boolean isRelevantTo(Principal principal) {
        return false;
    }

    /// Returns the path of the page on which the app is managed, if it is a published app.
    default Optional<String> managementPath(App app) {
        return Optional.empty();
    }
}
