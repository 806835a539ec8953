package org.carrel.feature.courses.teaching;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.identity.Accounts;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.courses.model.Course;
import org.carrel.web.rest.ApiCall;

/// Answers who is in a course, and what the settings currently let each member do. No method blocks.
/// @param courses the stored courses
/// @param catalog the apps, without the access that courses add
public record Rosters(
        Supplier<List<Course>> courses,
        EnrollmentStore enrollments,
        Supplier<TeachingSettings> settings,
        AppCatalog catalog,
        UserDirectory directory,
        Accounts accounts)
        implements CourseRosters {
    Optional<Course> find(String id) {
        return courses.get().stream().filter(it -> it.id().equals(id)).findFirst();
    }

    /// Returns the name of the course's own group. It comes from the course's random ID, so a lecturer cannot choose a
    /// group that already has rights.
    static String groupOf(String course) {
        return "course-"
                + UUID.nameUUIDFromBytes(course.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .substring(24);
    }

    @Override
    public Optional<String> titleOf(String course) {
        return find(course).map(Course::title);
    }

    @Override
    public List<CourseMember> members(String course) {
        if (find(course).isEmpty()) return List.of();
        List<CourseMember> members = new ArrayList<>();
        enrollments
                .listed(course)
                .forEach((user, it) -> roleOf(user, it)
                        .ifPresent(role ->
                                members.add(new CourseMember(accounts.idOf(user), user, nameOf(user, it), role))));
        return members;
    }

    /// The stored name is shown only after the user has accepted.
    String nameOf(UserId user, Enrollment enrollment) {
        return enrollment
                .role()
                .flatMap(_ -> accounts.realNameOf(accounts.idOf(user)))
                .orElse(enrollment.listedName().value());
    }

    @Override
    public boolean allows(Principal who, String course, CourseAction action) {
        Optional<CourseRole> role =
                who.user() instanceof UserId user ? roleOf(user, enrollments.of(course, user)) : Optional.empty();
        return AccessPolicy.allowsInCourse(who, role, action) && find(course).isPresent();
    }

    /// Assistants act for a lecturer, so they lose their rights when the course's last lecturer does.
    private Optional<CourseRole> roleOf(UserId user, Enrollment enrollment) {
        return enrollment.role().filter(role -> switch (role) {
            case STUDENT -> true;
            case ASSISTANT -> !lecturersOf(enrollment.course()).isEmpty();
            case LECTURER -> isLecturer(user);
        });
    }

    List<UserId> lecturersOf(String course) {
        return enrollments.listed(course).entrySet().stream()
                .filter(it -> it.getValue().is(CourseRole.LECTURER) && isLecturer(it.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean isLecturer(Owner user) {
        return directory
                .find(user)
                .filter(it -> settings.get().lecturers().names(it.principal()))
                .isPresent();
    }

    /// Returns whether the user has joined the course as a student.
    public boolean isStudent(Course course, Owner owner) {
        return owner instanceof UserId user && enrollments.of(course.id(), user).is(CourseRole.STUDENT);
    }

    public boolean hasMembers(Course course) {
        return !enrollments.listed(course.id()).isEmpty();
    }

    /// Returns the apps with which the user may create a course as a lecturer.
    public List<App> appsFor(Principal who) {
        if (!isLecturer(who.user())) return List.of();
        return catalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(settings.get()::allows)
                .toList();
    }

    public List<App> appsOf(String course) {
        return find(course).map(this::appsOf).orElse(List.of());
    }

    /// Returns those apps of the course that lecturers may currently use.
    List<App> appsOf(Course course) {
        return course.apps().stream()
                .flatMap(id -> catalog.definition(id).stream())
                .filter(settings.get()::allows)
                .toList();
    }

    /// Returns the user's memberships and invitations.
    Stream<Enrollment> enrollmentsOf(Owner owner) {
        if (!(owner instanceof UserId user)) return Stream.empty();
        return courses.get().stream()
                .map(course -> enrollments.of(course.id(), user))
                .filter(Enrollment::isListed);
    }

    /// Returns the members of the user's courses who have a name in the user's sessions. Students are not named
    /// to each other, because only the staff may see the class list.
    public Stream<UserId> namedFor(UserId user) {
        return enrollmentsOf(user)
                .flatMap(own -> roleOf(user, own).stream()
                        .flatMap(role ->
                                (role == CourseRole.STUDENT ? staff(own.course()) : members(own.course())).stream())
                        .map(CourseMember::user));
    }

    /// Returns whether the session runs one of the course's apps for one of its students.
    boolean includes(Course course, Session session) {
        return session.owner() instanceof UserId user
                && session.purpose().isAttended()
                && session.publishedApp().isEmpty()
                && appsOf(course).stream().anyMatch(app -> app.id().equals(session.app()))
                && session.account()
                        .map(account -> accounts.owns(user, account))
                        .orElse(true)
                && enrollments.of(course.id(), user).is(CourseRole.STUDENT);
    }

    /// Returns the course in the call's path, if the caller may do this in it.
    Course require(ApiCall call, CourseAction action) {
        call.recheckWith(who -> allows(who, call.pathParameter("id"), action));
        return find(call.pathParameter("id"))
                .filter(it -> allows(call.caller(), it.id(), action))
                .orElseThrow(() -> call.refuse(
                        404,
                        Message.of(
                                "course.not-allowed",
                                "course not found, or your role in the course does not allow this")));
    }
}
