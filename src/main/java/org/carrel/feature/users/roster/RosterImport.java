package org.carrel.feature.users.roster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.roster.Roster.Person;

/// Imports a class list by creating users, and by adding groups and profiles to existing users. An import never removes
/// anything, so it can be repeated after an interruption.
public final class RosterImport {
    private final UserService users;
    private final UserDirectory usersFile;
    private final Set<String> groupsForAll;
    private final Set<String> knownGroups;
    private final Map<String, String> spellings = new HashMap<>();
    private final Map<String, List<UserId>> usersByEmail = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /// @param usersFile the users file, whose users an import cannot change
    /// @param knownGroups the group names that keep their spelling. All other group names in the class list are
    ///     converted to lower case
    public RosterImport(UserService users, UserDirectory usersFile, Set<String> groupsForAll, Set<String> knownGroups) {
        this.users = users;
        this.usersFile = usersFile;
        this.groupsForAll = groupsForAll;
        this.knownGroups = new TreeSet<>(knownGroups);
        this.knownGroups.addAll(groupsForAll);
        this.knownGroups.forEach(group -> spellings.put(group.toLowerCase(Locale.ROOT), group));
        for (RegisteredUser user : users.list()) {
            String email = users.profiles().of(user.id()).email();
            if (!email.isEmpty())
                usersByEmail.computeIfAbsent(email, _ -> new ArrayList<>()).add(user.user());
        }
    }

    public enum Action {
        NEW,
        /// The user exists, and gets more groups or a different profile.
        CHANGED,
        /// A lecturer invites the user to a course. The account does not change.
        ASKED,
        SAME,
        SKIPPED
    }

    /// The planned or completed change for one person.
    /// @param groups the user's groups after the import
    /// @param profile the user's profile after the import
    /// @param notes the reason why the person is skipped, or warnings to show in the preview
    public record Step(
            Person person, UserId user, Action what, Set<String> groups, UserProfile profile, List<String> notes) {
        public boolean changesUser() {
            return what == Action.NEW || what == Action.CHANGED;
        }

        private Step skipped(String reason) {
            return new Step(person, user, Action.SKIPPED, person.groups(), person.profile(), List.of(reason));
        }
    }

    public Step plan(Person person) {
        List<UserId> sameEmail = usersByEmail.getOrDefault(person.profile().email(), List.of());
        UserId name = person.derived() && sameEmail.size() == 1 ? sameEmail.getFirst() : person.user();
        Step step = users.user(name).map(user -> update(person, user)).orElseGet(() -> create(person, sameEmail));
        if (person.password().isEmpty() && usersFile.find(name).isPresent())
            return step.skipped("this user is defined in the users file and can only be changed in that file");
        return step.groups().size() > RegisteredUser.MAX_GROUPS ? step.skipped(RosterBuilder.TOO_MANY_GROUPS) : step;
    }

    public Step apply(Person person) throws IOException, InterruptedException {
        Step step = plan(person);
        if (!step.changesUser()) return step;
        return switch (save(step)) {
            case UserService.Outcome.Done(var user) -> {
                users.profiles().set(user.id(), step.profile());
                yield step;
            }
            case UserService.Outcome.Refused(var reason) -> step.skipped(reason.text());
            case UserService.Outcome.Unknown() -> step.skipped("this user was removed during the import");
        };
    }

    private UserService.Outcome save(Step step) throws IOException, InterruptedException {
        if (step.what() == Action.CHANGED) return users.setGroups(step.user(), step.groups());
        Optional<PasswordHash> password = step.person().password();
        return password.isPresent()
                ? users.importFromUsersFile(step.user(), password.get(), step.groups())
                : users.add(step.user(), password, step.groups());
    }

    private Step create(Person person, List<UserId> sameEmail) {
        List<String> notes = new ArrayList<>(person.notes());
        if (!sameEmail.isEmpty())
            notes.add("the existing user " + sameEmail.getFirst() + " has the same email address");
        return new Step(person, person.user(), Action.NEW, groupsOf(person), person.profile(), notes);
    }

    private Step update(Person person, RegisteredUser user) {
        UserProfile stored = users.profiles().of(user.id());
        Set<String> groups = groupsOf(person);
        // The row may describe a different person with the same name. If its email address were stored, that person
        // would receive the invitation and gain the account.
        boolean isUnverified = user.isInvited()
                && stored.email().isEmpty()
                && !person.profile().email().isEmpty()
                && !sharesIdentifier(person.profile(), stored)
                && !groups.containsAll(user.administered().groups());
        UserProfile profile = isUnverified ? stored : person.profile().or(stored);
        groups.addAll(user.administered().groups());
        boolean same = groups.equals(user.administered().groups()) && profile.equals(stored);
        List<String> notes = new ArrayList<>(person.notes());
        if (!user.isActive() && !user.mustSignInAgain()) notes.add("this user is disabled");
        if (isUnverified)
            notes.add(
                    "an invited user with other groups already has this name, so the email address is not used; check that this is the same person");
        else if (profile.contradicts(stored)) notes.add("replaces the stored details (" + stored.describe() + ")");
        else if (!same && person.derived() && !sharesIdentifier(person.profile(), stored))
            notes.add("matched to an existing user by name only; check that this is the same person");
        Step step = new Step(person, user.user(), same ? Action.SAME : Action.CHANGED, groups, profile, notes);
        if (!isDifferentPerson(person, stored)) return step;
        return step.skipped(user.user() + " is already the user name of a different person (" + stored.describe()
                + "); " + (person.derived() ? RosterBuilder.CHOOSE_NAME : "choose a different user name"));
    }

    /// Returns whether the person in the class list is someone other than the existing user with the same user
    /// name. Real names and email addresses can change. A mismatch therefore counts only if no other detail, such
    /// as the student number, shows that the two are the same person.
    private static boolean isDifferentPerson(Person person, UserProfile stored) {
        UserProfile listed = person.profile();
        if (!listed.contradicts(stored) || sharesIdentifier(listed, stored)) return false;
        return person.derived() || !listed.agreesOn(UserProfile::name, stored);
    }

    private static boolean sharesIdentifier(UserProfile listed, UserProfile stored) {
        return listed.agreesOn(UserProfile::email, stored) || listed.agreesOn(UserProfile::number, stored);
    }

    private Set<String> groupsOf(Person person) {
        Set<String> groups = new TreeSet<>(groupsForAll);
        for (String group : person.groups()) {
            String lower = group.toLowerCase(Locale.ROOT);
            boolean isExact = person.password().isPresent() || knownGroups.contains(group);
            groups.add(isExact ? group : spellings.getOrDefault(lower, lower));
        }
        return groups;
    }
}
