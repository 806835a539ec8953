package org.carrel.feature.courses.teaching;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.user.AccountId;

/// One account's place in one course, in the replicated store. A role is in force if it was both offered and accepted,
/// so leaving or being removed wins over a concurrent change. The component names are stored and must not change.
/// @param offered the names of the roles that a lecturer has offered
/// @param accepted the names of the roles that the user has accepted
/// @param created whether the course created the account
/// @param listedName the real name that the class list gave for an existing account, or `""`
/// @param confirmation identifies the email address that the student has confirmed; see `RecoveryAddresses`
public record Enrollment(
        String course,
        AccountId account,
        Rights offered,
        Rights accepted,
        boolean created,
        Latest<String> listedName,
        Latest<String> confirmation)
        implements Dependent {
    private static final Latest<String> NO_TEXT = Latest.initial("");

    static Enrollment none(String course, AccountId account) {
        return new Enrollment(course, account, Rights.NONE, Rights.NONE, false, NO_TEXT, NO_TEXT);
    }

    String key() {
        return course + "/" + account;
    }

    /// Returns the offered role. Of two concurrent offers, the role with fewer rights counts.
    Optional<CourseRole> offeredRole() {
        return Stream.of(CourseRole.values())
                .filter(role -> offered.get(role.name()).inForce())
                .findFirst();
    }

    Optional<CourseRole> role() {
        return offeredRole().filter(role -> accepted.get(role.name()).inForce());
    }

    /// Returns whether the user is a member or is invited.
    boolean isListed() {
        return offeredRole().isPresent();
    }

    boolean is(CourseRole wanted) {
        return role().equals(Optional.of(wanted));
    }

    Enrollment offer(CourseRole role, String name, String by) {
        return withRoles(offered.set(Set.of(role.name()), by), accepted.set(Set.of(), by), name, by);
    }

    /// Also revokes an acceptance that this node has not yet received, so that it cannot count for a later offer.
    Enrollment end(String by) {
        Rights revoked = accepted;
        for (String role : offered.inForce()) revoked = revoked.revoke(role, by);
        return withRoles(offered.set(Set.of(), by), revoked, "", by);
    }

    private Enrollment withRoles(Rights nextOffered, Rights nextAccepted, String name, String by) {
        return new Enrollment(
                course, account, nextOffered, nextAccepted, created, listedName.set(name, by), confirmation);
    }

    Enrollment accept(String by) {
        return new Enrollment(
                course, account, offered, accepted.set(offered.inForce(), by), created, listedName, confirmation);
    }

    Enrollment asCreated() {
        return new Enrollment(course, account, offered, accepted, true, listedName, confirmation);
    }

    Enrollment confirm(String stamp, String by) {
        return new Enrollment(course, account, offered, accepted, created, listedName, confirmation.set(stamp, by));
    }

    Enrollment withoutDetails() {
        return new Enrollment(course, account, offered, accepted, created, NO_TEXT, NO_TEXT);
    }

    Enrollment merged(Enrollment other) {
        return new Enrollment(
                course,
                account,
                offered.merged(other.offered),
                accepted.merged(other.accepted),
                created || other.created,
                listedName.merged(other.listedName),
                confirmation.merged(other.confirmation));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of();
    }

    /// An offer that has lost to a concurrent offer of a lower role counts as revoked.
    @Override
    public Map<String, Right> editedRights() {
        Map<String, Right> roles = new HashMap<>();
        for (CourseRole role : CourseRole.values()) {
            Right offer = offered.get(role.name());
            roles.put("role " + role.word(), offeredRole().equals(Optional.of(role)) ? offer : offer.revoke(""));
        }
        return roles;
    }
}
