package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.Require;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;

/// An account in the user registry. The user either signed in through an identity provider or was added in Carrel.
///
/// Nodes replicate this record and merge each field separately. Removing the user, disabling the user or revoking a
/// group membership wins over any concurrent change. The component names are stored on disk and must not change.
/// @param user the current user name. After a name conflict, it can differ from the name in `id`
/// @param generation how many earlier accounts had the same original name
/// @param since when the user was added or first signed in
/// @param subject the user's ID at an identity provider; empty if the user signs in with a password in Carrel
/// @param seen the last sign-in, rounded down to the hour
public record RegisteredUser(
        AccountId id,
        UserId user,
        int generation,
        Instant since,
        Optional<Subject> subject,
        Provided provided,
        Administered administered,
        Instant seen)
        implements Edited {
    public static final int MAX_GROUPS = 64;
    public static final int MAX_REFRESH_TOKEN_LENGTH = 8_192;

    private static final int MAX_HASH_LENGTH = 256;
    private static final Pattern GROUP = Pattern.compile("[A-Za-z0-9_.@-]{1,64}");
    /// COMPAT(c597d6f5): A new password or token gets a revision above `legacyRevision` plus this margin.
    ///
    /// When a node is upgraded from an earlier Carrel version, it imports its old copy of the value. That copy's
    /// revision is only slightly above `legacyRevision`, so the new value wins.
    private static final long LEGACY_MARGIN = 10_000;

    private static final Latest<String> NO_TEXT = Latest.initial("");

    public RegisteredUser {
        require(generation >= 0, "a user's generation number cannot be negative");
        // Keep only the fact that the user was removed. It stops a node with outdated data from restoring the user.
        if (administered.removed) provided = Provided.NOTHING;
    }

    /// The attributes that the identity provider reports.
    /// @param allowed revoked while the provider reports the user as disabled or unknown
    /// @param reason why `allowed` was last revoked
    /// @param sealedToken the encrypted refresh token, or `""`; only gateways have it
    /// @param legacyRevision the revision of these attributes for nodes that run earlier versions; see
    ///     `legacy.LegacyRights`. COMPAT(c597d6f5)
    public record Provided(
            Rights memberships, Right allowed, Latest<String> reason, Latest<String> sealedToken, long legacyRevision) {
        /// If `reason` starts with this prefix, the user can end the suspension by signing in again.
        /// COMPAT(c597d6f5): Earlier Carrel versions treat it as an ordinary suspension.
        public static final String SIGN_IN_REQUIRED = "the user must sign in again: ";

        public static final Provided NOTHING = new Provided(Rights.NONE, Right.GIVEN, NO_TEXT, NO_TEXT, 0);

        public Provided {
            requireGroupNames(memberships);
            require(
                    sealedToken.value().length() <= MAX_REFRESH_TOKEN_LENGTH,
                    "the refresh token is longer than " + MAX_REFRESH_TOKEN_LENGTH + " characters");
        }

        /// Returns a copy for a user whom the identity provider has just confirmed. The copy has the given
        /// groups and is not suspended.
        public Provided confirmed(Set<String> groups, Optional<String> refreshToken, String by) {
            Latest<String> token = sealedToken.setAbove(legacyRevision + LEGACY_MARGIN, refreshToken.orElse(""), by);
            return new Provided(
                    memberships.set(requireWithinGroupLimit(groups), by),
                    allowed.set(true, by),
                    reason,
                    token,
                    legacyRevision + (token.equals(sealedToken) ? 0 : 1));
        }

        public Provided suspended(String explanation, String by) {
            return new Provided(
                    memberships, allowed.revoke(by), reason.set(explanation, by), sealedToken, legacyRevision);
        }

        /// Returns the Carrel groups to which the user's provider groups are mapped.
        public Set<String> groups() {
            return memberships.inForce();
        }

        /// Returns the reason for the suspension, or empty if the user is not suspended.
        public Optional<String> suspensionReason() {
            return allowed.inForce() ? Optional.empty() : Optional.of(reason.value());
        }

        public Optional<String> refreshToken() {
            return nonEmpty(sealedToken);
        }

        private Provided merged(Provided other) {
            return new Provided(
                    memberships.merged(other.memberships),
                    allowed.merged(other.allowed),
                    reason.merged(other.reason),
                    sealedToken.merged(other.sealedToken),
                    Math.max(legacyRevision, other.legacyRevision));
        }
    }

    /// The attributes that administrators and the users themselves have set.
    /// @param password the password hash, or `""`; only gateways have it
    /// @param legacyRevision the revision of these attributes for nodes that run earlier versions; see
    ///     `legacy.LegacyRights`. COMPAT(c597d6f5)
    public record Administered(
            boolean removed, Right enabled, Rights memberships, Latest<String> password, long legacyRevision) {
        public static final Administered NEW = new Administered(false, Right.GIVEN, Rights.NONE, NO_TEXT, 0);

        public Administered {
            if (removed) {
                enabled = Right.NEVER_GIVEN;
                memberships = Rights.NONE;
                password = NO_TEXT;
            }
            requireGroupNames(memberships);
            require(password.value().length() <= MAX_HASH_LENGTH, "the password hash is too long");
        }

        public Administered withGroups(Set<String> groups, String by) {
            return new Administered(
                    removed, enabled, memberships.set(requireWithinGroupLimit(groups), by), password, legacyRevision);
        }

        public Administered withoutGroup(String group, String by) {
            return new Administered(removed, enabled, memberships.revoke(group, by), password, legacyRevision);
        }

        public Administered withPassword(String hash, Instant now, String by) {
            Latest<String> next =
                    password.setAbove(Math.max(legacyRevision + LEGACY_MARGIN, password.rankAt(now)), hash, by);
            return next.equals(password)
                    ? this
                    : new Administered(removed, enabled, memberships, next, legacyRevision + 1);
        }

        public Administered enable(String by) {
            return new Administered(removed, enabled.grant(by), memberships, password, legacyRevision);
        }

        public Administered disable(String by) {
            return new Administered(removed, enabled.revoke(by), memberships, password, legacyRevision);
        }

        public Administered remove() {
            return new Administered(true, enabled, memberships, password, legacyRevision);
        }

        public State state() {
            if (removed) return State.REMOVED;
            return enabled.inForce() ? State.ACTIVE : State.DISABLED;
        }

        public Set<String> groups() {
            return memberships.inForce();
        }

        public Optional<String> passwordHash() {
            return nonEmpty(password);
        }

        private Administered merged(Administered other) {
            return new Administered(
                    removed || other.removed,
                    enabled.merged(other.enabled),
                    memberships.merged(other.memberships),
                    password.merged(other.password),
                    Math.max(legacyRevision, other.legacyRevision));
        }
    }

    public enum State {
        ACTIVE,
        DISABLED,
        REMOVED
    }

    /// An enabled user without groups or a password, who has never signed in.
    public static RegisteredUser of(AccountId id, int generation, Instant since, Optional<Subject> subject) {
        return new RegisteredUser(
                id, id.originalName(), generation, since, subject, Provided.NOTHING, Administered.NEW, Instant.EPOCH);
    }

    /// @param other another version of the account with the same ID
    public RegisteredUser merged(RegisteredUser other) {
        RegisteredUser first = isOlderThan(other) ? this : other;
        // COMPAT(c597d6f5): Earlier versions may have given two people the same name, and thus the same derived ID. The
        // older account wins.
        if (!subject.equals(other.subject)) return first.withName(id.originalName());
        return new RegisteredUser(
                id,
                id.originalName(),
                generation,
                first.since,
                subject,
                provided.merged(other.provided),
                administered.merged(other.administered),
                seen.isAfter(other.seen) ? seen : other.seen);
    }

    private boolean isOlderThan(RegisteredUser other) {
        int order = since.compareTo(other.since);
        return order != 0 ? order < 0 : subject.toString().compareTo(other.subject.toString()) < 0;
    }

    public boolean isRemoved() {
        return administered.removed;
    }

    /// Whether the user may sign in.
    public boolean isActive() {
        return administered.state() == State.ACTIVE
                && provided.suspensionReason().isEmpty();
    }

    /// Whether the user is suspended only until the next sign-in at the provider.
    public boolean mustSignInAgain() {
        return administered.state() == State.ACTIVE
                && provided.suspensionReason()
                        .filter(explanation -> explanation.startsWith(Provided.SIGN_IN_REQUIRED))
                        .isPresent();
    }

    /// Whether the user must still choose a password before signing in.
    public boolean isInvited() {
        return isActive() && subject.isEmpty() && administered.passwordHash().isEmpty();
    }

    /// At most `MAX_GROUPS` groups: first those given in Carrel, then those of the provider.
    public Set<String> groups() {
        return Stream.concat(new TreeSet<>(administered.groups()).stream(), new TreeSet<>(provided.groups()).stream())
                .distinct()
                .limit(MAX_GROUPS)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Returns a copy without the password hash and refresh token, for nodes that do not handle sign-ins.
    public RegisteredUser withoutSecrets() {
        return with(new Provided(
                        provided.memberships, provided.allowed, provided.reason, NO_TEXT, provided.legacyRevision))
                .with(new Administered(
                        administered.removed,
                        administered.enabled,
                        administered.memberships,
                        NO_TEXT,
                        administered.legacyRevision));
    }

    public RegisteredUser withName(UserId name) {
        return new RegisteredUser(id, name, generation, since, subject, provided, administered, seen);
    }

    public RegisteredUser with(Provided other) {
        return new RegisteredUser(id, user, generation, since, subject, other, administered, seen);
    }

    public RegisteredUser with(Administered other) {
        return new RegisteredUser(id, user, generation, since, subject, provided, other, seen);
    }

    public RegisteredUser seen(Instant at) {
        return new RegisteredUser(id, user, generation, since, subject, provided, administered, at);
    }

    /// Throws an exception if there are more than `MAX_GROUPS` groups. Merges skip this check, because two valid
    /// changes can together exceed the limit.
    private static Set<String> requireWithinGroupLimit(Set<String> groups) {
        require(groups.size() <= MAX_GROUPS, "a user can be in at most " + MAX_GROUPS + " groups");
        return groups;
    }

    private static void requireGroupNames(Rights memberships) {
        memberships.members().keySet().forEach(group -> Require.matching(GROUP, group, "a group name"));
    }

    private static Optional<String> nonEmpty(Latest<String> text) {
        return Optional.of(text.value()).filter(it -> !it.isEmpty());
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return administered.removed ? Map.of() : Map.of("password", administered.password);
    }

    @Override
    public Map<String, Right> editedRights() {
        Map<String, Right> rights = new HashMap<>(administered.memberships.named("group"));
        rights.put("enabled", administered.enabled);
        return rights;
    }

    @Override
    public Optional<String> displayName() {
        return Optional.of(user.value());
    }

    @Override
    public boolean wasDeleted() {
        return administered.removed;
    }
}
