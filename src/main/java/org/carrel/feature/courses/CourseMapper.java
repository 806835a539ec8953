package org.carrel.feature.courses;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.SessionMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Courses in the words of the interface.
public record CourseMapper(Courses courses, Views views, UsageReports usage, SessionMapper sessions) {
    private static final Logger log = LoggerFactory.getLogger(CourseMapper.class);
    private static final Duration LATELY = Duration.ofDays(30);

    /// @return the next one first
    List<CourseInfo> infos(List<Course> some) {
        CoursePlanner planner = new CoursePlanner(courses, views.current());
        Instant now = courses.time().instant();
        return some.stream()
                .sorted(Comparator.comparing((Course it) ->
                                it.schedule().coming(now).map(Meeting::from).orElse(Instant.MAX))
                        .thenComparing(Course::title))
                .map(course -> new CourseInfo(
                        course.id(),
                        CourseRequest.of(course),
                        Courses.isOfSettings(course),
                        course.schedule()
                                .meetings()
                                .map(Meeting::from)
                                .filter(from -> !from.isAfter(now))
                                .toList(),
                        planner.forecast(course).map(it -> info(course, it)).orElse(null)))
                .toList();
    }

    private ForecastInfo info(Course course, Forecast forecast) {
        long ready = views.current()
                .withinReach()
                .filter(it -> it.owner().is(Owner.Role.WARM)
                        && course.apps().contains(it.app())
                        && it.state() instanceof SessionState.Ready)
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

    AttendanceInfo info(CourseAttendance attendance, ApiCall asked) {
        View view = views.current();
        return new AttendanceInfo(
                attendance.sessions().stream()
                        .map(it -> sessions.fold(it, view, sessions.viewerOf(asked)))
                        .toList(),
                attendance.broken(sessions.pageErrors()).stream()
                        .map(it -> it.id().value())
                        .toList(),
                attendance.waiting().stream().map(Owner::value).toList(),
                attendance.absent().stream().map(Owner::value).toList(),
                attendance.silent().stream().map(NodeName::value).sorted().toList(),
                asked.users().realNamesOf(Stream.concat(attendance.waiting().stream(), attendance.absent().stream())));
    }

    CourseOptions options(Principal who) throws InterruptedException {
        List<App> apps = courses.appsOf(who);
        if (apps.isEmpty()) return new CourseOptions(List.of(), List.of());
        Map<String, Long> used = usedBytes();
        Map<String, Integer> members = Principal.groupSizes(courses.people().get());
        return new CourseOptions(
                apps.stream()
                        .map(app -> new CourseApp(
                                app.id().value(),
                                app.title(),
                                app.chosen(Selection.NONE).demand().memoryBytes(),
                                used.get(app.id().value()),
                                courses.warms().test(app)))
                        .toList(),
                members.entrySet().stream()
                        .map(it -> new CourseGroup(it.getKey(), it.getValue()))
                        .toList());
    }

    /// By a session of each app, on average. A course can be planned without.
    private Map<String, Long> usedBytes() throws InterruptedException {
        Instant now = courses.time().instant();
        UsageQuery query = new UsageQuery(
                UsageQuery.By.APP, List.of(now.minus(LATELY), now), false, Optional.empty(), Optional.empty());
        try {
            return usage.report(query).lines().stream()
                    .filter(line -> line.sums().time().toMinutes() > 0
                            && line.sums().drawn().memoryMibSeconds() > 0)
                    .collect(Collectors.toMap(
                            Tally.Line::name,
                            line -> (line.sums().drawn().memoryMibSeconds()
                                            / line.sums().time().toSeconds())
                                    << 20));
        } catch (IOException untold) {
            log.warn("could not read the memory usage history of apps cause=\"{}\"", untold.getMessage());
            return Map.of();
        }
    }
}
