package org.carrel.feature.courses;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.base.Loop;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.History;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Principal;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Meeting;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the students' own editors in the minutes before a meeting (docs/adr/0102).
///
/// This class stores nothing. The running sessions and the session history show who already had an editor, so a
/// restarted gateway or another gateway simply continues.
/// @param catalog the apps, with the access that courses add
/// @param isLeading whether this gateway is the one that starts editors
record EarlyEditors(Courses courses, AppCatalog catalog, Starts starts, History history, BooleanSupplier isLeading)
        implements Loop.Backlog {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Logger log = LoggerFactory.getLogger(EarlyEditors.class);

    private record Editor(Course course, SessionKey key) {}

    @Override
    public boolean run() throws InterruptedException {
        RoundRobin<Course, Editor> editors = new RoundRobin<>(this::editorsOf);
        List<Editor> round;
        do {
            round = editors.nextRound(courses.store().all().stream()
                    .filter(it -> imminentMeeting(it).isPresent())
                    .toList());
            for (Editor editor : round) startInTurn(editor.course(), editor.key());
        } while (!round.isEmpty());
        Instant now = courses.time().instant();
        return courses.store().all().stream()
                .anyMatch(it -> it.editors() && it.schedule().currentOrNext(now).isPresent());
    }

    /// Returns empty if the course has been changed or deleted in the meantime.
    private Optional<Meeting> imminentMeeting(Course course) {
        Instant now = courses.time().instant();
        if (!course.editors()) return Optional.empty();
        return course.schedule()
                .currentOrNext(now)
                .filter(it -> it.isOpen(now) && now.isBefore(it.from()))
                .filter(_ -> isLeading.getAsBoolean() && courses.store().all().contains(course));
    }

    private List<Editor> editorsOf(Course course) {
        return course.apps().stream()
                .flatMap(app -> students(course, app).stream()
                        .map(it -> new Editor(course, new SessionKey(it.user(), app, SessionKey.DEFAULT_NAME))))
                .toList();
    }

    private List<Principal> students(Course course, AppId id) {
        Optional<App> app = catalog.find(id).map(AppCatalog.Entry::app).filter(courses.startsEarly());
        if (app.isEmpty()) return List.of();
        return courses.attendees(course)
                .filter(it -> AccessPolicy.mayStart(it, app.get()))
                .limit(course.people())
                .toList();
    }

    private void startInTurn(Course course, SessionKey key) throws InterruptedException {
        while (imminentMeeting(course).isPresent() && isBusy()) Thread.sleep(PAUSE);
        Optional<Meeting> meeting = imminentMeeting(course);
        if (meeting.isEmpty() || hasHadSession(key, meeting.get())) return;
        // The student may have lost access during the wait.
        if (students(course, key.app()).stream().noneMatch(it -> it.user().equals(key.owner()))) return;
        Purpose early = new Purpose.Early(meeting.get().until());
        StartResult result = starts.start(new SessionRequest(
                key, new RequestId(RandomBytes.hex(8)), Optional.empty(), Selection.NONE, false, false, early));
        if (result instanceof StartResult.Granted(var session)) {
            log.info("editor started early session={} owner={} course={}", session.id(), key.owner(), course.id());
            // A session on another node takes a moment to appear in this node's view.
            Thread.sleep(PAUSE);
        } else log.debug("could not start an editor early key={} course={} result={}", key, course.id(), result);
    }

    /// Returns whether a session waits for its turn to start, or as many are starting as there are nodes.
    private boolean isBusy() {
        List<SessionState> states = history.views()
                .current()
                .reachableSessions()
                .map(Session::state)
                .toList();
        long starting = states.stream()
                .filter(it -> it instanceof SessionState.Starting && it.queue().isEmpty())
                .count();
        return states.stream().anyMatch(SessionState.Reserved.class::isInstance)
                || starting >= Math.max(1, courses.nodes().get().members().size());
    }

    /// Returns whether the student has a session of the app, or had one since the editors began to start.
    private boolean hasHadSession(SessionKey key, Meeting meeting) throws InterruptedException {
        HistoryQuery ended = new HistoryQuery(
                Optional.of(key.owner()),
                Optional.of(key.app()),
                Optional.empty(),
                meeting.from().minus(WarmSessionRules.LEAD_TIME),
                HistoryQuery.LATEST,
                1);
        if (history.views().current().table().ofOwner(key.owner()).values().stream()
                .filter(it -> it.purpose().servesApp())
                .anyMatch(it -> it.app().equals(key.app()) && it.state().isLive() || ended.matches(it))) return true;
        // Placement refuses the start if an unreachable node has the student's home or may run the session.
        return !history.search(ended, it -> it.purpose().servesApp(), 1)
                .sessions()
                .isEmpty();
    }
}
