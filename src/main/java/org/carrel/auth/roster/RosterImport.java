package org.carrel.auth.roster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.register.UserDesk;
import org.carrel.auth.roster.Roster.Person;
import org.carrel.domain.user.RegisteredUser;

/// What a class list changes: it adds users, and groups to those who are here. It takes nothing away.
public final class RosterImport {
    private final UserDesk users;
    private final UserDirectory file;

    /// @param file users whom it names, who are changed there
    public RosterImport(UserDesk users, UserDirectory file) {
        this.users = users;
        this.file = file;
    }

    public enum What {
        NEW,
        /// is here, and gets more groups
        CHANGED,
        SAME,
        SKIPPED
    }

    /// @param groups that the user is in then
    /// @param why    somebody is skipped; else `""`
    public record Step(Person person, What what, Set<String> groups, String why) {}

    /// @param groups for all of them, beside those of the list
    public List<Step> plan(Roster roster, Set<String> groups) {
        return roster.people().stream().map(it -> step(it, groups)).toList();
    }

    /// @return what became of it
    public List<Step> carryOut(Roster roster, Set<String> groups) throws IOException, InterruptedException {
        List<Step> done = new ArrayList<>();
        for (Step step : plan(roster, groups)) done.add(carryOut(step));
        return done;
    }

    private Step carryOut(Step step) throws IOException, InterruptedException {
        Person person = step.person();
        UserDesk.Outcome outcome = switch (step.what()) {
            case SAME, SKIPPED -> new UserDesk.Outcome.Unknown();
            case CHANGED -> users.groups(person.user(), step.groups());
            case NEW ->
                person.password().isPresent()
                        ? users.takeOver(person.user(), person.password().get(), step.groups())
                        : users.add(person.user(), Optional.empty(), step.groups());
        };
        return outcome instanceof UserDesk.Outcome.Refused(var why)
                ? new Step(person, What.SKIPPED, step.groups(), why)
                : step;
    }

    private Step step(Person person, Set<String> more) {
        Set<String> groups = new TreeSet<>(person.groups());
        groups.addAll(more);
        Optional<RegisteredUser> present = users.user(person.user());
        if (present.isEmpty()) {
            boolean inFile =
                    person.password().isEmpty() && file.find(person.user()).isPresent();
            return inFile
                    ? new Step(
                            person,
                            What.SKIPPED,
                            groups,
                            "this user is defined in the users file and can only be changed in that file")
                    : new Step(person, What.NEW, groups, "");
        }
        Set<String> now = present.get().administered().groups();
        groups.addAll(now);
        if (groups.size() > RegisteredUser.GROUPS_MOST)
            return new Step(person, What.SKIPPED, groups, "this user would be in more than 64 groups");
        return new Step(person, groups.equals(now) ? What.SAME : What.CHANGED, groups, "");
    }
}
