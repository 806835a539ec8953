package org.carrel.feature.courses;

import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Schedule;

/// Provides all courses, together with the data needed for their forecasts and attendance.
/// @param catalog the apps as configured, without adjustments for courses
/// @param supportsWarm tests whether an app supports warm sessions
/// @param startsEarly tests whether an app can be started for a student who has not asked for it
/// @param people all users who can sign in, sorted by name
/// @param isStudent tests whether a user has joined a course as a student
/// @param homeMayMove tests whether a session's home directory would move to a node with room
/// @param queued the sessions that are queued for capacity at this gateway
/// @param isReplicated whether this node's courses are replicated to other nodes
public record Courses(
        CourseStore store,
        AppCatalog catalog,
        Predicate<App> supportsWarm,
        Predicate<App> startsEarly,
        Supplier<List<Principal>> people,
        BiPredicate<Course, Owner> isStudent,
        Supplier<KnownNodes> nodes,
        Function<SessionKey, HomeLocation> homes,
        BiPredicate<PlacementRequest, KnownNodes> homeMayMove,
        Supplier<List<SessionKey>> queued,
        BooleanSupplier isReplicated,
        InstantSource time) {
    private static final String SETTINGS_ID_PREFIX = "settings.";

    /// Returns the courses that users scheduled and those from the apps' `calendar` settings.
    public List<Course> all() {
        return Stream.concat(
                        store.all().stream(), catalog.entries().stream().flatMap(it -> ofCalendar(it.app()).stream()))
                .toList();
    }

    /// Returns the students who have joined the course, and the members of its groups.
    Stream<Principal> attendees(Course course) {
        return people.get().stream().filter(it -> course.includes(it) || isStudent.test(course, it.user()));
    }

    public static boolean isFromSettings(Course course) {
        return course.id().startsWith(SETTINGS_ID_PREFIX);
    }

    /// Converts an app's calendar to courses. The weekly entries that share a title form one course.
    private static List<Course> ofCalendar(App app) {
        Map<String, List<ExpectedUsers>> byTitle = app.launching().warm().stream()
                .flatMap(warm -> warm.calendar().stream())
                .collect(Collectors.groupingBy(ExpectedUsers::title, LinkedHashMap::new, Collectors.toList()));
        List<Course> courses = new ArrayList<>();
        for (List<ExpectedUsers> weeks : byTitle.values()) {
            ExpectedUsers first = weeks.getFirst();
            Schedule schedule = new Schedule(
                    first.from().atZone(ZoneId.systemDefault()),
                    Duration.between(first.from(), first.until()),
                    weeks.size());
            courses.add(new Course(
                    SETTINGS_ID_PREFIX + app.id() + "." + courses.size(),
                    first.title(),
                    List.of(),
                    List.of(app.id()),
                    first.users(),
                    schedule,
                    true,
                    Course.RESERVE_ALL));
        }
        return courses;
    }

    /// Returns the course's apps, except those that are no longer in the catalog.
    List<App> apps(Course course) {
        return course.apps().stream()
                .flatMap(id -> catalog.find(id).stream())
                .map(AppCatalog.Entry::app)
                .toList();
    }

    /// Returns the apps for which the user may schedule a course.
    public List<App> appsOf(Principal who) {
        return catalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.service().isEmpty() && mayPlanWith(app, who))
                .toList();
    }

    /// Returns whether the user may manage the course. A manager of all the course's apps may do so. The attendance
    /// list reveals nothing new, because managers already see who uses their apps.
    public boolean isManagedBy(Course course, Principal who) {
        List<App> apps = apps(course);
        return who.isAdmin() || !apps.isEmpty() && apps.stream().allMatch(app -> mayPlanWith(app, who));
    }

    /// Returns whether the user may schedule courses for the app. Normally the app's managers may, because an
    /// administrator appointed them. A published app's owners have no such approval, so only administrators may
    /// schedule courses for a published app.
    private static boolean mayPlanWith(App app, Principal who) {
        return app.launching().published().isPresent()
                ? who.isAdmin()
                : app.audience().isManagedBy(who);
    }
}
