package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Variables;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// A snapshot of a published app, with user names in place of the account IDs of its [AppRecord].
/// @param guid identifies the app permanently
/// @param id identifies the app to older publishing clients
/// @param publisher the user who created the app, for display only. The name may now belong to another user.
/// @param authors the owners who created the app or uploaded a version
/// @param trusted whether an administrator allows the app to share the portal's web origin (docs/adr/0004)
/// @param visitors the limit for anonymous visitors, or empty if the app is not public
public record PublishedApp(
        String guid,
        int id,
        UserId publisher,
        Instant created,
        AppNames names,
        String description,
        Permissions permissions,
        Set<UserId> authors,
        boolean trusted,
        Variables variables,
        VersionHistory history,
        boolean deleted,
        Optional<Visitors> visitors) {

    public PublishedApp {
        authors = Set.copyOf(authors);
    }

    public PublishedApp withVisitors(Optional<Visitors> limit) {
        return with(history, limit);
    }

    /// Returns the app with further versions, which its record may no longer have.
    public PublishedApp withKept(List<KeptVersion> kept) {
        if (deleted || kept.isEmpty()) return this;
        return with(history.union(new VersionHistory(
                kept.stream().map(KeptVersion::version).toList(),
                kept.stream().map(KeptVersion::activation).toList())));
    }

    /// Returns the app with no more versions than a record has, so that it fits into a request to another node.
    public PublishedApp withoutKept() {
        return with(history.merged(VersionHistory.NONE));
    }

    PublishedApp with(VersionHistory next) {
        return with(next, visitors);
    }

    private PublishedApp with(VersionHistory history, Optional<Visitors> visitors) {
        return new PublishedApp(
                guid,
                id,
                publisher,
                created,
                names,
                description,
                permissions,
                authors,
                trusted,
                variables,
                history,
                deleted,
                visitors);
    }

    /// Returns whether an owner has opened the app to visitors. In path mode, the app must also be trusted.
    public boolean isPublic() {
        return visitors.isPresent();
    }

    /// Returns the live version. Until a version is live, returns the newest built version, which the owners can use.
    public Optional<AppVersion> defaultVersion() {
        return history.live().or(() -> history.built().findFirst());
    }

    public boolean isPin() {
        return history.live().filter(AppVersion::isPin).isPresent();
    }

    public boolean audienceMayRead(AppVersion version) {
        return AccessPolicy.mayReadVersion(
                history.live().equals(Optional.of(version)), history.wasActivated(version), isPin() && version.isPin());
    }

    public boolean isApi() {
        return history.live()
                .flatMap(AppVersion::release)
                .filter(Release::isApi)
                .isPresent();
    }

    /// Returns the name that selects this item below `/content/`. A name in the form of a GUID would select another.
    public String contentName() {
        return Published.GUID.matcher(app().value()).matches() ? guid : app().value();
    }

    public AppId app() {
        return names.app();
    }

    /// Returns the owners, or an empty set if all owners were removed.
    public Set<UserId> owners() {
        return permissions.owners();
    }

    /// Returns whether the app's pages may share the portal's web origin in this user's browser. If the app is not
    /// trusted, the user must be one of its authors. Being an owner is not enough, because anybody can be made an
    /// owner without being asked.
    public boolean mayShareOriginFor(Owner user) {
        return trusted || authors.contains(user);
    }

    /// Returns the users who may start the app. Until a version is live, only the owners may start it.
    /// @param pathMode whether sessions are served under the portal's host name
    public Audience audience(boolean pathMode) {
        Audience chosen = isPublic() ? new Audience(Set.of(), Set.of(), visitors) : permissions.audience();
        Audience audience = history.live().isPresent() ? chosen : Audience.only(owners(), Set.of());
        if (pathMode && !trusted) audience = Audience.only(authors, Set.of());
        return audience.managedByUsers(owners());
    }

    /// Returns who may read the logs of the sessions that have this app's GUID.
    public LogReaders logReaders() {
        return deleted() ? LogReaders.NO_OWNERS : new LogReaders(owners());
    }
}
