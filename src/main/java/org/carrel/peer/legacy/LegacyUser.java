package org.carrel.peer.legacy;

import static org.carrel.peer.legacy.LegacyRights.changes;
import static org.carrel.peer.legacy.LegacyRights.imported;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.auth.registry.NewAccountIds;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Administered;
import org.carrel.domain.user.RegisteredUser.Provided;
import org.carrel.domain.user.RegisteredUser.State;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;

/// A registered user as earlier Carrel versions store and send it (format 2). The parts `provided` and `administered`
/// each have their own revision number.
public record LegacyUser(
        String user,
        int generation,
        Instant since,
        @Nullable String provider,
        @Nullable String subject,
        @Nullable ProvidedPart provided,
        AdministeredPart administered,
        Instant seen) {
    /// The change count from which a removed user's revision is computed. A removal must have the highest revision,
    /// but it erases the fields that hold the real count.
    private static final long CHANGES_OF_REMOVAL = 1L << 40;

    public record ProvidedPart(
            long revision,
            List<String> groups,
            @Nullable String out,
            @Nullable String refreshToken) {
        ProvidedPart at(long other) {
            return new ProvidedPart(other, groups, out, refreshToken);
        }
    }

    public record AdministeredPart(
            long revision,
            String state,
            List<String> groups,
            @Nullable String passwordHash) {
        AdministeredPart at(long other) {
            return new AdministeredPart(other, state, groups, passwordHash);
        }

        private long differencesFrom(AdministeredPart other) {
            return (state.equals(other.state) ? 0 : 1)
                    + (Objects.equals(passwordHash, other.passwordHash) ? 0 : 1)
                    + Stream.concat(groups.stream(), other.groups.stream())
                            .filter(group -> groups.contains(group) != other.groups.contains(group))
                            .count();
        }
    }

    static LegacyUser of(RegisteredUser user) {
        return new LegacyUser(
                user.user().value(),
                user.generation(),
                user.since(),
                user.subject().map(it -> it.provider().value()).orElse(null),
                user.subject().map(Subject::id).orElse(null),
                user.provided().equals(Provided.NOTHING) ? null : exported(user.provided()),
                exported(user.administered()),
                user.seen());
    }

    /// @throws IllegalArgumentException if the record is invalid
    AccountId id() {
        try {
            return NewAccountIds.of(new UserId(user), generation, Objects.requireNonNull(since), parsedSubject());
        } catch (NullPointerException missing) {
            throw new IllegalArgumentException("the user record is missing a required field", missing);
        }
    }

    /// Merges this legacy record into the current record.
    /// @param known this node's record with the same [#id]
    /// @param previous the last record of this user from the same sender, or this record if there was none
    /// @throws IllegalArgumentException if the record is invalid
    RegisteredUser applyTo(Optional<RegisteredUser> known, LegacyUser previous) {
        RegisteredUser blank = RegisteredUser.of(id(), generation, since, parsedSubject());
        RegisteredUser before =
                known.filter(it -> it.subject().equals(blank.subject())).orElse(blank);
        try {
            Provided ofProvider = provided == null
                    ? before.provided()
                    : apply(
                            before.provided(),
                            provided,
                            Objects.requireNonNullElse(previous.provided, provided),
                            before == blank);
            return blank.with(ofProvider)
                    .with(apply(before.administered(), administered, previous.administered, before == blank))
                    .seen(Objects.requireNonNull(seen));
        } catch (NullPointerException missing) {
            throw new IllegalArgumentException("the user record is missing a required field", missing);
        }
    }

    private static Provided apply(Provided known, ProvidedPart part, ProvidedPart previous, boolean isFirst) {
        ProvidedPart ours = exported(known);
        if (!isFirst && (part.revision < ours.revision || part.equals(ours))) return known;
        long at = part.revision;
        Provided next = new Provided(
                imported(known.memberships(), at, Set.copyOf(part.groups), Set.copyOf(previous.groups)),
                imported(known.allowed(), at, part.out == null, previous.out != null),
                part.out == null ? known.reason() : imported(known.reason(), at, part.out),
                imported(known.sealedToken(), at, Objects.requireNonNullElse(part.refreshToken, "")),
                0);
        ProvidedPart result = exported(next);
        return new Provided(
                next.memberships(),
                next.allowed(),
                next.reason(),
                next.sealedToken(),
                offset(at, result.revision, result.at(at).equals(part)));
    }

    private static Administered apply(
            Administered known, AdministeredPart part, AdministeredPart previous, boolean isFirst) {
        State state = State.valueOf(part.state);
        AdministeredPart ours = exported(known);
        if (!isFirst && (part.revision < ours.revision || part.equals(ours)))
            return state == State.REMOVED ? known.remove() : known;
        long at = part.revision;
        // The sender may be relaying a record from another older node that missed a revocation. Such a record has two
        // differences from the previous one: the missing revocation, and that node's own edit.
        boolean isSingleEdit = part.differencesFrom(previous) == 1;
        Administered next = new Administered(
                known.removed() || state == State.REMOVED,
                imported(
                        known.enabled(), at, state == State.ACTIVE, isSingleEdit && !previous.state.equals(part.state)),
                imported(
                        known.memberships(),
                        at,
                        Set.copyOf(part.groups),
                        Set.copyOf((isSingleEdit ? previous : part).groups)),
                // A sender that missed a new password repeats the old one.
                part.passwordHash == null
                                || part != previous
                                        && part.passwordHash.equals(previous.passwordHash)
                                        && known.passwordHash().isPresent()
                        ? known.password()
                        : imported(known.password(), at, part.passwordHash),
                0);
        AdministeredPart result = exported(next);
        return new Administered(
                next.removed(),
                next.enabled(),
                next.memberships(),
                next.password(),
                offset(at, result.revision, result.at(at).equals(part)));
    }

    /// Computes the offset that turns a change count into a legacy revision number. If merging changed the received
    /// record, the revision increases by one. The older node that sent the record then adopts the merged version.
    private static long offset(long received, long changes, boolean isSame) {
        return received - changes + (isSame ? 0 : 1);
    }

    private static ProvidedPart exported(Provided part) {
        long changes = changes(part.memberships()) + changes(part.allowed());
        return new ProvidedPart(
                part.legacyRevision() + changes,
                sorted(part.groups()),
                part.suspensionReason().orElse(null),
                part.refreshToken().orElse(null));
    }

    private static AdministeredPart exported(Administered part) {
        long changes = part.removed() ? CHANGES_OF_REMOVAL : changes(part.enabled()) + changes(part.memberships());
        return new AdministeredPart(
                part.legacyRevision() + changes,
                part.state().name(),
                sorted(part.groups()),
                part.passwordHash().orElse(null));
    }

    private Optional<Subject> parsedSubject() {
        return provider == null || subject == null
                ? Optional.empty()
                : Optional.of(new Subject(new ProviderId(provider), subject));
    }

    private static List<String> sorted(Set<String> groups) {
        return List.copyOf(new TreeSet<>(groups));
    }
}
