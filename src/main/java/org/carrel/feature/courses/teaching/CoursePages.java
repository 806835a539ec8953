package org.carrel.feature.courses.teaching;

import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.Me;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Meeting;
import org.carrel.web.page.PageFacts;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.PageWriter;
import org.carrel.web.page.PasswordLocations;
import org.carrel.web.page.PortalLinks;
import org.jspecify.annotations.Nullable;

/// Serves `/courses`, which lists a user's courses, and `/courses/ID`, which shows one course to its members.
/// @param mail whether invitations can be sent by email
public record CoursePages(
        PageResponses responses, PortalLinks links, PasswordLocations passwords, Rosters rosters, boolean mail) {
    private static final String PREFIX = "/courses/";

    /// The data for both pages. `password`, `again` and `isolated` serve re-authentication, as in `AccountFacts`.
    record CourseFacts(
            String page,
            String title,
            Me me,
            @Nullable Details course,
            boolean mail,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {}

    /// @param role the role that matches the user's rights, which is `lecturer` for an administrator
    /// @param apps the titles of the course's apps, by ID
    record Details(
            String id,
            String title,
            String role,
            boolean teaches,
            String group,
            Map<String, String> apps,
            List<String> lecturers,
            @Nullable Meeting next) {}

    public List<Routes.Row> routes(InstantSource time) {
        return List.of(
                PageRoutes.page("/courses", AccessRule.PAGE, (request, who) -> page("courses", request, who, null)),
                PageRoutes.page(PREFIX + "*", AccessRule.PAGE, (request, who) -> course(request, who, time.instant())));
    }

    private Answer course(Request request, Principal who, Instant now) {
        String id = request.head().path().substring(PREFIX.length());
        Optional<Course> course = rosters.find(id).filter(_ -> rosters.allows(who, id, CourseAction.VIEW));
        if (course.isPresent()) return page("course", request, who, details(course.get(), who, now));
        boolean isInvited =
                rosters.enrollmentsOf(who.user()).anyMatch(it -> it.course().equals(id));
        return isInvited ? PageWriter.redirect(302, "/courses") : responses.notFound(request);
    }

    private Details details(Course course, Principal who, Instant now) {
        boolean teaches = rosters.allows(who, course.id(), CourseAction.TEACH);
        CourseRole role = teaches ? CourseRole.ASSISTANT : CourseRole.STUDENT;
        if (rosters.allows(who, course.id(), CourseAction.MANAGE)) role = CourseRole.LECTURER;
        Map<String, String> apps = new LinkedHashMap<>();
        rosters.appsOf(course).forEach(app -> apps.put(app.id().value(), app.title()));
        return new Details(
                course.id(),
                course.title(),
                role.word(),
                teaches,
                Rosters.groupOf(course.id()),
                apps,
                rosters.lecturersOf(course.id()).stream().map(UserId::value).toList(),
                course.schedule().currentOrNext(now).orElse(null));
    }

    private Answer page(String page, Request request, Principal who, @Nullable Details course) {
        return responses.page(
                request,
                new CourseFacts(
                        page,
                        responses.title(),
                        responses.me(request, who),
                        course,
                        mail,
                        passwords.of(who.person()),
                        passwords.reauthenticationUrl(who.person()),
                        links.isIsolated(request)));
    }
}
