package org.carrel.web.page;

import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Request;
import org.carrel.cluster.History;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AppPermissions;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LogExcerpt;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.session.access.Documents;
import org.jspecify.annotations.Nullable;

/// Finds the sessions and apps that a page may show to a user.
public record SessionLookup(
        Views views,
        History history,
        AppCatalog catalog,
        UserStatuses users,
        CourseAccess courses,
        Documents documents) {
    boolean mayAskToJoin(Principal principal, Session session) {
        return AccessPolicy.mayAskToJoin(principal, session, courses.teaches(principal, session));
    }

    String titleOf(AppId app) {
        return findApp(app).map(App::title).orElse(app.value());
    }

    Optional<App> findApp(AppId id) {
        return catalog.find(id).map(AppCatalog.Entry::app);
    }

    SharingRules sharingRules(Session session) {
        return findApp(session.app()).map(app -> app.audience().sharing()).orElse(SharingRules.DEFAULT);
    }

    Optional<Session> findSession(SessionId id) {
        return views.current().session(id);
    }

    /// Finds an app that other sites may embed for signed-in users. Returns empty for an app that is open to
    /// anonymous visitors, because a frame treats every user of such an app as a visitor.
    Optional<App> findEmbeddableApp(String id) {
        if (!AppId.isWellFormed(id)) return Optional.empty();
        return findApp(new AppId(id))
                .filter(app -> app.audience().embedding().isAllowed()
                        && app.audience().visitors().isEmpty());
    }

    /// Finds a live or recently ended session that the user owns. Other users' sessions are treated as nonexistent.
    Optional<Session> findOwnSession(SessionId id, Principal principal) {
        return findSession(id).filter(it -> AccessPolicy.owns(principal.user(), it, users));
    }

    /// Finds the live session with this key, provided that `AccessPolicy` confirms the key's user as the session's
    /// owner.
    Optional<Session> findLiveSession(SessionKey key) {
        return views.current().live(key).filter(it -> AccessPolicy.owns(key.owner(), it, users));
    }

    /// Finds a session that the user owns or has joined as a participant.
    Optional<Session> findUsableSession(SessionId id, Principal principal) {
        return findOwnSession(id, principal)
                .or(() -> findSession(id)
                        .filter(it -> it.sharing().participant(principal.user()).isPresent())
                        .filter(it -> AccessPolicy.admits(principal, it, rightsOf(it), users)));
    }

    Optional<App> appOf(Session session) {
        return catalog.definition(session.app());
    }

    /// Returns the rights for the checks that precede those of the session's node. If the app has left the catalog,
    /// only that node knows the audience, so these checks leave the decision to it.
    AppPermissions rightsOf(Session session) {
        return appOf(session)
                .map(AppPermissions::of)
                .orElseGet(() -> AppPermissions.ofMissingApp(Audience.EVERYBODY, session.publishedApp()));
    }

    /// Returns whether the app's audience explains why the session's node has refused the session's owner.
    boolean isRefusedByAudience(Session session) {
        return appOf(session)
                .filter(app -> AccessPolicy.ownerHasAccess(session, AppPermissions.of(app), users))
                .isEmpty();
    }

    /// Returns whether the session's node is unreachable.
    boolean isUnreachable(SessionId id) {
        View view = views.current();
        return view.session(id)
                .filter(session -> session.state().isLive())
                .flatMap(view::unreachableSince)
                .isPresent();
    }

    /// Returns the owners of the session's app, or null if it is not a published app.
    @Nullable
    List<String> appOwners(Session session) {
        return catalog.logReaders(session).map(LogReaders::names).orElse(null);
    }

    /// Returns the last log lines of a session that exited or failed, if the user may read them.
    List<String> lastLines(Request request, Session session, End end) {
        LogExcerpt excerpt = LogExcerpt.of(end);
        Optional<LogReaders> readers = catalog.logReaders(session);
        boolean mayRead = request.principal()
                .filter(who -> AccessPolicy.mayReadLogExcerpt(
                        who, AccessPolicy.owns(who.user(), session, users), session, excerpt, readers))
                .isPresent();
        return mayRead ? excerpt.lines() : List.of();
    }
}
