package org.carrel.feature.courses.teaching;

import java.util.List;
import java.util.stream.Stream;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Principal;
import org.carrel.feature.users.api.CourseConfirmations;
import org.carrel.feature.users.api.StudentAccounts;
import org.carrel.web.page.CourseAccess;
import org.carrel.web.rest.Route;

/// Connects the members of courses to the REST API and to the core's pages.
public final class Teaching implements CourseAccess {
    private final Rosters rosters;
    private final EnrollmentService service;
    private final RecoveryAddresses addresses;

    public Teaching(EnrollmentService service, StudentAccounts accounts) {
        this.service = service;
        rosters = service.rosters();
        addresses = new RecoveryAddresses(rosters, accounts);
    }

    public CourseConfirmations confirmations() {
        return addresses;
    }

    public List<Route> routes() {
        return Stream.of(
                        new CourseGroupResources(rosters).routes().stream(),
                        new MemberResources(rosters, service, addresses.accounts()).routes().stream(),
                        new MembershipResources(rosters, service, addresses).routes().stream())
                .flatMap(routes -> routes)
                .toList();
    }

    /// Returns whether the user is a lecturer, is in a course, or is invited to a course.
    public boolean hasCourses(Principal who) {
        return rosters.isLecturer(who.user())
                || rosters.enrollmentsOf(who.user()).findAny().isPresent();
    }

    @Override
    public boolean teaches(Principal who, Session session) {
        return rosters.courses().get().stream()
                .anyMatch(course ->
                        rosters.allows(who, course.id(), CourseAction.TEACH) && rosters.includes(course, session));
    }
}
