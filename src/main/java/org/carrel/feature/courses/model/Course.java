package org.carrel.feature.courses.model;

import static org.carrel.domain.Require.require;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;

/// A scheduled class in which each participant uses one session of each listed app.
/// @param groups the groups whose members attend; may be empty
/// @param apps the apps that the course uses; not empty and without duplicates
/// @param people the expected number of participants, 1 to `WarmSessionRules.MAX_SESSIONS`
/// @param warm whether to start sessions in advance for apps that support warm sessions
/// @param reserve the percentage of the configured memory and CPU that is reserved for each session during a meeting,
///     from `MIN_RESERVE` to `RESERVE_ALL`. The session's resource limits do not change
/// @param editors whether to start each student's own editors before a meeting
public record Course(
        String id,
        String title,
        List<String> groups,
        List<AppId> apps,
        int people,
        Schedule schedule,
        boolean warm,
        int reserve,
        boolean editors) {
    public static final int RESERVE_ALL = 100;
    /// The lowest percentage of an app's memory and CPU that a course may reserve per session. At 50%, a node is
    /// overcommitted by a factor of two. Anything more requires a change to the settings file.
    public static final int MIN_RESERVE = 50;

    public Course {
        groups = groups.stream().distinct().toList();
        apps = apps.stream().distinct().toList();
        require(!apps.isEmpty(), "apps: choose at least one app");
        require(
                people >= 1 && people <= WarmSessionRules.MAX_SESSIONS,
                "people: must be between 1 and " + WarmSessionRules.MAX_SESSIONS + ", not " + people);
        require(
                reserve >= MIN_RESERVE && reserve <= RESERVE_ALL,
                "reserve: must be between " + MIN_RESERVE + " and " + RESERVE_ALL + " percent, not " + reserve);
    }

    /// Creates a course that does not start editors.
    public Course(
            String id,
            String title,
            List<String> groups,
            List<AppId> apps,
            int people,
            Schedule schedule,
            boolean warm,
            int reserve) {
        this(id, title, groups, apps, people, schedule, warm, reserve, false);
    }

    public boolean includes(Principal person) {
        return groups.stream().anyMatch(person.groups()::contains);
    }

    /// Returns whether the session runs one of this course's apps for a participant. If the course has no groups,
    /// every user counts as a participant.
    public boolean includesSession(SessionKey session, Set<Owner> members) {
        return apps.contains(session.app())
                && (groups.isEmpty() ? !(session.owner() instanceof Owner.OfApp) : members.contains(session.owner()));
    }

    public Course reserving(int percent) {
        return new Course(id, title, groups, apps, people, schedule, warm, percent, editors);
    }

    /// Returns a copy of the app that reserves less memory and CPU, according to the courses' `reserve` percentage.
    /// If several courses use the app, the lowest percentage applies.
    public static App applyReservation(App app, List<Course> concurrentCourses) {
        return concurrentCourses.stream()
                .filter(course -> course.apps.contains(app.id()) && course.reserve < RESERVE_ALL)
                .map(Course::reserve)
                .min(Comparator.naturalOrder())
                .map(app::reserving)
                .orElse(app);
    }
}
