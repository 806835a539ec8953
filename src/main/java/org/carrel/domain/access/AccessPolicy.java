package org.carrel.domain.access;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.session.LogExcerpt;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;

/// Makes all access decisions. Each method lists the cases that are allowed, and everything else is denied.
public final class AccessPolicy {
    private static final Optional<Denial> ALLOWED = Optional.empty();
    private static final Optional<Denial> UNAUTHENTICATED = Optional.of(new Denial.Unauthenticated());
    private static final Optional<Denial> PASSWORD_REQUIRED = Optional.of(new Denial.PasswordRequired());
    private static final Audience ADMINISTRATORS = new Audience(Set.of(), Set.of(Audience.ADMINISTRATORS));

    private AccessPolicy() {}

    /// Decides whether the requester may call a route that has this rule.
    /// @return empty if the call is allowed
    public static Optional<Denial> denial(Requester requester, AccessRule rule) {
        Credential credential = requester.credential();
        return switch (rule) {
            case ANYONE -> ALLOWED;
            case USE -> needs(requester, Scope.USE, Scope.ADMIN);
            case USE_OR_PUBLISH -> needs(requester, Scope.USE, Scope.ADMIN, Scope.PUBLISH);
            case ADMIN -> needs(requester, Scope.ADMIN);
            case PASSWORD -> credential == Credential.PASSWORD ? needsUser(requester) : PASSWORD_REQUIRED;
            case PASSWORD_OR_SOCKET ->
                switch (credential) {
                    case PASSWORD, LOCAL_SOCKET -> needsUser(requester);
                    case NONE, COOKIE, TOKEN -> PASSWORD_REQUIRED;
                };
            case ADMIN_PASSWORD ->
                switch (credential) {
                    case PASSWORD, LOCAL_SOCKET -> needs(requester, Scope.ADMIN);
                    case NONE, COOKIE, TOKEN -> PASSWORD_REQUIRED;
                };
            case LOCAL_SOCKET ->
                credential == Credential.LOCAL_SOCKET ? needs(requester, Scope.ADMIN) : UNAUTHENTICATED;
            case PUBLISH ->
                switch (credential) {
                    case TOKEN -> needs(requester, Scope.PUBLISH);
                    case PASSWORD, LOCAL_SOCKET -> needsUser(requester);
                    case NONE, COOKIE -> PASSWORD_REQUIRED;
                };
            case PUBLISH_TOKEN -> credential == Credential.TOKEN ? needs(requester, Scope.PUBLISH) : UNAUTHENTICATED;
            case WRITE_PIN -> hasContentKey(requester) ? ALLOWED : denial(requester, AccessRule.PUBLISH_TOKEN);
            case CONTENT -> {
                if (credential != Credential.TOKEN) yield UNAUTHENTICATED;
                yield hasContentKey(requester) ? ALLOWED : needs(requester, Scope.CONTENT, Scope.USE, Scope.PUBLISH);
            }
            case PAGE -> needs(requester, Scope.USE);
            case ADMIN_PAGE -> needs(requester, Scope.USE).or(() -> needs(requester, Scope.ADMIN));
            case SESSION ->
                requester.principal().filter(AccessPolicy::opensSessions).isPresent()
                        ? ALLOWED
                        : needs(requester, Scope.USE);
            case METRICS -> requester.sameMachine() ? ALLOWED : needs(requester, Scope.METRICS, Scope.ADMIN);
            case NODES -> needs(requester, Scope.NODES);
            case NODES_OR_LISTED_NETWORK -> requester.listedNetwork() ? ALLOWED : needs(requester, Scope.NODES);
            case POOL -> credential == Credential.COOKIE ? UNAUTHENTICATED : needs(requester, Scope.POOL);
        };
    }

    public static boolean allows(Requester requester, AccessRule rule) {
        return denial(requester, rule).isEmpty();
    }

    /// Returns whether the requester may archive or delete the users of a group. The portal's administrators must not
    /// read or destroy other users' files, so this requires the node's local socket, as a backup does.
    public static boolean mayEndTerm(Requester requester) {
        return requester.credential() == Credential.LOCAL_SOCKET;
    }

    private static boolean hasContentKey(Requester requester) {
        return requester.principal().flatMap(Principal::callingItem).isPresent();
    }

    private static Optional<Denial> needsUser(Requester requester) {
        return requester.principal().isPresent() ? ALLOWED : UNAUTHENTICATED;
    }

    /// @param alternatives scopes that are accepted instead of `scope`
    private static Optional<Denial> needs(Requester requester, Scope scope, Scope... alternatives) {
        if (requester.principal().isEmpty()) return UNAUTHENTICATED;
        Principal principal = requester.principal().get();
        if (principal.hasScope(scope)) return ALLOWED;
        for (Scope alternative : alternatives) if (principal.hasScope(alternative)) return ALLOWED;
        return Optional.of(new Denial.MissingScope(scope));
    }

    /// Applies the rule `SESSION` for callers that have only a principal.
    public static boolean opensSessions(Principal who) {
        return who.hasScope(Scope.USE) || who.user() instanceof Visitor;
    }

    /// Applies the rule `CONTENT` for callers that have only the principal of a token.
    public static boolean readsContent(Principal who) {
        return allows(Requester.of(Credential.TOKEN, who), AccessRule.CONTENT);
    }

    /// Returns whether the holder of a token may call a published API or read the files of a published item.
    public static boolean mayReadContent(Principal who, Audience audience) {
        return who.callingItem().isEmpty() && readsContent(who) && audience.includes(who);
    }

    /// Returns whether the processes of a published item may get and use a content key.
    /// @param isTurnedOn whether an owner has turned the key on although visitors can use the item
    public static boolean itemMayHaveKey(boolean isOpenToVisitors, boolean isTurnedOn) {
        return !isOpenToVisitors || isTurnedOn;
    }

    /// Returns whether a version may get a content key. Anybody can be made an owner without being asked, so a user
    /// could otherwise deploy code, add an owner, leave, and have the code read that owner's data.
    /// @param deployers the users who uploaded or deployed the version
    public static boolean versionMayHaveKey(Set<UserId> deployers, Set<UserId> owners) {
        return !Collections.disjoint(deployers, owners);
    }

    /// Returns whether a content key outlasts a change of its item's owners. A former owner may have copied the
    /// key.
    public static boolean itemKeepsKey(Set<UserId> ownersAtStart, Set<UserId> owners) {
        return owners.containsAll(ownersAtStart);
    }

    /// Returns whether a content key may read or call something that has this audience. Every owner can print the
    /// key, so every owner must be in the audience, and not only as an administrator.
    /// @param owners the owners of the key's item
    public static boolean itemMayRead(Set<UserId> owners, Audience audience, UserStatus.Lookup users) {
        for (UserId owner : owners) {
            if (!(users.of(owner, Optional.empty()) instanceof UserStatus.Active(var groups))) return false;
            Set<String> ordinary = new HashSet<>(groups);
            ordinary.remove(Audience.ADMINISTRATORS);
            if (!audience.includes(new Principal(owner, ordinary, Set.of()))) return false;
        }
        return !owners.isEmpty();
    }

    /// Returns whether a content key may add versions to another item.
    /// @param isWriter whether the key's item created the other item, or an owner opened the other item to it
    public static boolean itemMayWrite(boolean isPin, boolean isWriter, boolean mayRead) {
        return isPin && isWriter && mayRead;
    }

    /// Decides on a request to a published item's stable address. The check is repeated for open connections.
    /// @param who the holder of a token, or `Unnamed.ANYBODY` for a request without a token
    public static boolean mayCall(Principal who, Audience audience, UserStatus.Lookup users) {
        if (who.user().equals(Unnamed.ANYBODY)) return audience.visitors().isPresent();
        return current(who, users)
                .filter(user -> mayReadContent(user, audience))
                .isPresent();
    }

    /// Returns whether a signed-in user may read a document at its own address. The check runs for every request.
    public static boolean mayReadDocument(Principal who, Audience audience, UserStatus.Lookup users) {
        return current(who, users).filter(audience::includes).isPresent();
    }

    /// Returns whether a member of a document's audience may choose one of its versions.
    public static boolean mayPreview(Principal who, Set<UserId> owners, UserStatus.Lookup users) {
        return owners.contains(who.user())
                || current(who, users).filter(ADMINISTRATORS::includes).isPresent();
    }

    /// Returns whether a member of a report's audience may see one of its outputs. A version may have been replaced
    /// because it showed too much, so only the owners keep access to its outputs.
    public static boolean maySeeOutput(Owner user, Set<UserId> owners, boolean isOfLiveVersion) {
        return isOfLiveVersion || owners.contains(user);
    }

    /// Returns whether the user may be sent an email that is meant for this audience.
    public static boolean mayReceiveMail(UserId user, UserStatus status, Audience audience) {
        return status instanceof UserStatus.Active && includes(audience, user, status);
    }

    /// Returns whether an item's audience may read the files of a version. Drafts and withdrawn versions are private,
    /// except that the versions of a pin stay readable once they have been live.
    public static boolean mayReadVersion(boolean isLive, boolean wasLive, boolean isPin) {
        return isLive || (wasLive && isPin);
    }

    /// Returns whether the user may start the app. Services are excluded, because only administrators launch them.
    public static boolean mayStart(Principal who, App app) {
        return app.service().isEmpty() && app.audience().includes(who);
    }

    /// Returns whether a node must refuse a user's new session, because the node's settings for the app are outdated.
    public static boolean isUndecided(UserId user, Audience audience, UserStatus.Lookup users) {
        // An unknown user may be an administrator. `admits` decides once the gateways have responded.
        UserStatus status = users.of(user, Optional.empty());
        return audience.isUndecided() && !(status instanceof UserStatus.Unknown) && !includes(audience, user, status);
    }

    /// Returns whether the user may change the app's environment and read its build logs. The packages run as the
    /// app's users, so managing the app is not enough (docs/adr/0070).
    /// @param trusted the users and groups in the settings section `environments`
    public static boolean mayChangeEnvironment(Principal who, App app, Audience trusted) {
        return who.isAdmin() || app.audience().isManagedBy(who) && trusted.names(who);
    }

    /// Returns whether the requester may read and delete the files in their own home. Nobody may do this in another
    /// user's home. The local socket has a user name but no account.
    public static boolean mayUseOwnFiles(Requester requester) {
        return requester.credential() != Credential.LOCAL_SOCKET
                && requester
                        .principal()
                        .filter(who -> who.user() instanceof UserId && who.hasScope(Scope.USE))
                        .isPresent();
    }

    /// Returns whether the user may add files to their home. Users who only view apps get no disk space.
    /// @param appsWithHomes the apps whose sessions keep the user's files
    public static boolean mayAddFiles(Principal who, List<App> appsWithHomes) {
        return appsWithHomes.stream()
                .anyMatch(app -> mayStart(who, app) || app.audience().isManagedBy(who));
    }

    /// Returns whether the user may connect to a service through its TCP front. Such a connection can do everything
    /// that the service can do. The audience must therefore list the user or one of the user's groups; "everybody"
    /// is not enough.
    public static boolean mayUseFront(Principal who, Audience audience, UserStatus.Lookup users) {
        return opensSessions(who) && current(who, users).filter(audience::names).isPresent();
    }

    /// Returns whether a client on another machine may connect to a TCP front without a credential. If the audience
    /// is undecided, the list of networks may be outdated too.
    public static boolean mayUseFrontFrom(byte[] address, List<AddressRange> networks, Audience audience) {
        return !audience.isUndecided() && networks.stream().anyMatch(network -> network.contains(address));
    }

    /// Returns whether the user may exchange traffic with a session. The check is repeated for open connections.
    /// @param app the rights of the session's app, or the last known ones if the app has left the catalog
    public static boolean admits(Principal who, Session session, AppPermissions app, UserStatus.Lookup users) {
        if (session.owner().is(Role.SERVICE)) return admitsToService(who, session, app, users);
        if (!opensSessions(who) || !ownerHasAccess(session, app, users)) return false;
        if (session.owner().equals(who.user())) return true;
        return session.sharing()
                .participant(who.user())
                .filter(guest -> guestHasAccess(guest, app, users))
                .isPresent();
    }

    private static boolean admitsToService(
            Principal who, Session replica, AppPermissions app, UserStatus.Lookup users) {
        // Gateways and TCP fronts authorize their client first, and then connect in the service's own name.
        if (replica.owner().equals(who.user())) return true;
        Optional<Service> service = app.service();
        if (service.isEmpty()) return false;
        return service.get().anonymous() && !app.audience().isUndecided()
                || opensSessions(who)
                        && current(who, users).filter(app.audience()::includes).isPresent();
    }

    /// Returns whether the session's owner may still use the session's app. If not, all participants lose access to
    /// the session too.
    public static boolean ownerHasAccess(Session session, AppPermissions app, UserStatus.Lookup users) {
        Audience audience = app.audience();
        if (session.owner() instanceof UserId owner)
            return includes(audience, owner, users.of(owner, session.account()));
        return !(session.owner() instanceof Visitor) || audience.visitors().isPresent();
    }

    /// Returns whether the owner is known to be outside the app's audience. Missing information is not enough.
    public static boolean ownerHasLostApp(Session session, AppPermissions app, UserStatus.Lookup users) {
        return session.owner() instanceof UserId owner
                && !app.audience().isUndecided()
                && users.of(owner, session.account()) instanceof UserStatus.Active active
                && !includes(app.audience(), owner, active);
    }

    /// Returns whether the user may still open an assigned cloud machine.
    /// @param audiences those of the pool's apps. A pool that never had an app has none, because another program
    ///     assigns its machines
    public static boolean mayUseMachine(UserId user, List<Audience> audiences, UserStatus.Lookup users) {
        UserStatus status = users.of(user, Optional.empty());
        return audiences.isEmpty() || audiences.stream().anyMatch(it -> includes(it, user, status));
    }

    private static boolean guestHasAccess(Participant guest, AppPermissions app, UserStatus.Lookup users) {
        UserStatus status = users.of(guest.user(), guest.account());
        // Without a link, the guest was admitted as an administrator.
        boolean asAdministrator = guest.link().isEmpty() && includes(ADMINISTRATORS, guest.user(), status);
        return asAdministrator || includes(audienceOfLinks(app), guest.user(), status);
    }

    /// Returns whether a user's new sessions get a folder of these groups. Administrators must be members too.
    public static boolean mayOpenFolder(UserStatus user, Set<String> groups) {
        return user instanceof UserStatus.Active active && !Collections.disjoint(active.groups(), groups);
    }

    /// Returns whether a running session may keep a folder. An outdated users file must not end anyone's work.
    /// A signed-out user loses the folder, because the provider no longer confirms the user's groups.
    public static boolean mayKeepFolder(UserStatus user, Set<String> groups) {
        return user instanceof UserStatus.Unknown || user instanceof UserStatus.Missing || mayOpenFolder(user, groups);
    }

    /// Returns whether the user may replace the content of a read-only group folder.
    public static boolean mayUploadFolder(Principal who, Set<UserId> uploaders) {
        return who.isAdmin() || who.user() instanceof UserId user && uploaders.contains(user);
    }

    /// Whether a share link to a session of this app may admit the user.
    public static boolean mayJoinByLink(UserId user, AppPermissions app, UserStatus.Lookup users) {
        return includes(audienceOfLinks(app), user, users.of(user, Optional.empty()));
    }

    /// Returns the users whom a sharing link may admit. For a published app, this is the audience that the app's
    /// owners have chosen. For any other app, the session's owner may invite anyone.
    private static Audience audienceOfLinks(AppPermissions app) {
        return app.publishedApp().isPresent() || app.audience().isUndecided() ? app.audience() : Audience.EVERYBODY;
    }

    private static boolean includes(Audience audience, UserId user, UserStatus status) {
        return switch (status) {
            case UserStatus.Active(var groups) -> audience.includes(new Principal(user, groups, Set.of()));
            // Only the gateway knows this user's groups. It checked them when the user started or joined the session.
            case UserStatus.Unknown() ->
                audience.hasGroups() && !audience.isUndecided()
                        || audience.includes(new Principal(user, Set.of(), Set.of()));
            case UserStatus.Disabled(), UserStatus.SignedOut(), UserStatus.Missing(), UserStatus.FormerAccount() ->
                false;
        };
    }

    /// Returns the principal with the user's current groups, which may have changed since a long-lived connection
    /// was opened.
    private static Optional<Principal> current(Principal who, UserStatus.Lookup users) {
        if (!(who.user() instanceof UserId user)) return Optional.empty();
        return switch (users.of(user, Optional.empty())) {
            case UserStatus.Active(var groups) -> Optional.of(new Principal(user, groups, who.scopes()));
            case UserStatus.Unknown() -> Optional.of(who);
            case UserStatus.Disabled(), UserStatus.SignedOut(), UserStatus.Missing(), UserStatus.FormerAccount() ->
                Optional.empty();
        };
    }

    /// Returns the sender of an open request with the user's current groups, or empty if the request must end.
    public static Optional<Principal> refreshed(Principal who, UserStatus status) {
        return status instanceof UserStatus.Active(var groups)
                        && (!who.isAdmin() || groups.contains(Audience.ADMINISTRATORS))
                ? Optional.of(new Principal(who.user(), groups, who.scopes()))
                : Optional.empty();
    }

    /// Returns whether the user may do this in a course.
    /// @param role the role that the user has accepted in the course, if any
    public static boolean allowsInCourse(Principal who, Optional<CourseRole> role, CourseAction action) {
        if (who.isAdmin()) return true;
        if (role.isEmpty() || !who.hasScope(Scope.USE)) return false;
        return switch (action) {
            case VIEW -> true;
            case TEACH -> role.get() != CourseRole.STUDENT;
            case MANAGE -> role.get() == CourseRole.LECTURER;
        };
    }

    /// Returns whether the user may ask the session's owner for access.
    /// @param teachesOwner whether the session belongs to a course that the user teaches
    public static boolean mayAskToJoin(Principal who, Session session, boolean teachesOwner) {
        return session.owner() instanceof UserId && (who.isAdmin() || teachesOwner);
    }

    /// Whether this is the user's own session. Owners can see and stop a session even if they may no longer open it.
    public static boolean owns(Owner user, Session session, UserStatus.Lookup users) {
        return session.owner().equals(user) && !isOfFormerAccount(user, session, users);
    }

    /// Whether the requester may see the session's details and log, and stop it.
    public static boolean mayManage(Principal who, Session session, UserStatus.Lookup users) {
        return who.isAdmin() || owns(who.user(), session, users);
    }

    /// Returns whether a user who can see a session, such as a manager of its app, may read lines from its log.
    /// @param isOwner whether the session is the user's own
    /// @param readers present if the session runs a published app
    public static boolean mayReadLogExcerpt(
            Principal who, boolean isOwner, Session session, LogExcerpt excerpt, Optional<LogReaders> readers) {
        if (readers.isPresent()) return readers.get().include(who);
        boolean isPersonal = session.purpose().hasPrivateLog() || session.exposesSecrets() || excerpt.mayHaveSecrets();
        return who.isAdmin() || isOwner || !isPersonal;
    }

    /// Whether the session is a process of a published API whose details the requester may see, to read its log.
    public static boolean maySeeApiProcess(
            Principal who, Session session, Function<Session, Optional<LogReaders>> readers) {
        return ServiceKeys.isApiProcess(session.key())
                && readers.apply(session).filter(it -> it.include(who)).isPresent();
    }

    /// Returns whether the session's owner or participant with this user name was an earlier holder of the name.
    /// For example, the account may have been removed and the name given to someone new.
    public static boolean isOfFormerAccount(Owner user, Session session, UserStatus.Lookup users) {
        Optional<AccountId> account = session.owner().equals(user)
                ? session.account()
                : session.sharing().participant(user).flatMap(Participant::account);
        return user instanceof UserId name
                && account.isPresent()
                && users.of(name, account) instanceof UserStatus.FormerAccount;
    }
}
