package org.carrel.feature.courses.teaching;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.Account;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.feature.courses.model.Course;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.QueueTickets;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.SessionRequestAudit;

/// Provides the REST endpoints with which a course's staff watches the class and restarts a student's session.
public record ClassViewResources(ClassView classView, Starts starts, Sessions sessions, Audit audit) {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(25);
    private static final String NOT_FOUND = "the course or the session does not exist, or you do not teach the course";

    public List<Route> routes() {
        return List.of(
                Route.get(
                                MemberResources.MEMBERS,
                                "listMembers",
                                "List the members of your course and the students' sessions")
                        .requires(AccessRule.USE)
                        .answersList(ClassView.MemberInfo.class, "the members and the invited users")
                        .fails(404, NOT_FOUND)
                        .handledBy(call -> ApiCall.items(
                                classView.members(classView.rosters().require(call, CourseAction.TEACH)))),
                Route.post(
                                MemberResources.COURSE + "/sessions/{session}/restart",
                                "restartStudentSession",
                                "Stop a student's session and start it again")
                        .requires(AccessRule.USE)
                        .answersNoContent("the new session is starting")
                        .fails(404, NOT_FOUND)
                        .fails(409, "the session could not be stopped or started; the 'detail' field says which")
                        .handledBy(this::restart));
    }

    private Answer restart(ApiCall call) throws InterruptedException {
        Rosters rosters = classView.rosters();
        Course course = rosters.require(call, CourseAction.TEACH);
        Session session = Optional.of(call.pathParameter("session"))
                .filter(SessionId::isWellFormed)
                .flatMap(id -> classView.views().current().session(new SessionId(id)))
                .filter(it -> rosters.includes(course, it))
                .orElseThrow(
                        () -> call.refuse(404, Message.of("class.no-session", "session not found in this course")));
        SessionRequest request = new SessionRequest(
                session.key(),
                QueueTickets.of(call.head().id()),
                Optional.empty(),
                selection(session, call),
                false,
                false);
        if (session.state().isLive()) stop(session, call);
        StartResult result = starts.start(request);
        audit.note(SessionRequestAudit.entry(session.key(), result)
                .with("by", call.caller().user())
                .withRequest(call.head()));
        if (result instanceof StartResult.Granted || result instanceof StartResult.Existing) return Answer.empty(204);
        throw call.refuse(
                409,
                Message.of(
                        "class.not-restarted",
                        "the session has stopped but could not start again; ask the student to open the app"));
    }

    /// Returns the session's options, if the student may still select them.
    private Selection selection(Session session, ApiCall call) {
        Account student = classView
                .rosters()
                .directory()
                .find(session.owner())
                .orElseThrow(() -> call.refuse(
                        409,
                        Message.of("class.disabled", "the student's account is disabled; contact an administrator")));
        App app = classView.rosters().catalog().definition(session.app()).orElseThrow();
        try {
            return starts.choices()
                    .select(student.principal(), app, session.spec().chosen());
        } catch (IllegalArgumentException _) {
            throw call.refuse(
                    409,
                    Message.of(
                            "class.options-gone",
                            "the session's options are no longer available; ask the student to restart it"));
        }
    }

    private void stop(Session session, ApiCall call) throws InterruptedException {
        if (sessions.stop(session.id(), new End.Stopped(call.caller().user().value()))
                .isEmpty())
            throw call.refuse(
                    409, Message.of("class.unreachable", "the session's server is not responding; try again later"));
        audit.note(call.auditEntry(Audit.EventType.SESSION_STOP)
                .with("session", session.id())
                .with("app", session.app())
                .with("owner", session.owner())
                .withRequest(call.head()));
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try (Feed<View> changes = classView.views().follow(session.owner())) {
            while (classView
                    .views()
                    .current()
                    .session(session.id())
                    .filter(it -> it.state().isLive())
                    .isPresent()) {
                long left = deadline - System.nanoTime();
                if (left <= 0 || changes.ended())
                    throw call.refuse(
                            409, Message.of("class.stopping", "the session is still stopping; try again in a moment"));
                changes.next(Duration.ofNanos(left));
            }
        }
    }
}
