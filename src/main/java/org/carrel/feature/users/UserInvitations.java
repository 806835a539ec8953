package org.carrel.feature.users;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.auth.Account;
import org.carrel.auth.GroupInvitations;
import org.carrel.auth.Signer;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserDesk;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;

/// Links by which people choose their password. Signed, and kept nowhere: a user's own holds until somebody has chosen
/// a password with it, one for a group until that group is full or its links are ended.
public final class UserInvitations {
    public static final Duration USUAL_LIFE = Duration.ofDays(7);
    public static final Duration LONGEST_LIFE = Duration.ofDays(60);
    public static final int PLACES_MOST = 1_000;
    private static final String PURPOSE = "invitation of a user";
    private static final String ONE = "user";
    private static final String MANY = "group";
    private static final Outcome GONE =
            new Outcome.Refused("Your account is no longer active. Contact an administrator.");

    private final Signer signer;
    private final UserDesk users;
    private final GroupInvitations groupLinks;
    private final Predicate<UserId> hasRightsByName;
    private final InstantSource clock;

    /// @param hasRightsByName whether the settings give this name something that a newcomer would get too
    public UserInvitations(
            Signer signer,
            UserDesk users,
            GroupInvitations groupLinks,
            Predicate<UserId> hasRightsByName,
            InstantSource clock) {
        this.signer = signer;
        this.users = users;
        this.groupLinks = groupLinks;
        this.hasRightsByName = hasRightsByName;
        this.clock = clock;
    }

    /// @param code to be opened at `/invitation?code=…`; whoever has it can come in
    public record Invitation(String code, Instant expires) {}

    public sealed interface Found {
        /// @param user who chooses a password; empty: somebody new, who chooses a name too
        record Open(Optional<UserId> user) implements Found {}

        /// too late, used already, or none at all: the same to whoever has it
        record Over() implements Found {}

        /// @param places which are all taken
        record Full(int places) implements Found {}
    }

    public sealed interface Outcome {
        record Welcome(Account account) implements Outcome {}

        /// @param why a sentence with the next step
        record Refused(String why) implements Outcome {}
    }

    /// For somebody who was added, or has forgotten the password.
    public Invitation of(RegisteredUser user, Duration life) {
        return signed(ONE + " " + user.user() + " " + standing(user), life, clock.millis());
    }

    /// For a class: whoever has it becomes a user in the group, until it has so many members.
    public Invitation into(String group, int places, Duration life) throws IOException {
        require(places > 0 && places <= PLACES_MOST, "a group invitation must be for 1 to " + PLACES_MOST + " users");
        require(!group.equals(Account.ADMIN_GROUP), "a group invitation cannot be used to create administrators");
        return signed(MANY + " " + group + " " + places, life, groupLinks.issue(group));
    }

    /// All links into a group that were made until now, at every gateway.
    public void end(String group) throws IOException {
        groupLinks.revoke(group);
    }

    public Found find(String code) {
        return read(code).<Found>map(this::find).orElseGet(Found.Over::new);
    }

    /// @param name as typed, for somebody new
    public Outcome accept(String code, String name, String password) throws IOException, InterruptedException {
        Optional<String[]> read = read(code);
        return switch (find(code)) {
            case Found.Over() ->
                new Outcome.Refused("This link has expired or has already been used. Ask for a new link.");
            case Found.Full(int places) ->
                new Outcome.Refused("All " + places
                        + " places on this invitation link are taken. Contact the person who sent you the link.");
            case Found.Open(var user) -> {
                Optional<UserId> wanted = user.or(() -> UserId.ofClient(Transliteration.latin(name)));
                if (wanted.isEmpty())
                    yield new Outcome.Refused("Choose a user name that consists of letters and digits.");
                if (user.isEmpty() && users.wasUsed(wanted.get()) && hasRightsByName.test(wanted.get()))
                    yield new Outcome.Refused("This user name is not available. Choose a different name.");
                Optional<String> weak = PasswordHash.objection(password, wanted.get());
                if (weak.isPresent()) yield new Outcome.Refused(weak.get());
                PasswordHash hash = PasswordHash.of(password);
                yield said(
                        user.isPresent()
                                ? users.password(wanted.get(), hash)
                                : users.add(wanted.get(), Optional.of(hash), Set.of(read.orElseThrow()[1])));
            }
        };
    }

    /// Whether accepting an invitation also signs this user in.
    public boolean signsIn(UserId user) {
        return !users.mustSignInAtProvider(user);
    }

    private Outcome said(UserDesk.Outcome outcome) {
        return switch (outcome) {
            case UserDesk.Outcome.Done(var user) ->
                users.account(user.user()).<Outcome>map(Outcome.Welcome::new).orElse(GONE);
            case UserDesk.Outcome.Unknown() -> GONE;
            case UserDesk.Outcome.Refused(var why) -> new Outcome.Refused(why);
        };
    }

    private Found find(String[] words) {
        if (words[0].equals(MANY)) {
            if (groupLinks.isRevoked(words[1], Long.parseLong(words[4]))) return new Found.Over();
            int places = Integer.parseInt(words[2]);
            long taken = users.list().stream()
                    .filter(it -> it.groups().contains(words[1]))
                    .count();
            return taken < places ? new Found.Open(Optional.empty()) : new Found.Full(places);
        }
        return users.user(new UserId(words[1]))
                .filter(RegisteredUser::isActive)
                .filter(it -> standing(it).equals(words[2]))
                .<Found>map(it -> new Found.Open(Optional.of(it.user())))
                .orElseGet(Found.Over::new);
    }

    /// Another one once a password was chosen, or the name went to somebody else.
    private static String standing(RegisteredUser user) {
        return Account.stampOf(user.generation() + " " + user.since() + " "
                + user.administered().passwordHash().orElse(""));
    }

    private Invitation signed(String words, Duration life, long serial) {
        require(
                life.isPositive() && life.compareTo(LONGEST_LIFE) <= 0,
                "an invitation can be valid for at most 60 days");
        Instant now = clock.instant();
        Instant expires = Instant.ofEpochSecond(now.plus(life).getEpochSecond());
        String text = words + " " + expires.getEpochSecond() + " " + serial;
        return new Invitation(signer.sign(PURPOSE, text), expires);
    }

    /// @return what it is, two words about it, when it ends (seconds) and its serial number
    private Optional<String[]> read(String code) {
        return signer.verify(PURPOSE, code)
                .map(text -> text.split(" ", -1))
                .filter(words -> words.length == 5)
                .filter(words -> clock.instant().isBefore(Instant.ofEpochSecond(Long.parseLong(words[3]))));
    }
}
