package org.carrel.feature.courses.model;

import static org.carrel.domain.Require.require;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Warm;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;

/// People who come at one time, each for a session of each of some apps.
/// @param groups  whose members they are; may be none
/// @param apps    at least one, each once
/// @param people  who are expected, 1 to `Warm.MOST`
/// @param warm    whether their sessions are started before they come, where an app's can be
/// @param reserve percent of the memory and cores of the settings that a session is counted with while it takes place,
///                `RESERVE_LEAST` to `RESERVE_ALL`. What a session may take stays.
public record Course(
        String id,
        String title,
        List<String> groups,
        List<AppId> apps,
        int people,
        Schedule schedule,
        boolean warm,
        int reserve) {
    public static final int RESERVE_ALL = 100;
    /// To promise a machine more than twice is for who writes the settings.
    public static final int RESERVE_LEAST = 50;

    public Course {
        groups = groups.stream().distinct().toList();
        apps = apps.stream().distinct().toList();
        require(!apps.isEmpty(), "apps: choose at least one app");
        require(people >= 1 && people <= Warm.MOST, "people: must be between 1 and " + Warm.MOST + ", not " + people);
        require(
                reserve >= RESERVE_LEAST && reserve <= RESERVE_ALL,
                "reserve: must be between " + RESERVE_LEAST + " and " + RESERVE_ALL + " percent, not " + reserve);
    }

    public boolean includes(Principal person) {
        return groups.stream().anyMatch(person.groups()::contains);
    }

    /// Whether one of its people has this for it. Without groups its people are whoever comes.
    public boolean isOwn(SessionKey session, Set<Owner> members) {
        return apps.contains(session.app())
                && (groups.isEmpty() ? !(session.owner() instanceof Owner.OfApp) : members.contains(session.owner()));
    }

    public Course reserving(int percent) {
        return new Course(id, title, groups, apps, people, schedule, warm, percent);
    }

    /// Where several that take place together have an app, the one that reserves least counts.
    public static App prepared(App app, List<Course> together) {
        return together.stream()
                .filter(course -> course.apps.contains(app.id()) && course.reserve < RESERVE_ALL)
                .map(Course::reserve)
                .min(Comparator.naturalOrder())
                .map(app::reserving)
                .orElse(app);
    }
}
