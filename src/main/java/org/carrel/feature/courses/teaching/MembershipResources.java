package org.carrel.feature.courses.teaching;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints with which users list, join and leave their courses.
record MembershipResources(Rosters rosters, EnrollmentService service, RecoveryAddresses addresses) {
    private static final String MEMBERSHIP = MemberResources.COURSE + "/membership";
    private static final String NOT_FOUND = "you are not in this course and have no invitation to it";

    /// @param role `student`, `assistant` or `lecturer`
    /// @param unconfirmedAddress the email address that the student has yet to confirm
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record MembershipInfo(
            String id,
            String title,
            String role,
            boolean accepted,
            List<String> lecturers,
            @Nullable String unconfirmedAddress) {}

    List<Route> routes() {
        return List.of(
                Route.get(
                                ApiProtocol.ROOT + "/course-memberships",
                                "listMemberships",
                                "List the courses that you are in or are invited to")
                        .requires(AccessRule.USE)
                        .answersList(MembershipInfo.class, "your courses")
                        .handledBy(this::list),
                Route.post(MEMBERSHIP, "joinCourse", "Accept your invitation to a course")
                        .requires(AccessRule.USE)
                        .answersNoContent("you are a member of the course")
                        .fails(404, NOT_FOUND)
                        .handledBy(this::accept),
                Route.post(
                                MEMBERSHIP + "/address",
                                "confirmAddress",
                                "Let the lecturer send password links to your stored email address")
                        .requires(AccessRule.PASSWORD)
                        .answersNoContent("the address is confirmed until your password changes")
                        .fails(404, NOT_FOUND)
                        .fails(409, "no password link can be sent to you")
                        .handledBy(this::confirmAddress),
                Route.delete(MEMBERSHIP, "leaveCourse", "Leave a course, or decline your invitation")
                        .requires(AccessRule.USE)
                        .answersNoContent("you are no longer in the course")
                        .fails(404, NOT_FOUND)
                        .fails(409, "you are the course's only lecturer")
                        .handledBy(this::leave));
    }

    private Answer list(ApiCall call) {
        return ApiCall.items(rosters.enrollmentsOf(call.caller().user())
                .map(it -> new MembershipInfo(
                        it.course(),
                        rosters.titleOf(it.course()).orElse(""),
                        it.offeredRole().orElseThrow().word(),
                        it.role().isPresent(),
                        rosters.lecturersOf(it.course()).stream()
                                .map(UserId::value)
                                .toList(),
                        addresses.unconfirmed(call.caller().person(), it).orElse(null)))
                .sorted(Comparator.comparing(MembershipInfo::title))
                .toList());
    }

    private Answer accept(ApiCall call) throws IOException, InterruptedException {
        service.accept(own(call), call);
        return Answer.empty(204);
    }

    private Answer confirmAddress(ApiCall call) throws IOException {
        Enrollment enrollment = own(call);
        String stamp = addresses
                .stampOf(call.caller().person())
                .orElseThrow(
                        () -> call.refuse(409, "no password link can be sent to you, so there is nothing to confirm"));
        service.confirmAddress(enrollment, stamp, call);
        return Answer.empty(204);
    }

    private Answer leave(ApiCall call) throws IOException, InterruptedException {
        return MemberResources.remove(service, own(call).course(), call.caller().person(), call);
    }

    private Enrollment own(ApiCall call) {
        return rosters.enrollmentsOf(call.caller().user())
                .filter(it -> it.course().equals(call.pathParameter("id")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, NOT_FOUND));
    }
}
