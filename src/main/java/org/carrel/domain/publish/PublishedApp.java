package org.carrel.domain.publish;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.Require;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// An app that a user has published. Any gateway may change its copy; copies are `merged` until they agree.
/// It is stored and sent as it stands here, so the names of its components are a format.
/// @param guid      what clients call it
/// @param id        what older clients call it
/// @param publisher who made it
/// @param trusted   by an administrator, to share the portal's origin (docs/adr/0004)
/// @param deleted   for good; it is remembered so that no node that was off brings it back
public record PublishedApp(
        String guid,
        int id,
        UserId publisher,
        Instant created,
        Stamped<AppNames> names,
        Stamped<Permissions> permissions,
        Stamped<Boolean> trusted,
        Variables variables,
        VersionHistory history,
        boolean deleted) {

    private static final Pattern GUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    public PublishedApp {
        Require.matching(GUID, guid, "an app GUID");
    }

    /// Its publisher's alone, and without a version.
    public static PublishedApp of(String guid, int id, UserId publisher, AppNames names, Instant now) {
        long at = now.toEpochMilli();
        return new PublishedApp(
                guid,
                id,
                publisher,
                now,
                new Stamped<>(at, names),
                new Stamped<>(at, Permissions.onlyOf(publisher)),
                new Stamped<>(at, false),
                Variables.NONE,
                VersionHistory.NONE,
                false);
    }

    public AppId app() {
        return names.value().app();
    }

    public Set<UserId> owners() {
        return permissions.value().owners();
    }

    /// Whether its pages may run in somebody's browser beside the portal's. Anybody can be named an owner without being
    /// asked, so only those count who have put code into it.
    public boolean mayShareOriginFor(Owner user) {
        return trusted.value() || authors().contains(user);
    }

    /// Its owners who have made it or uploaded a version.
    public Set<UserId> authors() {
        return Stream.concat(Stream.of(publisher), history.uploaders().stream())
                .filter(owners()::contains)
                .collect(Collectors.toSet());
    }

    /// Who may start it. Until a version is live, its owners alone.
    /// @param pathMode sessions have no origins of their own
    public Audience audience(boolean pathMode) {
        Audience audience =
                history.live().isPresent() ? permissions.value().audience() : new Audience(owners(), Set.of());
        if (pathMode && !trusted.value())
            audience = new Audience(authors().isEmpty() ? Set.of(publisher) : authors(), Set.of());
        return audience.managedByUsers(owners());
    }

    public PublishedApp named(AppNames other, Instant now) {
        return with(names.set(other, now), permissions, trusted, variables, history, deleted);
    }

    public PublishedApp permitting(Permissions other, Instant now) {
        return with(names, permissions.set(other, now), trusted, variables, history, deleted);
    }

    public PublishedApp trusting(boolean other, Instant now) {
        return with(names, permissions, trusted.set(other, now), variables, history, deleted);
    }

    /// @param changes one without a value is removed
    public PublishedApp setting(Map<String, Optional<SecretValue>> changes, Instant now) {
        return with(names, permissions, trusted, variables.with(changes, now), history, deleted);
    }

    public PublishedApp with(VersionHistory other) {
        return with(names, permissions, trusted, variables, other, deleted);
    }

    public PublishedApp delete() {
        return with(names, permissions, trusted, variables, history, true);
    }

    /// @param other of the same GUID
    public PublishedApp merged(PublishedApp other) {
        return with(
                names.later(other.names),
                permissions.later(other.permissions),
                trusted.later(other.trusted),
                variables.merged(other.variables),
                history.merged(other.history),
                deleted || other.deleted);
    }

    private PublishedApp with(
            Stamped<AppNames> names,
            Stamped<Permissions> permissions,
            Stamped<Boolean> trusted,
            Variables variables,
            VersionHistory history,
            boolean deleted) {
        return new PublishedApp(
                guid,
                id,
                publisher,
                created,
                names,
                permissions,
                trusted,
                deleted ? Variables.NONE : variables,
                deleted ? VersionHistory.NONE : history,
                deleted);
    }
}
