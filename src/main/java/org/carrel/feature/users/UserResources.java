package org.carrel.feature.users;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.PasswordRequest;
import org.carrel.auth.Account;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserService.Outcome;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.UserInvitations.Invitation;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.ApiRefusal;
import org.carrel.web.rest.NotFoundErrors;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints with which administrators manage users. Users who are defined in a users file are
/// listed, but can be changed only in that file.
public record UserResources(UserAdministration users, InvitationLinkBuilder linkBuilder, Audit audit) {
    /// The path of the REST endpoints for group invitation links, with which several people can sign up.
    public static final String OPEN_INVITATIONS = ApiProtocol.OPEN_INVITATIONS;

    public static final String INVITATION_LINKS = ApiProtocol.ROOT + "/invitation-links";

    private static final String USER_PATH = ApiProtocol.USERS + "/{user}";

    @FunctionalInterface
    private interface Change {
        Outcome apply(UserId user, ApiCall apiCall) throws IOException, InterruptedException;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiProtocol.USERS, "listUsers", "List all users, including disabled users")
                        .requires(AccessRule.ADMIN)
                        .answersList(UserInfo.class, "the response lists the users, sorted by name")
                        .handledBy(_ -> ApiCall.items(list())),
                Route.post(
                                ApiProtocol.USERS,
                                "addUser",
                                "Add a user. Either set the user's password, or get an"
                                        + " invitation link so that the user can choose a password")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .requestBody(NewUserRequest.class)
                        .answers(201, UserInvitation.class, "the user was added and now exists on all nodes")
                        .fails(409, "a user with this name already exists, or the user cannot be added")
                        .handledBy(this::add),
                changeRoute("groups", "setGroups", "Add a user to groups or remove the user from groups")
                        .inBatches(1)
                        .requestBody(GroupsRequest.class)
                        .handledBy(call -> applyChange(call, this::changeGroups)),
                changeRoute(
                                "password",
                                "setPassword",
                                "Set a user's password. The user is signed out"
                                        + " wherever they signed in with the old password")
                        .requestBody(PasswordRequest.class)
                        .handledBy(call -> applyChange(call, this::changePassword)),
                changeRoute(
                                "disable",
                                "disableUser",
                                "Disable a user: the user can no longer sign in, but their app sessions keep running")
                        .inBatches(1)
                        .handledBy(call ->
                                applyChange(call, (user, _) -> users.service().disable(user))),
                changeRoute("enable", "enableUser", "Enable a disabled user")
                        .inBatches(1)
                        .handledBy(call ->
                                applyChange(call, (user, _) -> users.service().enable(user))),
                Route.post(USER_PATH + "/sign-out", "signOutUser", "Sign a user out of all browsers")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .answersNoContent("the user was signed out of all browsers; their"
                                + " tokens and running app sessions are not affected")
                        .fails(404, "the user does not exist")
                        .inBatches(1)
                        .handledBy(this::signOut),
                Route.post(
                                USER_PATH + "/invitation",
                                "inviteUser",
                                "Create an invitation link that lets a user set a password")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .answers(
                                200,
                                UserInvitation.class,
                                "the invitation link was created; the link is shown only in this response")
                        .fails(404, "the user does not exist, or can only be changed in a users file")
                        .fails(409, "the user signs in through an identity provider and has no password in Carrel")
                        .handledBy(this::invite),
                Route.post(
                                INVITATION_LINKS,
                                "inviteUsersAgain",
                                "Create invitation links for all users who have no password yet, except administrators")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .parameter(
                                "group", Route.Parameter.Type.TEXT, "create links only for the members of this group")
                        .answersList(UserInvitation.class, "the new links; earlier links stay valid")
                        .handledBy(this::inviteAgain),
                Route.delete(
                                USER_PATH,
                                "removeUser",
                                "Remove a user. The user's app sessions are stopped. The user's"
                                        + " files are kept and can be handed over to another user")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .answersNoContent("the user was removed and can no longer sign in")
                        .fails(404, "the user does not exist, or can only be changed in a users file")
                        .fails(409, "the user cannot be removed right now; the 'detail' field says why")
                        .inBatches(1)
                        .handledBy(this::remove),
                Route.post(
                                OPEN_INVITATIONS,
                                "inviteMany",
                                "Create an invitation link that lets the students in a class create their own accounts")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .requestBody(OpenInvitationRequest.class)
                        .answers(
                                201,
                                OpenInvitation.class,
                                "the invitation link was created; the link is shown only in this response")
                        .handledBy(this::inviteMany),
                Route.delete(
                                OPEN_INVITATIONS + "/{group}",
                                "endInvitations",
                                "Revoke a group's invitation links, so that students"
                                        + " can no longer use them to create accounts")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .answersNoContent("the group's existing invitation links were revoked")
                        .handledBy(this::endInvitations));
    }

    private static Route.Builder changeRoute(String verb, String id, String summary) {
        return Route.post(USER_PATH + "/" + verb, id, summary)
                .requires(AccessRule.ADMIN_PASSWORD)
                .answers(200, UserInfo.class, "the updated user")
                .fails(404, "the user does not exist, or can only be changed in a users file")
                .fails(409, "the user cannot be changed; the 'detail' field says why");
    }

    private List<UserInfo> list() {
        Stream<UserInfo> inFile = users.fileAccounts().get().stream().map(this::info);
        Stream<UserInfo> others = users.service().list().stream()
                .filter(it -> users.file().find(it.user()).isEmpty())
                .map(this::info);
        return Stream.concat(inFile, others)
                .sorted(Comparator.comparing(UserInfo::user))
                .toList();
    }

    private Answer add(ApiCall apiCall) throws IOException, InterruptedException {
        NewUserRequest request = apiCall.body(NewUserRequest.class);
        UserId user = apiCall.parseUser(request.user());
        Optional<PasswordHash> password =
                Optional.ofNullable(request.password()).map(it -> hash(apiCall, user, it));
        Set<String> groups =
                groups(apiCall, Optional.ofNullable(request.groups()).orElse(List.of()));
        RegisteredUser added = requireSuccess(apiCall, users.service().add(user, password, groups));
        recordAudit(apiCall, EventType.USER_ADDED, user, groups);
        if (password.isEmpty()) return ApiCall.json(201, createInvitation(apiCall, added));
        return ApiCall.json(201, new UserInvitation(info(added), null, null));
    }

    private Answer applyChange(ApiCall apiCall, Change change) throws IOException, InterruptedException {
        UserId user = apiCall.parseUser(apiCall.pathParameter("user"));
        RegisteredUser updated = requireSuccess(apiCall, change.apply(user, apiCall));
        UserInfo info = info(updated);
        audit.note(auditEntry(apiCall, EventType.USER_CHANGED, user, updated.groups())
                .with("state", info.state()));
        return ApiCall.json(200, info);
    }

    private Outcome changeGroups(UserId user, ApiCall apiCall) throws IOException, InterruptedException {
        GroupsRequest request = apiCall.body(GroupsRequest.class);
        Set<String> groups = new TreeSet<>(
                users.service().user(user).map(it -> it.administered().groups()).orElse(Set.of()));
        groups.addAll(groups(apiCall, Optional.ofNullable(request.add()).orElse(List.of())));
        groups.removeAll(groups(apiCall, Optional.ofNullable(request.remove()).orElse(List.of())));
        return users.service().setGroups(user, groups(apiCall, List.copyOf(groups)));
    }

    private Outcome changePassword(UserId user, ApiCall apiCall) throws IOException, InterruptedException {
        String password = apiCall.body(PasswordRequest.class).password();
        return users.service().setPassword(user, hash(apiCall, user, password));
    }

    private Answer remove(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = apiCall.parseUser(apiCall.pathParameter("user"));
        requireSuccess(apiCall, users.service().remove(user));
        recordAudit(apiCall, EventType.USER_REMOVED, user, Set.of());
        return Answer.empty(204);
    }

    private Answer signOut(ApiCall apiCall) throws IOException {
        UserId user = apiCall.parseUser(apiCall.pathParameter("user"));
        if (users.service().user(user).isEmpty() && users.file().find(user).isEmpty())
            throw apiCall.refuse(
                    404,
                    NotFoundErrors.unknownUsers(user)
                            .then(Message.plain("see GET " + ApiProtocol.USERS + " for all users")));
        users.signOuts().signOutEverywhere(user, apiCall.head());
        audit.note(apiCall.auditEntry(EventType.SIGN_OUT).with("user", user).withRequest(apiCall.head()));
        return Answer.empty(204);
    }

    private Answer invite(ApiCall apiCall) {
        UserId name = apiCall.parseUser(apiCall.pathParameter("user"));
        RegisteredUser user = users.service().user(name).orElseThrow(() -> notFound(apiCall));
        if (!users.service().mayHavePassword(user))
            throw apiCall.refuse(
                    409,
                    name + " signs in through " + user.subject().get().provider() + " and has no password in Carrel");
        recordAudit(apiCall, EventType.USER_INVITED, name, user.groups());
        return ApiCall.json(200, createInvitation(apiCall, user));
    }

    private Answer inviteAgain(ApiCall apiCall) {
        Set<String> groups = groups(apiCall, apiCall.parameter("group").stream().toList());
        List<RegisteredUser> waiting = users.service().list().stream()
                .filter(user -> user.isInvited() && user.groups().containsAll(groups))
                .filter(user -> !user.groups().contains(Account.ADMIN_GROUP))
                .toList();
        waiting.forEach(user -> recordAudit(apiCall, EventType.USER_INVITED, user.user(), user.groups()));
        return ApiCall.items(
                waiting.stream().map(user -> createInvitation(apiCall, user)).toList());
    }

    private Answer inviteMany(ApiCall apiCall) throws IOException {
        OpenInvitationRequest request = apiCall.body(OpenInvitationRequest.class);
        String group = groups(apiCall, List.of(request.group())).iterator().next();
        Duration lifetime = Optional.ofNullable(request.expiresIn())
                .map(Duration::ofSeconds)
                .orElse(UserInvitations.DEFAULT_LIFETIME);
        try {
            Invitation invitation = users.invitations().createForGroup(group, request.places(), lifetime);
            recordAudit(apiCall, EventType.USER_INVITED, "", Set.of(group));
            String link = linkBuilder.build(invitation, apiCall);
            return ApiCall.json(201, new OpenInvitation(link, group, request.places(), invitation.expires()));
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer endInvitations(ApiCall apiCall) throws IOException {
        String group = groups(apiCall, List.of(apiCall.pathParameter("group")))
                .iterator()
                .next();
        users.invitations().revokeGroupLinks(group);
        audit.note(Entry.of(EventType.USER_INVITED, apiCall.caller().user(), "ended")
                .with("groups", group)
                .withRequest(apiCall.head()));
        return Answer.empty(204);
    }

    private UserInvitation createInvitation(ApiCall apiCall, RegisteredUser user) {
        Invitation invitation = users.invitations().createForUser(user, UserInvitations.DEFAULT_LIFETIME);
        return new UserInvitation(info(user), linkBuilder.build(invitation, apiCall), invitation.expires());
    }

    private void recordAudit(ApiCall apiCall, EventType what, Object user, Set<String> groups) {
        audit.note(auditEntry(apiCall, what, user, groups));
    }

    private static Entry auditEntry(ApiCall apiCall, EventType what, Object user, Set<String> groups) {
        return apiCall.auditEntry(what)
                .with("user", user)
                .with("groups", String.join(",", groups.stream().sorted().toList()))
                .withRequest(apiCall.head());
    }

    private static RegisteredUser requireSuccess(ApiCall apiCall, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done(var user) -> user;
            case Outcome.Unknown() -> throw notFound(apiCall);
            case Outcome.Refused(var reason) -> throw apiCall.refuse(409, reason);
        };
    }

    private static ApiRefusal notFound(ApiCall apiCall) {
        return apiCall.refuse(
                404,
                "user not found in the user registry; if the user is"
                        + " defined in the users file, edit that file instead");
    }

    static Set<String> groups(ApiCall apiCall, List<String> names) {
        if (names.size() > RegisteredUser.MAX_GROUPS
                || !names.stream().allMatch(it -> it != null && it.matches("[a-zA-Z0-9_][a-zA-Z0-9_.@-]{0,63}")))
            throw apiCall.refuse(
                    400,
                    "groups: must be a list of at most 64 group names. A name can"
                            + " contain only letters, digits and the characters `_ . @ -`");
        return Set.copyOf(names);
    }

    private static PasswordHash hash(ApiCall apiCall, UserId user, String password) {
        PasswordHash.checkStrength(password, user).ifPresent(reason -> {
            throw apiCall.refuse(400, reason);
        });
        return PasswordHash.of(password);
    }

    private UserInfo info(Account account) {
        List<String> groups = account.groups().stream().sorted().toList();
        String state = users.service().isDisabled(account.user()) ? "disabled" : "active";
        Instant seen = users.lastSeen().of(account.user()).orElse(null);
        return new UserInfo(account.user().value(), groups, "file", state, null, seen, null, null);
    }

    private static String stateOf(RegisteredUser user) {
        if (user.mustSignInAgain()) return "signed-out";
        if (!user.isActive()) return "disabled";
        return user.isInvited() ? "invited" : "active";
    }

    private UserInfo info(RegisteredUser user) {
        Instant seen =
                users.lastSeen().of(user.user()).filter(user.seen()::isBefore).orElse(user.seen());
        UserProfile profile = users.service().profiles().of(user.id());
        return new UserInfo(
                user.user().value(),
                user.groups().stream().sorted().toList(),
                user.subject().map(it -> it.provider().value()).orElse("register"),
                stateOf(user),
                user.since().truncatedTo(ChronoUnit.MILLIS),
                seen.equals(Instant.EPOCH) ? null : seen,
                profile.name().isEmpty() ? null : profile.name(),
                profile.email().isEmpty() ? null : profile.email());
    }
}
