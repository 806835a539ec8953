package org.carrel.feature.courses.teaching;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.carrel.auth.registry.UserService;
import org.carrel.base.audit.Audit;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.model.Course;
import org.carrel.web.rest.ApiCall;

/// Changes the members of courses, keeps each course's group in step, and audits the changes. Callers check the rights.
public record EnrollmentService(Rosters rosters, UserService users, Audit audit) {
    /// Makes the creator of a new course its lecturer, if the creator has that role for one of the course's apps.
    public void addCreator(Course course, ApiCall call) throws IOException {
        if (!rosters.isLecturer(call.caller().user()) || rosters.appsOf(course).isEmpty()) return;
        UserId user = call.caller().person();
        store().update(
                        store().of(course.id(), user),
                        (it, by) -> it.offer(CourseRole.LECTURER, "", by).accept(by));
        finish(call, course.id(), user, "joined as lecturer");
    }

    void invite(String course, UserId user, CourseRole role, String name, ApiCall call) throws IOException {
        store().update(store().of(course, user), (it, by) -> it.isListed() ? it : it.offer(role, name, by));
        finish(call, course, user, "invited as " + role.word());
    }

    void enrollCreated(String course, AccountId account, ApiCall call) throws IOException, InterruptedException {
        store().update(
                        Enrollment.none(course, account),
                        (it, by) ->
                                it.offer(CourseRole.STUDENT, "", by).accept(by).asCreated());
        UserId user = rosters.accounts().nameOf(account).orElseThrow();
        addStudentToGroup(course, user);
        finish(call, course, user, "added as student");
    }

    void accept(Enrollment invitation, ApiCall call) throws IOException, InterruptedException {
        store().update(invitation, Enrollment::accept);
        addStudentToGroup(invitation.course(), call.caller().person());
        finish(call, invitation.course(), call.caller().person(), "accepted");
    }

    void confirmAddress(Enrollment enrollment, String stamp, ApiCall call) throws IOException {
        store().update(enrollment, (it, by) -> it.confirm(stamp, by));
        finish(call, enrollment.course(), call.caller().person(), "email address confirmed");
    }

    void remove(String course, UserId user, ApiCall call) throws IOException, InterruptedException {
        String group = Rosters.groupOf(course);
        // The group goes first. After a crash, the user is then still listed, and can be removed again.
        users.removeFromGroup(user, group);
        store().end(store().of(course, user));
        // A concurrent request may have accepted an invitation in between.
        if (rosters.directory().groupsOf(user).contains(group)) users.removeFromGroup(user, group);
        finish(call, course, user, "removed");
    }

    /// Removes the lecturers last, so that they can repeat a call that was interrupted.
    public void removeAll(Course course, ApiCall call) throws IOException, InterruptedException {
        List<UserId> members = store().listed(course.id()).entrySet().stream()
                .sorted(Comparator.comparing(it -> it.getValue().is(CourseRole.LECTURER)))
                .map(Map.Entry::getKey)
                .toList();
        for (UserId user : members) remove(course.id(), user, call);
    }

    private void addStudentToGroup(String course, UserId user) throws IOException, InterruptedException {
        if (!store().of(course, user).is(CourseRole.STUDENT)) return;
        users.addToGroup(user, Rosters.groupOf(course));
        // A concurrent request may have removed the student since the first check.
        if (!store().of(course, user).is(CourseRole.STUDENT)) users.removeFromGroup(user, Rosters.groupOf(course));
    }

    private void finish(ApiCall call, String course, UserId user, String change) {
        audit.note(call.auditEntry(Audit.EventType.COURSE)
                .with("course", course)
                .with("user", user)
                .with("change", change)
                .withRequest(call.head()));
        store().awaitReplication();
    }

    private EnrollmentStore store() {
        return rosters.enrollments();
    }
}
