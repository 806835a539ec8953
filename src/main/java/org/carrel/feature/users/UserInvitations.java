package org.carrel.feature.users;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.carrel.auth.Account;
import org.carrel.auth.GroupInvitations;
import org.carrel.auth.Signer;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and accepts invitation links, with which users choose their password. The links are signed and are not
/// stored. A personal link becomes invalid once the password has been set. A group link becomes invalid when the group
/// is full or its links are revoked.
public final class UserInvitations {
    public static final Duration DEFAULT_LIFETIME = Duration.ofDays(7);
    public static final Duration MAX_LIFETIME = Duration.ofDays(60);
    public static final int MAX_PLACES = 1_000;
    private static final String PURPOSE = "invitation of a user";
    private static final String USER_TYPE = "user";
    private static final String STUDENT_TYPE = "student";
    private static final String GROUP_TYPE = "group";
    private static final String RESET_TYPE_PREFIX = "reset:";
    private static final Duration RESET_LIFETIME = Duration.ofDays(1);
    private static final Logger LOG = LoggerFactory.getLogger(UserInvitations.class);
    private static final Outcome USED = new Outcome.Refused(
            Message.of("invitation.used", "This link has expired or has already been used. Ask for a new link."));
    private static final Outcome ACCOUNT_INACTIVE = new Outcome.Refused(
            Message.of("invitation.inactive", "Your account is no longer active. Contact an administrator."));

    private final Signer signer;
    private final UserService users;
    private final GroupInvitations groupLinks;
    private final Predicate<UserId> hasRightsByName;
    private final Predicate<UserId> takesSystemAccount;
    private final UnusedAccounts unused;
    private final BiPredicate<UserId, String> isResetCurrent;
    private final InstantSource clock;

    /// @param hasRightsByName tests whether the settings grant permissions to a user name. A new user who chose
    ///     that name would inherit those permissions
    /// @param takesSystemAccount tests whether a user name leads to an existing system account
    /// @param isResetCurrent checks the stamp of an invitation from [#createForReset]
    public UserInvitations(
            Signer signer,
            UserService users,
            GroupInvitations groupLinks,
            Predicate<UserId> hasRightsByName,
            Predicate<UserId> takesSystemAccount,
            UnusedAccounts unused,
            BiPredicate<UserId, String> isResetCurrent,
            InstantSource clock) {
        this.unused = unused;
        this.isResetCurrent = isResetCurrent;
        this.signer = signer;
        this.users = users;
        this.groupLinks = groupLinks;
        this.hasRightsByName = hasRightsByName;
        this.takesSystemAccount = takesSystemAccount;
        this.clock = clock;
    }

    /// @param code the secret in the link `/invitation?code=…`. Anyone who has the code can accept the invitation
    public record Invitation(String code, Instant expires) {}

    public sealed interface Status {
        /// The invitation is valid.
        /// @param user the invited user, or empty if a new user must also choose a name
        record Valid(Optional<UserId> user) implements Status {}

        /// The invitation has expired, was already used, or never existed. The user is not told which case
        /// applies.
        record Invalid() implements Status {}

        /// The group has reached the number of members that the invitation allows.
        record Full(int places) implements Status {}
    }

    public sealed interface Outcome {
        record Accepted(Account account) implements Outcome {}

        /// @param reason a message that tells the user what to do next
        record Refused(Message reason) implements Outcome {}
    }

    /// Creates an invitation for a user who was just added or has forgotten the password.
    public Invitation createForUser(RegisteredUser user, Duration lifetime) {
        return sign(USER_TYPE + " " + user.user() + " " + accountStamp(user), lifetime, clock.millis());
    }

    /// Creates the invitation that a student gets by email at a lecturer's request. COMPAT(0.10.0): The stamp is
    /// part of the type, because 0.10.0 requires five fields and treats an unknown type as a personal invitation.
    /// @param stamp changes when the address may no longer get reset links
    Invitation createForReset(RegisteredUser user, String stamp) {
        return sign(
                RESET_TYPE_PREFIX + stamp + " " + user.user() + " " + accountStamp(user),
                RESET_LIFETIME,
                clock.millis());
    }

    /// Creates an invitation that a lecturer may see. It is valid only while the account is unused and has the same
    /// groups. COMPAT(c597d6f5): Earlier Carrel versions reject the invitation, because they compute a different
    /// stamp.
    Invitation createForStudent(RegisteredUser user) {
        return sign(
                STUDENT_TYPE + " " + user.user() + " " + LocalUnusedAccounts.stamp(user),
                DEFAULT_LIFETIME,
                clock.millis());
    }

    /// Creates an invitation for a group, such as a class. Anyone who has the link can create an account in the
    /// group, until the group has `places` members.
    public Invitation createForGroup(String group, int places, Duration lifetime) throws IOException {
        require(places > 0 && places <= MAX_PLACES, "a group invitation must be for 1 to " + MAX_PLACES + " users");
        require(!group.equals(Account.ADMIN_GROUP), "a group invitation cannot be used to create administrators");
        return sign(GROUP_TYPE + " " + group + " " + places, lifetime, groupLinks.issue(group));
    }

    /// Revokes all existing invitation links for a group, on every gateway.
    public void revokeGroupLinks(String group) throws IOException {
        groupLinks.revoke(group);
    }

    public Status find(String code) {
        return read(code).<Status>map(this::find).orElseGet(Status.Invalid::new);
    }

    /// Accepts an invitation and sets the user's password.
    /// @param name the user name that the new user chose. Only group invitations use this parameter
    public Outcome accept(String code, String name, String password) throws IOException, InterruptedException {
        Optional<String[]> read = read(code);
        return switch (find(code)) {
            case Status.Invalid() -> USED;
            case Status.Full(int places) -> new Outcome.Refused(placesTaken(places));
            case Status.Valid(var user) -> {
                Optional<UserId> wanted = user.or(() -> UserId.fromExternalName(Transliteration.toAscii(name)));
                if (wanted.isEmpty())
                    yield new Outcome.Refused(Message.of(
                            "invitation.invalid-name", "Choose a user name that consists of letters and digits."));
                if (user.isEmpty() && inheritsAccess(wanted.get()))
                    yield new Outcome.Refused(
                            Message.plain("This user name is not available. Choose a different name."));
                Optional<Message> weak = PasswordHash.checkStrength(password, wanted.get());
                if (weak.isPresent()) yield new Outcome.Refused(weak.get());
                PasswordHash hash = PasswordHash.of(password);
                // The hash may have waited behind other users, who may have used up the invitation meanwhile.
                Status current = find(code);
                if (current instanceof Status.Invalid) yield USED;
                if (current instanceof Status.Full full) yield new Outcome.Refused(placesTaken(full.places()));
                if (read.orElseThrow()[0].equals(STUDENT_TYPE)) yield acceptAsStudent(read.get(), hash);
                yield toOutcome(
                        user.isPresent()
                                ? users.setPassword(wanted.get(), hash)
                                : users.add(wanted.get(), Optional.of(hash), Set.of(read.orElseThrow()[1])));
            }
        };
    }

    /// The settings may list a new name in advance, but a system account already has an owner.
    private boolean inheritsAccess(UserId name) {
        return (users.wasUsed(name) && hasRightsByName.test(name)) || takesSystemAccount.test(name);
    }

    private Outcome acceptAsStudent(String[] fields, PasswordHash hash) throws IOException, InterruptedException {
        UserId name = new UserId(fields[1]);
        try {
            if (!unused.stampOf(name).equals(Optional.of(fields[2]))) return USED;
        } catch (IOException unreachable) {
            LOG.warn("could not check an invitation user={} cause=\"{}\"", name, unreachable.getMessage());
            return new Outcome.Refused(
                    Message.of("invitation.unchecked", "Some servers have not responded yet; try again in a moment."));
        }
        Optional<RegisteredUser> user = users.user(name).filter(it -> matches(fields, it));
        return user.isPresent() && users.setPasswordIfUnchanged(user.get(), hash)
                ? toOutcome(new UserService.Outcome.Done(user.get()))
                : USED;
    }

    /// Returns whether accepting an invitation also signs this user in.
    public boolean signsIn(UserId user) {
        return !users.mustSignInAtProvider(user);
    }

    private Outcome toOutcome(UserService.Outcome outcome) {
        return switch (outcome) {
            case UserService.Outcome.Done(var user) ->
                users.account(user.user()).<Outcome>map(Outcome.Accepted::new).orElse(ACCOUNT_INACTIVE);
            case UserService.Outcome.Unknown() -> ACCOUNT_INACTIVE;
            case UserService.Outcome.Refused(var reason) -> new Outcome.Refused(reason);
        };
    }

    static Message placesTaken(int places) {
        return Message.of(
                "invitation.full",
                "All {count} places on this invitation link are taken. Contact the person who" + " sent you the link.",
                places);
    }

    private Status find(String[] fields) {
        if (fields[0].equals(GROUP_TYPE)) {
            if (groupLinks.isRevoked(fields[1], Long.parseLong(fields[4]))) return new Status.Invalid();
            int places = Integer.parseInt(fields[2]);
            long taken = users.list().stream()
                    .filter(it -> it.groups().contains(fields[1]))
                    .count();
            return taken < places ? new Status.Valid(Optional.empty()) : new Status.Full(places);
        }
        return users.user(new UserId(fields[1]))
                .filter(RegisteredUser::isActive)
                .filter(it -> matches(fields, it))
                .<Status>map(it -> new Status.Valid(Optional.of(it.user())))
                .orElseGet(Status.Invalid::new);
    }

    private boolean matches(String[] fields, RegisteredUser user) {
        if (fields[0].startsWith(RESET_TYPE_PREFIX)
                && !isResetCurrent.test(user.user(), fields[0].substring(RESET_TYPE_PREFIX.length()))) return false;
        return fields[0].equals(STUDENT_TYPE)
                ? user.isInvited() && LocalUnusedAccounts.stamp(user).equals(fields[2])
                : accountStamp(user).equals(fields[2]);
    }

    /// Returns a value that changes when the user's password is set, or when another person gets the same user
    /// name.
    private static String accountStamp(RegisteredUser user) {
        return Account.stampOf(user.generation() + " " + user.since() + " "
                + user.administered().passwordHash().orElse(""));
    }

    private Invitation sign(String fields, Duration lifetime, long serial) {
        require(
                lifetime.isPositive() && lifetime.compareTo(MAX_LIFETIME) <= 0,
                "an invitation can be valid for at most 60 days");
        Instant now = clock.instant();
        Instant expires = Instant.ofEpochSecond(now.plus(lifetime).getEpochSecond());
        String text = fields + " " + expires.getEpochSecond() + " " + serial;
        return new Invitation(signer.sign(PURPOSE, text), expires);
    }

    /// Verifies a code, and returns its five fields: the invitation type, two type-specific values, the expiry time
    /// in seconds, and the serial number.
    private Optional<String[]> read(String code) {
        return signer.verify(PURPOSE, code)
                .map(text -> text.split(" ", -1))
                .filter(fields -> fields.length == 5)
                .filter(fields -> clock.instant().isBefore(Instant.ofEpochSecond(Long.parseLong(fields[3]))));
    }
}
