package org.carrel.domain.app;

import java.util.List;
import java.util.Set;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.PublishedApp;

/// Who may read the log of a published app's session. The log can contain the app's secrets, so it is open to
/// administrators and the app's owners, and not to the session's user.
/// @param owners empty if the app was deleted or is unknown
public record LogReaders(Set<UserId> owners) {
    public LogReaders {
        owners = Set.copyOf(owners);
    }

    public static final LogReaders NO_OWNERS = new LogReaders(Set.of());

    /// @param app the app with the session's GUID. If an earlier version started the session, it has no GUID; pass the
    ///            app at its address then. Such a session counts only if the app was deployed before it started.
    public static LogReaders of(PublishedApp app, Session session) {
        boolean isItsOwn = session.publishedApp()
                .map(app.guid()::equals)
                .orElseGet(() -> app.history().deployments().stream()
                        .anyMatch(it -> !it.at().isAfter(session.since())));
        return isItsOwn && !app.deleted() ? new LogReaders(app.owners()) : NO_OWNERS;
    }

    public boolean include(Principal who) {
        return who.isAdmin() || owners.contains(who.user());
    }

    /// sorted
    public List<String> names() {
        return owners.stream().map(UserId::value).sorted().toList();
    }
}
