package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.Require;

/// A user whom no file names: somebody for whom a provider vouched, or who was added here.
///
/// Every node keeps them all, and two that couldn't hear each other may both have changed one. So what the provider
/// says and what is said here are two parts, of which the newer revision counts: a new group in the directory doesn't
/// undo that an administrator disabled somebody.
/// @param generation rises when a removed user's name goes to somebody new
/// @param since      the first sign-in, or when the user was added
/// @param subject    who it is at a provider; empty: signs in by a password of Carrel's own
/// @param seen       the last sign-in, to the hour
public record RegisteredUser(
        UserId user,
        int generation,
        Instant since,
        Optional<Subject> subject,
        Provided provided,
        Administered administered,
        Instant seen) {
    public static final int GROUPS_MOST = 64;
    public static final int REFRESH_TOKEN_MOST = 8_192;
    private static final int HASH_MOST = 256;
    private static final Pattern GROUP = Pattern.compile("[A-Za-z0-9_.@-]{1,64}");

    public RegisteredUser {
        require(generation >= 0, "a user's generation number cannot be negative");
    }

    /// What the provider says.
    /// @param groups       those that the settings map, by their names here
    /// @param out          why nobody is let in as this user: the directory said so
    /// @param refreshToken by which it is asked again, sealed; only gateways have it
    public record Provided(long revision, Set<String> groups, Optional<String> out, Optional<String> refreshToken) {
        public static final Provided NOTHING = new Provided(0, Set.of(), Optional.empty(), Optional.empty());

        public Provided {
            groups = checked(groups);
            require(
                    refreshToken.map(String::length).orElse(0) <= REFRESH_TOKEN_MOST,
                    "the refresh token is longer than " + REFRESH_TOKEN_MOST + " characters");
        }

        private Provided newer(Provided other) {
            return isNewer(revision, content(), other.revision, other.content()) ? this : other;
        }

        private String content() {
            return refreshToken.orElse("") + " " + sorted(groups) + " " + out.orElse("");
        }
    }

    /// What administrators and users themselves say.
    /// @param passwordHash only gateways have it
    public record Administered(long revision, State state, Set<String> groups, Optional<String> passwordHash) {
        public Administered {
            groups = checked(groups);
            require(passwordHash.map(String::length).orElse(0) <= HASH_MOST, "the password hash is too long");
        }

        private Administered newer(Administered other) {
            return isNewer(revision, content(), other.revision, other.content()) ? this : other;
        }

        private String content() {
            return passwordHash.orElse("") + " " + state + " " + sorted(groups);
        }
    }

    public enum State {
        ACTIVE,
        DISABLED,
        /// kept, so that no node that missed it brings the user back
        REMOVED
    }

    /// The user by the knowledge of two nodes: the same whichever of them reckons.
    ///
    /// When the name went to different people, it is whose it was first.
    public RegisteredUser merged(RegisteredUser other) {
        if (generation != other.generation) return generation > other.generation ? this : other;
        if (!subject.equals(other.subject)) return isBefore(other) ? this : other;
        return new RegisteredUser(
                user,
                generation,
                since.isBefore(other.since) ? since : other.since,
                subject,
                provided.newer(other.provided),
                administered.newer(other.administered),
                seen.isAfter(other.seen) ? seen : other.seen);
    }

    private boolean isBefore(RegisteredUser other) {
        int order = since.compareTo(other.since);
        return order != 0 ? order < 0 : subject.toString().compareTo(other.subject.toString()) < 0;
    }

    public boolean isRemoved() {
        return administered.state == State.REMOVED;
    }

    /// whether anybody is let in as this user
    public boolean isActive() {
        return administered.state == State.ACTIVE && provided.out.isEmpty();
    }

    /// Those given here first, then those of the provider, at most `GROUPS_MOST`.
    public Set<String> groups() {
        return Stream.concat(new TreeSet<>(administered.groups).stream(), new TreeSet<>(provided.groups).stream())
                .distinct()
                .limit(GROUPS_MOST)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// The last change of what this user may do.
    public long revision() {
        return Math.max(provided.revision, administered.revision);
    }

    /// For nodes that let nobody in.
    public RegisteredUser withoutSecrets() {
        return with(new Provided(provided.revision, provided.groups, provided.out, Optional.empty()))
                .with(new Administered(
                        administered.revision, administered.state, administered.groups, Optional.empty()));
    }

    public RegisteredUser with(Provided other) {
        return new RegisteredUser(user, generation, since, subject, other, administered, seen);
    }

    public RegisteredUser with(Administered other) {
        return new RegisteredUser(user, generation, since, subject, provided, other, seen);
    }

    public RegisteredUser seen(Instant at) {
        return new RegisteredUser(user, generation, since, subject, provided, administered, at);
    }

    private static Set<String> checked(Set<String> groups) {
        require(groups.size() <= GROUPS_MOST, "a user can be in at most " + GROUPS_MOST + " groups");
        groups.forEach(group -> Require.matching(GROUP, group, "a group name"));
        return Set.copyOf(groups);
    }

    /// Two changes of one moment must come out alike everywhere, and who knows a secret knows more.
    private static boolean isNewer(long revision, String content, long other, String otherContent) {
        return revision != other ? revision > other : content.compareTo(otherContent) >= 0;
    }

    private static String sorted(Set<String> groups) {
        return String.join(",", new TreeSet<>(groups));
    }
}
