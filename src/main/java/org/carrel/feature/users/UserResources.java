package org.carrel.feature.users;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserDesk.Outcome;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Items;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.UserInvitations.Invitation;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.PasswordRequest;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Refusal;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;

/// Users, for administrators. Those of a users file are shown, and changed there.
public final class UserResources {
    private static final String ONE = ApiWords.USERS + "/{user}";

    private final Users users;
    private final InvitationAddress address;
    private final Audit audit;

    public UserResources(Users users, InvitationAddress address, Audit audit) {
        this.users = users;
        this.address = address;
        this.audit = audit;
    }

    @FunctionalInterface
    private interface Change {
        Outcome of(UserId user, ApiCall apiCall) throws IOException, InterruptedException;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiWords.USERS, "listUsers", "List all users, including disabled users")
                        .to(AccessRule.ADMIN)
                        .answers(200, new Shape.ListOf(UserInfo.class), "the response lists the users, sorted by name")
                        .by(_ -> ApiCall.json(200, new Items<>(list()))),
                Route.post(
                                ApiWords.USERS,
                                "addUser",
                                "Add a user. Either set the user's password, or get an"
                                        + " invitation link so that the user can choose a password")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .takes(NewUserRequest.class)
                        .answers(
                                201,
                                new Shape.Record(UserInvitation.class),
                                "the user was added and now exists on all nodes")
                        .fails(409, "a user with this name already exists, or the user cannot be added")
                        .by(this::add),
                change("groups", "setGroups", "Add a user to groups or remove the user from groups")
                        .takes(GroupsRequest.class)
                        .by(call -> changed(call, this::regroup)),
                change(
                                "password",
                                "setPassword",
                                "Set a user's password. The user is signed out"
                                        + " wherever they signed in with the old password")
                        .takes(PasswordRequest.class)
                        .by(call -> changed(
                                call,
                                (user, it) -> users.desk()
                                        .password(
                                                user,
                                                hash(
                                                        it,
                                                        user,
                                                        it.body(PasswordRequest.class)
                                                                .password())))),
                change(
                                "disable",
                                "disableUser",
                                "Disable a user: the user can no longer sign in, but their app sessions keep running")
                        .by(call -> changed(call, (user, _) -> users.desk().disable(user))),
                change("enable", "enableUser", "Enable a disabled user")
                        .by(call -> changed(call, (user, _) -> users.desk().enable(user))),
                Route.post(ONE + "/sign-out", "signOutUser", "Sign a user out of all browsers")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .answers(
                                204,
                                new Shape.Nothing(),
                                "the user was signed out of all browsers; their"
                                        + " tokens and running app sessions are not affected")
                        .fails(404, "the user does not exist")
                        .by(this::signOut),
                Route.post(
                                ONE + "/invitation",
                                "inviteUser",
                                "Create an invitation link that lets a user set a password")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .answers(
                                200,
                                new Shape.Record(UserInvitation.class),
                                "the invitation link was created; the link is shown only in this response")
                        .fails(404, "the user does not exist, or can only be changed in a users file")
                        .fails(409, "the user signs in through an identity provider and has no password in Carrel")
                        .by(this::invite),
                Route.post(
                                ApiWords.INVITATION_LINKS,
                                "inviteUsersAgain",
                                "Create invitation links for all users who have no password yet, except administrators")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .parameter(
                                "group", Route.Parameter.Type.TEXT, "create links only for the members of this group")
                        .answers(200, new Shape.ListOf(UserInvitation.class), "the new links; earlier links stay valid")
                        .by(this::inviteAgain),
                Route.delete(
                                ONE,
                                "removeUser",
                                "Remove a user. The user's app sessions are stopped. The user's"
                                        + " files are kept and can be handed over to another user")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .answers(204, new Shape.Nothing(), "the user was removed and can no longer sign in")
                        .fails(404, "the user does not exist, or can only be changed in a users file")
                        .fails(409, "the user cannot be removed right now; the 'detail' field says why")
                        .by(this::remove),
                Route.post(
                                ONE + "/hand-over",
                                "handOverUser",
                                "Give a removed user's files and published apps to another user")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .takes(HandOverRequest.class)
                        .answers(204, new Shape.Nothing(), "the files and apps now belong to the other user")
                        .fails(409, "no removed user has this name, or the new owner does not exist")
                        .by(this::handOver),
                Route.post(
                                ApiWords.OPEN_INVITATIONS,
                                "inviteMany",
                                "Create an invitation link that lets the students in a class create their own accounts")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .takes(OpenInvitationRequest.class)
                        .answers(
                                201,
                                new Shape.Record(OpenInvitation.class),
                                "the invitation link was created; the link is shown only in this response")
                        .by(this::inviteMany),
                Route.delete(
                                ApiWords.OPEN_INVITATIONS + "/{group}",
                                "endInvitations",
                                "Revoke a group's invitation links, so that students"
                                        + " can no longer use them to create accounts")
                        .to(AccessRule.ADMIN_PASSWORD)
                        .answers(204, new Shape.Nothing(), "the group's existing invitation links were revoked")
                        .by(this::endInvitations));
    }

    private static Route.Builder change(String verb, String id, String summary) {
        return Route.post(ONE + "/" + verb, id, summary)
                .to(AccessRule.ADMIN_PASSWORD)
                .answers(200, new Shape.Record(UserInfo.class), "the updated user")
                .fails(404, "the user does not exist, or can only be changed in a users file")
                .fails(409, "the user cannot be changed; the 'detail' field says why");
    }

    private List<UserInfo> list() {
        Stream<UserInfo> inFile = users.inFile().get().stream().map(this::info);
        Stream<UserInfo> others = users.desk().list().stream()
                .filter(it -> users.file().find(it.user()).isEmpty())
                .map(this::info);
        return Stream.concat(inFile, others)
                .sorted(Comparator.comparing(UserInfo::user))
                .toList();
    }

    private Answer add(ApiCall apiCall) throws IOException, InterruptedException {
        NewUserRequest wanted = apiCall.body(NewUserRequest.class);
        UserId user = user(apiCall, wanted.user());
        Optional<PasswordHash> password = Optional.ofNullable(wanted.password()).map(it -> hash(apiCall, user, it));
        Set<String> groups =
                groups(apiCall, Optional.ofNullable(wanted.groups()).orElse(List.of()));
        RegisteredUser added = done(apiCall, users.desk().add(user, password, groups));
        note(apiCall, What.USER_ADDED, user, groups);
        return ApiCall.json(
                201, password.isPresent() ? new UserInvitation(info(added), null, null) : invited(apiCall, added));
    }

    private Answer changed(ApiCall apiCall, Change change) throws IOException, InterruptedException {
        UserId user = user(apiCall, apiCall.name("user"));
        RegisteredUser now = done(apiCall, change.of(user, apiCall));
        UserInfo info = info(now);
        audit.note(entry(apiCall, What.USER_CHANGED, user, now.groups()).with("state", info.state()));
        return ApiCall.json(200, info);
    }

    private Outcome regroup(UserId user, ApiCall apiCall) throws IOException, InterruptedException {
        GroupsRequest wanted = apiCall.body(GroupsRequest.class);
        Set<String> groups = new TreeSet<>(
                users.desk().user(user).map(it -> it.administered().groups()).orElse(Set.of()));
        groups.addAll(groups(apiCall, Optional.ofNullable(wanted.add()).orElse(List.of())));
        groups.removeAll(groups(apiCall, Optional.ofNullable(wanted.remove()).orElse(List.of())));
        return users.desk().groups(user, groups(apiCall, List.copyOf(groups)));
    }

    private Answer remove(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = user(apiCall, apiCall.name("user"));
        done(apiCall, users.desk().remove(user));
        note(apiCall, What.USER_REMOVED, user, Set.of());
        return Answer.empty(204);
    }

    private Answer handOver(ApiCall apiCall) throws IOException {
        UserId removed = user(apiCall, apiCall.name("user"));
        UserId heir = user(
                apiCall,
                Objects.requireNonNullElse(apiCall.body(HandOverRequest.class).to(), ""));
        Optional<String> refusal = users.desk().handOver(removed, heir);
        if (refusal.isPresent()) throw apiCall.refuse(409, refusal.get());
        audit.note(Entry.of(What.USER_CHANGED, apiCall.asker().user(), "handed over")
                .with("user", heir)
                .with("from", removed)
                .asked(apiCall.head()));
        return Answer.empty(204);
    }

    private Answer signOut(ApiCall apiCall) throws IOException {
        UserId user = user(apiCall, apiCall.name("user"));
        if (users.desk().user(user).isEmpty() && users.file().find(user).isEmpty())
            throw apiCall.refuse(404, "user not found: " + user + "; see GET " + ApiWords.USERS + " for all users");
        users.signOuts().everywhere(user, apiCall.head());
        audit.note(Entry.of(What.SIGN_OUT, apiCall.asker().user(), Entry.OK)
                .with("user", user)
                .asked(apiCall.head()));
        return Answer.empty(204);
    }

    private Answer invite(ApiCall apiCall) {
        UserId name = user(apiCall, apiCall.name("user"));
        RegisteredUser user = users.desk().user(name).orElseThrow(() -> unknown(apiCall));
        if (!users.desk().mayHavePassword(user))
            throw apiCall.refuse(
                    409,
                    name + " signs in through " + user.subject().get().provider() + " and has no password in Carrel");
        note(apiCall, What.USER_INVITED, name, user.groups());
        return ApiCall.json(200, invited(apiCall, user));
    }

    private Answer inviteAgain(ApiCall apiCall) {
        Set<String> groups = groups(apiCall, apiCall.parameter("group").stream().toList());
        List<RegisteredUser> waiting = users.desk().list().stream()
                .filter(user -> user.isInvited() && user.groups().containsAll(groups))
                .filter(user -> !user.groups().contains(Account.ADMIN_GROUP))
                .toList();
        waiting.forEach(user -> note(apiCall, What.USER_INVITED, user.user(), user.groups()));
        return ApiCall.json(
                200,
                new Items<>(waiting.stream().map(user -> invited(apiCall, user)).toList()));
    }

    private Answer inviteMany(ApiCall apiCall) throws IOException {
        OpenInvitationRequest wanted = apiCall.body(OpenInvitationRequest.class);
        String group = groups(apiCall, List.of(wanted.group())).iterator().next();
        Duration life =
                Optional.ofNullable(wanted.expiresIn()).map(Duration::ofSeconds).orElse(UserInvitations.USUAL_LIFE);
        try {
            Invitation invitation = users.invitations().into(group, wanted.places(), life);
            note(apiCall, What.USER_INVITED, "", Set.of(group));
            return ApiCall.json(
                    201,
                    new OpenInvitation(address.of(invitation, apiCall), group, wanted.places(), invitation.expires()));
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer endInvitations(ApiCall apiCall) throws IOException {
        String group =
                groups(apiCall, List.of(apiCall.name("group"))).iterator().next();
        users.invitations().end(group);
        audit.note(Entry.of(What.USER_INVITED, apiCall.asker().user(), "ended")
                .with("groups", group)
                .asked(apiCall.head()));
        return Answer.empty(204);
    }

    private UserInvitation invited(ApiCall apiCall, RegisteredUser user) {
        Invitation invitation = users.invitations().of(user, UserInvitations.USUAL_LIFE);
        return new UserInvitation(info(user), address.of(invitation, apiCall), invitation.expires());
    }

    private void note(ApiCall apiCall, What what, Object user, Set<String> groups) {
        audit.note(entry(apiCall, what, user, groups));
    }

    private static Entry entry(ApiCall apiCall, What what, Object user, Set<String> groups) {
        return Entry.of(what, apiCall.asker().user(), Entry.OK)
                .with("user", user)
                .with("groups", String.join(",", groups.stream().sorted().toList()))
                .asked(apiCall.head());
    }

    private static RegisteredUser done(ApiCall apiCall, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done(var user) -> user;
            case Outcome.Unknown() -> throw unknown(apiCall);
            case Outcome.Refused(var why) -> throw apiCall.refuse(409, why);
        };
    }

    private static Refusal unknown(ApiCall apiCall) {
        return apiCall.refuse(
                404,
                "user not found in the user registry; if the user is"
                        + " defined in the users file, edit that file instead");
    }

    public static UserId user(ApiCall apiCall, String name) {
        return UserId.ofTyped(name)
                .orElseThrow(() -> apiCall.refuse(
                        400,
                        "user: must be 1 to 64 characters (a-z 0-9 _ . @ -) and start with a letter, a digit or `_`"));
    }

    static Set<String> groups(ApiCall apiCall, List<String> names) {
        if (names.size() > RegisteredUser.GROUPS_MOST
                || !names.stream().allMatch(it -> it != null && it.matches("[a-zA-Z0-9_][a-zA-Z0-9_.@-]{0,63}")))
            throw apiCall.refuse(
                    400,
                    "groups: must be a list of at most 64 group names. A name can"
                            + " contain only letters, digits and the characters `_ . @ -`");
        return Set.copyOf(names);
    }

    private static PasswordHash hash(ApiCall apiCall, UserId user, String password) {
        PasswordHash.objection(password, user).ifPresent(why -> {
            throw apiCall.refuse(400, why);
        });
        return PasswordHash.of(password);
    }

    private UserInfo info(Account account) {
        return new UserInfo(
                account.user().value(),
                account.groups().stream().sorted().toList(),
                "file",
                "active",
                null,
                null,
                null,
                null);
    }

    private static String stateOf(RegisteredUser user) {
        if (user.mustSignInAgain()) return "signed-out";
        if (!user.isActive()) return "disabled";
        return user.isInvited() ? "invited" : "active";
    }

    private UserInfo info(RegisteredUser user) {
        UserProfile profile = users.desk().profiles().of(user.id());
        return new UserInfo(
                user.user().value(),
                user.groups().stream().sorted().toList(),
                user.subject().map(it -> it.provider().value()).orElse("register"),
                stateOf(user),
                user.since().truncatedTo(ChronoUnit.MILLIS),
                user.seen().equals(Instant.EPOCH) ? null : user.seen(),
                profile.name().isEmpty() ? null : profile.name(),
                profile.email().isEmpty() ? null : profile.email());
    }
}
