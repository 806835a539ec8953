package org.carrel.feature.courses;

import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Schedule;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.config.catalog.AppCatalog;

/// All courses, and what has to be known to tell of them.
/// @param catalog as the settings have it
/// @param warms   whether an app's sessions can be started before their users are known
/// @param people  all who can sign in, by name
/// @param inLine  who waits for room at this gateway
/// @param isHeard whether other nodes learn of courses from this one
public record Courses(
        CourseStore book,
        AppCatalog catalog,
        Predicate<App> warms,
        Supplier<List<Principal>> people,
        Supplier<KnownNodes> nodes,
        Function<SessionKey, HomeLocation> homes,
        Supplier<List<SessionKey>> inLine,
        BooleanSupplier isHeard,
        InstantSource time) {
    private static final String OF_SETTINGS = "settings.";

    /// Those that people planned, and those in the calendars of apps.
    public List<Course> all() {
        return Stream.concat(
                        book.all().stream(), catalog.entries().stream().flatMap(it -> ofCalendar(it.app()).stream()))
                .toList();
    }

    public static boolean isOfSettings(Course course) {
        return course.id().startsWith(OF_SETTINGS);
    }

    /// A calendar has an entry for each week, all of one title.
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
                    OF_SETTINGS + app.id() + "." + courses.size(),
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

    /// Those that are still offered.
    List<App> apps(Course course) {
        return course.apps().stream()
                .flatMap(id -> catalog.find(id).stream())
                .map(AppCatalog.Entry::app)
                .toList();
    }

    /// What somebody can plan a course with.
    public List<App> appsOf(Principal who) {
        return catalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.service().isEmpty() && mayPlanWith(app, who))
                .toList();
    }

    /// Who manages all its apps sees who uses them anyway.
    public boolean isManagedBy(Course course, Principal who) {
        List<App> apps = apps(course);
        return who.isAdmin() || !apps.isEmpty() && apps.stream().allMatch(app -> mayPlanWith(app, who));
    }

    /// Managers of the settings were named by an administrator; owners of a published app have named themselves.
    private static boolean mayPlanWith(App app, Principal who) {
        return app.launching().published().isPresent()
                ? who.isAdmin()
                : app.audience().isManagedBy(who);
    }
}
