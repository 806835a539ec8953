package org.carrel.feature.courses.teaching;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.api.StudentAccounts;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints with which a lecturer changes a course's members.
record MemberResources(Rosters rosters, EnrollmentService service, StudentAccounts accounts) {
    static final String COURSE = ApiProtocol.ROOT + "/courses/{id}";
    static final String MEMBERS = COURSE + "/members";
    private static final String NOT_FOUND =
            "the course or the user does not exist, or you are not the course's lecturer";
    private static final String REFUSED = "the request was refused; the 'detail' field says why";

    /// @param role `student` (the default), `assistant` or `lecturer`
    record MemberRequest(String user, @Nullable String role) {}

    /// @param link absent if the link was sent to the student by email
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record PasswordLinkInfo(@Nullable String link) {}

    List<Route> routes() {
        return List.of(
                accounts.importRoute(COURSE + "/roster", this::managed),
                Route.post(MEMBERS, "inviteMember", "Invite an existing user to your course")
                        .requires(AccessRule.PASSWORD)
                        .requestBody(MemberRequest.class)
                        .answersNoContent("the user is invited, and becomes a member by accepting")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(this::invite),
                Route.post(MEMBERS + "/{user}/password-link", "makeStudentLink", "Create a password link for a student")
                        .requires(AccessRule.PASSWORD)
                        .answers(
                                200,
                                PasswordLinkInfo.class,
                                "the link is returned for an unused account, and otherwise sent by email")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(this::passwordLink),
                Route.delete(MEMBERS + "/{user}", "removeMember", "Remove a user from your course")
                        .requires(AccessRule.USE)
                        .answersNoContent("the user is no longer in the course, and keeps the account and all files")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(call -> remove(service, managed(call).course(), call.pathUser(), call)));
    }

    private ManagedClass managed(ApiCall call) {
        return new ManagedClass(rosters.require(call, CourseAction.MANAGE).id(), rosters, service, call);
    }

    private Answer invite(ApiCall call) throws IOException {
        ManagedClass course = managed(call);
        MemberRequest request = call.body(MemberRequest.class);
        UserId user = call.parseUser(Objects.requireNonNullElse(request.user(), ""));
        CourseRole role = Stream.of(CourseRole.values())
                .filter(it -> it.word().equals(Objects.requireNonNullElse(request.role(), "student")))
                .findFirst()
                .orElseThrow(() -> call.refuse(400, "role: must be `student`, `assistant` or `lecturer`"));
        if (rosters.directory().find(user).isEmpty())
            throw call.refuse(
                    404,
                    Message.of(
                            "member.not-found",
                            "the user {user} was not found; to add new students, import a class list",
                            user));
        if (course.lists(user))
            throw call.refuse(409, user + " is already in the course; to change the role, remove the user first");
        if (course.freePlaces() <= 0)
            throw call.refuse(409, Message.of("member.course-full", "the course is full; remove a member first"));
        if (role == CourseRole.LECTURER && !rosters.isLecturer(user))
            throw call.refuse(
                    409, user + " is not a lecturer; an administrator grants that role in the `teaching` settings");
        // Another lecturer may hold the link to an unused account.
        if (role != CourseRole.STUDENT
                && service.users().user(user).filter(RegisteredUser::isInvited).isPresent())
            throw call.refuse(409, user + " must set a password before joining a course's staff");
        service.invite(course.course(), user, role, "", call);
        return Answer.empty(204);
    }

    private Answer passwordLink(ApiCall call) throws IOException {
        ManagedClass course = managed(call);
        UserId user = call.pathUser();
        Enrollment enrollment = rosters.enrollments().of(course.course(), user);
        if (!enrollment.is(CourseRole.STUDENT)) throw call.refuse(404, user + " is not a student of this course");
        Optional<String> link = accounts.firstPasswordLink(user, course, call);
        if (link.isEmpty()) {
            Optional<Message> problem = accounts.mailPasswordLink(user);
            if (problem.isPresent()) throw call.refuse(409, problem.get());
        }
        service.audit()
                .note(call.auditEntry(Audit.EventType.USER_INVITED)
                        .with("user", user)
                        .with("course", course.course())
                        .withRequest(call.head()));
        return ApiCall.json(200, new PasswordLinkInfo(link.orElse(null)));
    }

    static Answer remove(EnrollmentService service, String course, UserId user, ApiCall call)
            throws IOException, InterruptedException {
        if (!service.rosters().enrollments().of(course, user).isListed())
            throw call.refuse(404, user + " is not in this course");
        if (service.rosters().lecturersOf(course).equals(List.of(user)))
            throw call.refuse(
                    409,
                    Message.of(
                            "member.last-lecturer",
                            "a course needs a lecturer; invite another lecturer first, or delete the course"));
        service.remove(course, user, call);
        return Answer.empty(204);
    }
}
