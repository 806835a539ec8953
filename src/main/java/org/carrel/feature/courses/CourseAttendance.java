package org.carrel.feature.courses;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.carrel.cluster.History;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Meeting;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.session.PageErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The attendance at a course meeting, derived from the running sessions and the nodes' session history.
/// @param sessions the participants' sessions, sorted by owner and then by start time
/// @param unreachable the nodes that did not respond to the history query
public record CourseAttendance(
        Meeting meeting, List<Session> sessions, List<Owner> waiting, List<Owner> absent, Set<NodeName> unreachable) {
    private static final Logger log = LoggerFactory.getLogger(CourseAttendance.class);

    public static CourseAttendance of(
            Course course, Meeting meeting, Courses courses, History history, UsageReports usage)
            throws InterruptedException {
        List<App> apps = courses.apps(course);
        Set<Owner> members = courses.people().get().stream()
                .filter(it -> course.includes(it)
                        && apps.stream().anyMatch(app -> app.audience().includes(it)))
                .map(Principal::user)
                .collect(Collectors.toSet());
        Map<SessionId, Session> known = new HashMap<>(history.views().current().sessions());
        Set<NodeName> unreachable = new HashSet<>();
        Map<AppId, Set<String>> sleepers = new HashMap<>();
        for (AppId app : course.apps()) {
            sleepers.put(app, usersWhoOnlySlept(meeting, app, usage));
            History.Found ended = history.search(endedSince(meeting, app), _ -> true, Integer.MAX_VALUE);
            ended.sessions().forEach(it -> known.put(it.id(), it));
            unreachable.addAll(ended.unreachable());
        }
        List<Session> sessions = known.values().stream()
                .filter(it -> it.purpose().isAttended()
                        && course.includesSession(it.key(), members)
                        && meeting.overlaps(new Meeting(it.since(), endOf(it))))
                .filter(it -> !sleptThrough(meeting, it, sleepers.getOrDefault(it.app(), Set.of())))
                .sorted(Comparator.comparing(Session::owner).thenComparing(Session::since))
                .toList();
        List<Owner> waiting = courses.queued().get().stream()
                .filter(key -> meeting.isOpen(courses.time().instant()) && course.includesSession(key, members))
                .map(SessionKey::owner)
                .distinct()
                .sorted()
                .toList();
        Set<Owner> absent = new TreeSet<>(members);
        sessions.forEach(it -> absent.remove(it.owner()));
        waiting.forEach(absent::remove);
        return new CourseAttendance(meeting, sessions, waiting, List.copyOf(absent), unreachable);
    }

    /// Returns the sessions that failed or had page errors during the meeting. Later failures are ignored.
    public List<Session> failedSessions(PageErrors pageErrors) {
        return sessions.stream()
                .filter(it -> endedByFault(it)
                        || pageErrors.of(it.id()).filter(this::isDuringMeeting).isPresent())
                .toList();
    }

    private boolean endedByFault(Session session) {
        return session.state() instanceof SessionState.Ended(var end, var at)
                && end.isFault()
                && at.isBefore(meeting.until());
    }

    private boolean isDuringMeeting(PageError error) {
        return error.first().isBefore(meeting.until()) && !error.last().isBefore(meeting.from());
    }

    /// An editor from last week's meeting may still be asleep, although its student has not come.
    private static boolean sleptThrough(Meeting meeting, Session session, Set<String> sleepers) {
        return session.sleep().filter(it -> it.since().isBefore(meeting.from())).isPresent()
                || session.since().isBefore(meeting.from())
                        && sleepers.contains(session.owner().value());
    }

    /// Only the ledger remembers a sleep that has ended. It reports such users with a time of zero.
    private static Set<String> usersWhoOnlySlept(Meeting meeting, AppId app, UsageReports usage)
            throws InterruptedException {
        List<Instant> period = List.of(meeting.from(), meeting.until());
        UsageQuery query = new UsageQuery(UsageQuery.GroupBy.USER, period, false, Optional.empty(), Optional.of(app));
        try {
            return usage.report(query).lines().stream()
                    .filter(line -> line.sums().time().isZero())
                    .map(UsageLine::name)
                    .collect(Collectors.toSet());
        } catch (IOException failure) {
            log.warn("could not read which sessions slept during a meeting cause=\"{}\"", failure.getMessage());
            return Set.of();
        }
    }

    private static HistoryQuery endedSince(Meeting meeting, AppId app) {
        return new HistoryQuery(
                Optional.empty(),
                Optional.of(app),
                Optional.empty(),
                meeting.from(),
                HistoryQuery.LATEST,
                meeting.until(),
                HistoryQuery.MAX_LIMIT);
    }

    private static Instant endOf(Session session) {
        return session.state() instanceof SessionState.Ended ended ? ended.at() : HistoryQuery.LATEST;
    }
}
