package org.carrel.session.agent.permissions;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// What a session remembers of its app, which may be changed, renamed or removed while the session runs.
/// @param audience the last known audience
/// @param publishedApp the app's GUID, if a user published it
/// @param homes whose directory the session keeps files in. If that is unknown, all owners that are possible
public record RememberedApp(Audience audience, Optional<String> publishedApp, Set<Owner> homes) {
    /// Returns the safe assumptions for a session whose app this node has never seen.
    static RememberedApp unknown(SessionKey key, Optional<String> publishedApp) {
        Owner storage = Owner.Role.STORAGE.of(publishedApp.orElse(key.app().value()));
        boolean mayUseOwnHome = key.owner() instanceof UserId && publishedApp.isEmpty();
        return new RememberedApp(
                Audience.NOBODY, publishedApp, mayUseOwnHome ? Set.of(storage, key.owner()) : Set.of(storage));
    }

    RememberedApp with(Audience current) {
        return new RememberedApp(current, publishedApp, homes);
    }

    /// Leaves out the users who are not in the session. Otherwise, each student who joins a course would change the
    /// saved audience of all sessions of the course's app.
    RememberedApp limitedTo(Session session) {
        Set<UserId> users = new HashSet<>();
        if (session.owner() instanceof UserId owner) users.add(owner);
        for (Participant guest : session.sharing().participants()) users.add(guest.user());
        return with(audience.limitedTo(users));
    }
}
