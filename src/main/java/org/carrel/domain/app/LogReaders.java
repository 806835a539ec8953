package org.carrel.domain.app;

import java.util.List;
import java.util.Set;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.PublishedApp;

/// The users who may read the log of a published app's session. The log can contain the app's secrets, so only
/// administrators and the app's owners may read it, not the session's user.
/// @param owners the app's owners, or an empty set if the app was deleted or is unknown
public record LogReaders(Set<UserId> owners) {
    public LogReaders {
        owners = Set.copyOf(owners);
    }

    public static final LogReaders NO_OWNERS = new LogReaders(Set.of());

    /// @param app the app with the session's GUID. A session from an earlier Carrel version has no GUID, so pass
    ///     the app that now has the session's app ID. Such a session matches only if the app was deployed before
    ///     the session started
    public static LogReaders of(PublishedApp app, Session session) {
        boolean isItsOwn = session.publishedApp()
                .map(app.guid()::equals)
                .orElseGet(() -> app.history().deployments().stream()
                        .anyMatch(it -> !it.at().isAfter(session.since())));
        return isItsOwn && !app.deleted() ? new LogReaders(app.owners()) : NO_OWNERS;
    }

    public boolean include(Principal principal) {
        return principal.isAdmin() || owners.contains(principal.user());
    }

    /// Returns the owners' names in alphabetical order.
    public List<String> names() {
        return owners.stream().map(UserId::value).sorted().toList();
    }
}
