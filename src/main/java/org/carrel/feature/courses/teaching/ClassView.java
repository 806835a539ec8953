package org.carrel.feature.courses.teaching;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.carrel.auth.registry.UserService;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.model.Course;
import org.carrel.session.PageErrors;
import org.jspecify.annotations.Nullable;

/// Builds the list of a course's members for its staff. Its records define all that the staff sees of a session.
public record ClassView(Rosters rosters, UserService users, Views views, PageErrors pageErrors) {
    /// @param status `invited` until the user accepts, `unused` until a new account has a password, and then `joined`
    /// @param sessions a student's running and recently ended sessions of the course's apps
    record MemberInfo(String user, String name, String role, String status, List<StudentSessionInfo> sessions) {}

    /// @param state the session's state, or `unreachable` if its node is not responding
    /// @param error why the session failed, or else the latest error on one of its pages
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record StudentSessionInfo(
            String id,
            String app,
            String state,
            Instant lastActivity,
            @Nullable String error,
            @Nullable Message errorMessage) {}

    List<MemberInfo> members(Course course) {
        View view = views.current();
        List<MemberInfo> members = new ArrayList<>();
        rosters.enrollments()
                .listed(course.id())
                .forEach((user, it) -> members.add(new MemberInfo(
                        user.value(),
                        rosters.nameOf(user, it),
                        it.offeredRole().orElseThrow().word(),
                        status(user, it),
                        sessions(course, user, view))));
        return members;
    }

    private String status(UserId user, Enrollment enrollment) {
        if (enrollment.role().isEmpty()) return "invited";
        return users.user(user).filter(RegisteredUser::isInvited).isPresent() ? "unused" : "joined";
    }

    /// Omits an ended session once the student has started it again.
    private List<StudentSessionInfo> sessions(Course course, UserId user, View view) {
        Comparator<Session> order =
                Comparator.comparing((Session it) -> it.state().isLive()).thenComparing(Session::since);
        Map<SessionKey, Session> latest = view.table().ofOwner(user).values().stream()
                .filter(it -> rosters.includes(course, it))
                .collect(Collectors.toMap(Session::key, it -> it, BinaryOperator.maxBy(order)));
        return latest.values().stream()
                .sorted(order.reversed())
                .map(it -> info(it, view))
                .toList();
    }

    private StudentSessionInfo info(Session session, View view) {
        String state =
                session.state().isLive() && view.unreachableSince(session).isPresent()
                        ? "unreachable"
                        : session.state().word();
        Instant lastActivity = view.sample(session.id()).map(Sample::lastInput).orElse(session.since());
        Optional<Message> error =
                pageErrors.of(session.id()).map(PageError::message).map(Message::plain);
        if (session.state() instanceof SessionState.Ended(var end, var at)) {
            lastActivity = at;
            if (end.isFault()) error = Optional.of(end.message());
        }
        return new StudentSessionInfo(
                session.id().value(),
                session.app().value(),
                state,
                lastActivity,
                error.map(Message::text).orElse(null),
                error.map(Message::toField).orElse(null));
    }
}
