package org.carrel.feature.users;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.UserInvitations.Invitation;
import org.carrel.feature.users.api.StudentClass;
import org.carrel.feature.users.roster.Roster.Person;
import org.carrel.feature.users.roster.RosterImport;
import org.carrel.feature.users.roster.RosterImport.Action;
import org.carrel.feature.users.roster.RosterImport.Step;

/// Imports a class list into a course. The import ignores the list's groups, never changes the details of an existing
/// account, and reveals only details that the course itself has stored.
final class LecturerImport implements RosterImporter {
    private final UserAdministration users;
    private final LocalUnusedAccounts unused;
    private final StudentClass course;
    private final RosterImport matcher;
    private int freePlaces;

    LecturerImport(UserAdministration users, LocalUnusedAccounts unused, StudentClass course) {
        this.users = users;
        this.unused = unused;
        this.course = course;
        matcher = new RosterImport(users.service(), users.file(), Set.of(), Set.of());
        freePlaces = course.freePlaces();
    }

    @Override
    public Step process(Person person, boolean apply) throws IOException, InterruptedException {
        Step step = plan(person);
        if (step.what() == Action.SAME || step.what() == Action.SKIPPED) return step;
        if (freePlaces-- <= 0) return step(person, step.user(), Action.SKIPPED, "the course is full");
        if (!apply) return step;
        if (step.what() == Action.NEW) return create(step);
        if (step.what() == Action.ASKED)
            course.invite(step.user(), person.profile().name());
        else course.enroll(users.service().user(step.user()).orElseThrow().id());
        return step;
    }

    private Step plan(Person person) {
        if (person.password().isPresent())
            return step(person, person.user(), Action.SKIPPED, "only an administrator can import a users file");
        Step match = matcher.plan(person);
        UserId name = match.user();
        boolean isInFile = users.file().find(name).isPresent();
        if (match.what() == Action.SKIPPED && !isInFile)
            return step(
                    person,
                    name,
                    Action.SKIPPED,
                    "a different person has this user name; choose another name in the \"user\" column");
        Optional<RegisteredUser> own = ownUnusedAccount(name);
        if (own.isPresent()) return planAgain(person, own.get());
        if (course.lists(name)) return step(person, name, Action.SAME);
        if (isInFile || match.what() != Action.NEW) return step(person, name, Action.ASKED);
        if (users.service().wasUsed(name))
            return step(
                    person,
                    name,
                    Action.SKIPPED,
                    "this user name was used before; choose another name in the \"user\" column");
        if (course.createsAccounts() && unused.isFree(name) && !course.isListedElsewhere(name))
            return step(person, name, Action.NEW);
        return step(
                person,
                name,
                Action.ASKED,
                "you cannot create this account; the user can accept the invitation after signing in with this name");
    }

    /// Plans a row whose account an earlier import created. A link is sent only to the address from that import.
    private Step planAgain(Person person, RegisteredUser user) {
        UserProfile stored = users.service().profiles().of(user.id());
        List<String> notes = person.profile().or(stored).equals(stored)
                ? List.of()
                : List.of("the stored details are kept; only an administrator can change them");
        return new Step(
                person,
                user.user(),
                course.lists(user.user()) ? Action.SAME : Action.CHANGED,
                Set.of(course.group()),
                stored,
                notes);
    }

    private Step create(Step step) throws IOException, InterruptedException {
        UserService.Outcome outcome = users.service().add(step.user(), Optional.empty(), step.groups());
        if (!(outcome instanceof UserService.Outcome.Done(var user)))
            return step(
                    step.person(),
                    step.user(),
                    Action.SKIPPED,
                    outcome instanceof UserService.Outcome.Refused(var reason)
                            ? reason.text()
                            : "the account was not created");
        course.enroll(user.id());
        users.service().profiles().set(user.id(), step.profile());
        return step;
    }

    private Step step(Person person, UserId user, Action action, String... notes) {
        return new Step(
                person,
                user,
                action,
                action == Action.NEW ? Set.of(course.group()) : Set.of(),
                person.profile(),
                notes.length > 0 ? List.of(notes) : person.notes());
    }

    @Override
    public Optional<RegisteredUser> invitee(Step step) {
        return step.what() == Action.SKIPPED ? Optional.empty() : invitee(step.user());
    }

    Optional<RegisteredUser> invitee(UserId name) {
        return ownUnusedAccount(name)
                .filter(user -> course.lists(name) && user.groups().contains(course.group()));
    }

    private Optional<RegisteredUser> ownUnusedAccount(UserId name) {
        return users.service()
                .user(name)
                .filter(user -> course.created(name)
                        && !course.isListedElsewhere(name)
                        && Set.of(course.group()).containsAll(user.groups())
                        && unused.stampOf(name).isPresent());
    }

    @Override
    public Invitation invite(RegisteredUser user) {
        return users.invitations().createForStudent(user);
    }
}
