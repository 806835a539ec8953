package org.carrel.domain.publish;

import java.util.List;
import java.util.Set;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// Who reads what a session of a published app has printed. That may be the app's secrets, so it isn't the session's
/// user, but administrators and these.
/// @param owners of the app; none where it is deleted, or may not be the one that ran
public record LogReaders(Set<UserId> owners) {
    public LogReaders {
        owners = Set.copyOf(owners);
    }

    /// A session that is older than all deployments may be of an app that had the name before.
    /// @param app has the name of the session's app, or was the last to have it
    public static LogReaders of(PublishedApp app, Session session) {
        boolean isItsOwn =
                app.history().deployments().stream().anyMatch(it -> !it.at().isAfter(session.since()));
        return new LogReaders(isItsOwn ? app.owners() : Set.of());
    }

    public boolean include(Principal who) {
        return who.isAdmin() || owners.contains(who.user());
    }

    /// sorted
    public List<String> names() {
        return owners.stream().map(UserId::value).sorted().toList();
    }
}
