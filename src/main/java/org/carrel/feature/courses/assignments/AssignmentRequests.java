package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.WriteFault;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// The checks, errors and audit entries that all REST endpoints for assignments share.
record AssignmentRequests(
        AssignmentStore store, CourseRosters rosters, NodeName node, InstantSource time, Audit audit) {
    static final String LIST = ApiProtocol.ROOT + "/courses/{id}/assignments";
    static final String ONE = LIST + "/{assignment}";
    private static final Message MISSING =
            Message.of("work.not-found", "the course or assignment does not exist, or you do not have access to it");
    static final String NOT_FOUND = MISSING.text();
    static final String REFUSED =
            "a limit was reached, the files are not available, or you are an administrator who is not on the course's staff";

    interface FileStep<T> {
        T run() throws IOException, InterruptedException;
    }

    interface StoreStep {
        void run() throws IOException;
    }

    /// Adds the access rule and the failures that the staff's endpoints have in common.
    static Route.Builder forStaff(Route.Builder route) {
        return route.requires(AccessRule.USE).fails(404, NOT_FOUND).fails(409, REFUSED);
    }

    String requireCourse(ApiCall call, CourseAction action) {
        String course = call.pathParameter("id");
        if (!rosters.allows(call.caller(), course, action)) throw call.refuse(404, MISSING);
        call.recheckWith(who -> rosters.allows(who, course, action));
        return course;
    }

    Assignment requireAssignment(ApiCall call) {
        return store.ofCourse(requireCourse(call, CourseAction.TEACH)).stream()
                .filter(it -> !it.deleted() && it.id().equals(call.pathParameter("assignment")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, MISSING));
    }

    Assignment requireStarted(ApiCall call) {
        Assignment assignment = requireAssignment(call);
        if (store.scheduledStart(assignment).isPresent())
            throw call.refuse(409, Message.of("work.not-started", "the assignment has not been handed out yet"));
        return assignment;
    }

    AccountId requireStaffAccount(ApiCall call, String course) {
        return rosters.staff(course).stream()
                .filter(it -> it.user().equals(call.caller().user()))
                .map(CourseMember::account)
                .findFirst()
                .orElseThrow(() -> call.refuse(
                        409,
                        Message.of("work.not-staff", "only the course's staff can do this; join the staff first")));
    }

    Optional<CourseMember> findStudent(String course, Owner user) {
        return rosters.students(course).stream()
                .filter(it -> it.user().equals(user))
                .findFirst();
    }

    CourseMember requireStudent(ApiCall call, Assignment assignment, UserId user) {
        return findStudent(assignment.course(), user)
                .orElseThrow(() -> call.refuse(
                        404, Message.of("work.not-student", "{user} is not a student of this course", user)));
    }

    static WorkCollection requireCollection(ApiCall call, Assignment assignment, String id) {
        return Optional.ofNullable(assignment.collections().get(id))
                .map(Latest::value)
                .filter(WorkCollection::hasArchive)
                .orElseThrow(() -> call.refuse(
                        404, Message.of("work.no-collection", "the collection does not exist or has not finished")));
    }

    void requireValidDeadline(ApiCall call, @Nullable Instant deadline, Instant created) {
        if (deadline != null
                && (!deadline.isAfter(time.instant())
                        || deadline.isAfter(created.plus(Assignment.MAX_TIME_TO_DEADLINE))))
            throw call.refuse(
                    400,
                    Message.of(
                            "work.invalid-deadline",
                            "deadline: must be in the future, and at most a year after the handout"));
    }

    /// Runs a step of [StaffFolders].
    static <T> T saveFolder(ApiCall call, FileStep<T> step) throws InterruptedException {
        try {
            return step.run();
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, Message.of("work.invalid-folder", "folder: {why}", Message.from(invalid)));
        } catch (DisclosureGuard.Unconfirmed unconfirmed) {
            throw call.refuse(unconfirmed.status, "unconfirmed-files", unconfirmed.message());
        } catch (IOException failed) {
            throw call.refuse(
                    409, Message.of("work.not-saved", "could not hand out the folder: {why}", Message.from(failed)));
        }
    }

    static void save(StoreStep step) {
        try {
            step.run();
        } catch (IOException unsaved) {
            throw WriteFault.toUserError("could not save the assignment", unsaved);
        }
    }

    /// COMPAT(0.10.0): Saves work that a gateway of Carrel 0.10.0 would never do, and therefore makes this gateway
    /// responsible.
    void saveAndClaim(Assignment assignment, StoreStep step) {
        save(() -> {
            store.change(assignment, (it, writer) -> it.withGateway(node, writer));
            step.run();
        });
    }

    Audit.Entry auditEntry(ApiCall call, String action, Assignment assignment) {
        return call.auditEntry(Audit.EventType.COURSE)
                .with("course", assignment.course())
                .with("course-title", rosters.titleOf(assignment.course()).orElse(""))
                .with("change", action)
                .with("assignment", assignment.id())
                .with("assignment-title", assignment.definition().name())
                .withRequest(call.head());
    }
}
