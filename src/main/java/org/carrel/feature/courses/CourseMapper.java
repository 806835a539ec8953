package org.carrel.feature.courses;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.feature.courses.CourseInfo.FindingInfo;
import org.carrel.feature.courses.CourseInfo.ForecastInfo;
import org.carrel.feature.courses.CourseOptions.CourseApp;
import org.carrel.feature.courses.CourseOptions.CourseGroup;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Forecast;
import org.carrel.feature.courses.model.Meeting;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.SessionMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts courses into their REST representation.
public record CourseMapper(Courses courses, Views views, UsageReports usage, SessionMapper sessions) {
    private static final Logger log = LoggerFactory.getLogger(CourseMapper.class);
    private static final Duration USAGE_WINDOW = Duration.ofDays(30);

    /// Returns the courses, sorted by the time of their next meeting.
    List<CourseInfo> infos(List<Course> selected) {
        CourseCapacityForecaster planner = new CourseCapacityForecaster(courses, views.current());
        Instant now = courses.time().instant();
        Comparator<Course> byNextMeeting = Comparator.comparing(
                it -> it.schedule().currentOrNext(now).map(Meeting::from).orElse(Instant.MAX));
        return selected.stream()
                .sorted(byNextMeeting.thenComparing(Course::title))
                .map(course -> new CourseInfo(
                        course.id(),
                        CourseRequest.of(course),
                        Courses.isFromSettings(course),
                        course.schedule()
                                .meetings()
                                .map(Meeting::from)
                                .filter(from -> !from.isAfter(now))
                                .toList(),
                        planner.forecast(course).map(it -> info(course, it)).orElse(null)))
                .toList();
    }

    private ForecastInfo info(Course course, Forecast forecast) {
        Set<Owner> attendees = course.editors()
                ? courses.attendees(course).map(Principal::user).collect(Collectors.toSet())
                : Set.of();
        long ready = views.current()
                .reachableSessions()
                .filter(it -> it.isUnclaimed()
                        && course.apps().contains(it.app())
                        && it.state() instanceof SessionState.Ready)
                .filter(it -> !it.isUnopened() || attendees.contains(it.owner()))
                .count();
        return new ForecastInfo(
                forecast.meeting().from(),
                forecast.meeting().until(),
                forecast.places(),
                forecast.lacking().memoryBytes(),
                forecast.lacking().cpuMillis(),
                forecast.reserve().orElse(null),
                (int) ready,
                forecast.findings().stream()
                        .map(it -> new FindingInfo(it.kind().word(), it.name(), it.count()))
                        .toList());
    }

    AttendanceInfo info(CourseAttendance attendance, ApiCall call) {
        View view = views.current();
        return new AttendanceInfo(
                attendance.sessions().stream()
                        .map(it -> sessions.toInfo(it, view, sessions.viewerOf(call)))
                        .toList(),
                attendance.failedSessions(sessions.pageErrors()).stream()
                        .map(it -> it.id().value())
                        .toList(),
                attendance.waiting().stream().map(Owner::value).toList(),
                attendance.absent().stream().map(Owner::value).toList(),
                attendance.unreachable().stream().map(NodeName::value).sorted().toList(),
                call.users().realNamesOf(Stream.concat(attendance.waiting().stream(), attendance.absent().stream())));
    }

    /// @param taught the apps that the user may select as a lecturer
    CourseOptions options(Principal principal, List<App> taught) throws InterruptedException {
        List<App> managed = courses.appsOf(principal);
        List<App> apps =
                Stream.concat(managed.stream(), taught.stream()).distinct().toList();
        if (apps.isEmpty()) return new CourseOptions(List.of(), List.of());
        Map<String, Long> used = averageMemoryByApp();
        Map<String, Integer> members = managed.isEmpty()
                ? Map.of()
                : Principal.groupSizes(courses.people().get());
        return new CourseOptions(
                apps.stream()
                        .map(app -> new CourseApp(
                                app.id().value(),
                                app.title(),
                                app.withSelection(Selection.NONE).demand().memoryBytes(),
                                used.get(app.id().value()),
                                courses.supportsWarm().test(app),
                                managed.contains(app),
                                courses.startsEarly().test(app)))
                        .toList(),
                members.entrySet().stream()
                        .map(it -> new CourseGroup(it.getKey(), it.getValue()))
                        .toList());
    }

    /// Returns the average memory usage per session of each app. Returns an empty map on failure, because a course
    /// can be scheduled without this data.
    private Map<String, Long> averageMemoryByApp() throws InterruptedException {
        Instant now = courses.time().instant();
        List<Instant> period = List.of(now.minus(USAGE_WINDOW), now);
        UsageQuery query = new UsageQuery(UsageQuery.GroupBy.APP, period, false, Optional.empty(), Optional.empty());
        try {
            return usage.report(query).lines().stream()
                    .filter(line -> line.sums().time().toMinutes() > 0
                            && line.sums().drawn().memoryMibSeconds() > 0)
                    .collect(Collectors.toMap(
                            UsageLine::name,
                            line -> (line.sums().drawn().memoryMibSeconds()
                                            / line.sums().time().toSeconds())
                                    << 20));
        } catch (IOException failure) {
            log.warn("could not read the memory usage history of apps cause=\"{}\"", failure.getMessage());
            return Map.of();
        }
    }
}
