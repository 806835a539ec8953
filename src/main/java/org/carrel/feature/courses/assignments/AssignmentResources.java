package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.RandomBytes;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.WriteFault;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints for assignments.
record AssignmentResources(
        AssignmentStore store,
        CourseRosters rosters,
        Handouts handouts,
        CourseStorage storage,
        NodeName node,
        InstantSource time,
        Audit audit) {
    private static final int MAX_PER_COURSE = 100;
    /// The limit that includes deleted assignments, whose records remain until they expire.
    private static final int MAX_RECORDS_PER_COURSE = 300;
    private static final int MAX_NAME_LENGTH = 80;
    private static final int ID_BYTES = 4;
    private static final String LIST = ApiProtocol.ROOT + "/courses/{id}/assignments";
    private static final String ONE = LIST + "/{assignment}";
    private static final String NOT_FOUND = "the course or assignment does not exist, or you do not have access to it";
    private static final String REFUSED =
            "a limit was reached, the files are not available, or you are an administrator who is not on the course's staff";

    List<Route> routes() {
        return List.of(
                Route.get(LIST, "listAssignments", "List a course's assignments and what was collected")
                        .requires(AccessRule.USE)
                        .answersList(AssignmentInfo.class, "the assignments, newest first")
                        .fails(404, NOT_FOUND)
                        .handledBy(this::list),
                Route.post(LIST, "handOut", "Hand out one of your folders to a course's students")
                        .requires(AccessRule.USE)
                        .requestBody(AssignmentRequest.class)
                        .answers(201, AssignmentInfo.class, "the assignment, which is handed out in the background")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(this::create),
                Route.post(ONE + "/deadline", "setDeadline", "Change or remove an assignment's deadline")
                        .requires(AccessRule.USE)
                        .requestBody(DeadlineRequest.class)
                        .answers(200, AssignmentInfo.class, "the updated assignment")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(this::setDeadline),
                Route.post(ONE + "/collections", "collectWork", "Collect the students' work into an archive")
                        .requires(AccessRule.USE)
                        .answers(202, AssignmentInfo.class, "the assignment, which is collected in the background")
                        .fails(404, NOT_FOUND)
                        .fails(409, REFUSED)
                        .handledBy(this::collect),
                Route.get(ONE + "/collections/{collection}", "downloadWork", "Download the archive of a collection")
                        .requires(AccessRule.USE)
                        .answers(200, new Route.Shape.Zip(), "a folder for each student, and summary.csv")
                        .fails(404, NOT_FOUND)
                        .fails(409, "the archive was moved or cannot be read")
                        .handledBy(this::download),
                Route.delete(ONE, "deleteAssignment", "Stop handing out and collecting; no files are deleted")
                        .requires(AccessRule.USE)
                        .answersNoContent("the assignment was deleted")
                        .fails(404, NOT_FOUND)
                        .handledBy(this::delete));
    }

    private Answer list(ApiCall call) {
        String course = requireCourse(call, CourseAction.VIEW);
        boolean teaches = rosters.allows(call.caller(), course, CourseAction.TEACH);
        List<CourseMember> visible = rosters.students(course).stream()
                .filter(it -> teaches || it.user().equals(call.caller().user()))
                .toList();
        return ApiCall.items(store.ofCourse(course).stream()
                .map(it -> AssignmentInfo.of(it, visible, teaches, storage, handouts, time.instant()))
                .filter(it -> !it.deleted() || (!teaches && !it.collections().isEmpty()))
                .toList());
    }

    private Answer create(ApiCall call) throws IOException, InterruptedException {
        String course = requireCourse(call, CourseAction.TEACH);
        AccountId author = requireStaffAccount(call, course);
        AssignmentRequest request = call.body(AssignmentRequest.class);
        String name = Objects.requireNonNullElse(request.name(), "").strip();
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH || name.chars().anyMatch(Character::isISOControl))
            throw call.refuse(400, "name: must be a single line of 1 to " + MAX_NAME_LENGTH + " characters");
        requireValidDeadline(call, request.deadline(), time.instant());
        List<Assignment> existing = store.ofCourse(course);
        if (existing.size() >= MAX_RECORDS_PER_COURSE
                || existing.stream().filter(it -> !it.deleted()).count() >= MAX_PER_COURSE)
            throw call.refuse(
                    409,
                    "a course can have at most " + MAX_PER_COURSE + " assignments, or " + MAX_RECORDS_PER_COURSE
                            + " including deleted ones");
        var definition = Assignment.Definition.of(
                unusedId(), course, rosters.titleOf(course).orElse(""), name, author, time.instant());
        try {
            handouts.prepare(definition, Objects.requireNonNullElse(request.folder(), ""));
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, "folder: " + invalid.getMessage());
        } catch (IOException failed) {
            throw call.refuse(409, "could not hand out the folder: " + failed.getMessage());
        }
        return respond(201, save(call, "hand-out", Assignment.of(definition, request.deadline(), node), (it, _) -> it));
    }

    private String unusedId() {
        return Stream.generate(() -> RandomBytes.hex(ID_BYTES))
                .filter(id -> store.find(id).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private Answer setDeadline(ApiCall call) throws IOException {
        Assignment assignment = requireAssignment(call);
        var deadline = new Assignment.Deadline(
                call.body(DeadlineRequest.class).deadline(), requireStaffAccount(call, assignment.course()));
        requireValidDeadline(call, deadline.time(), assignment.definition().created());
        if (deadline.time() != null)
            requireRoomForCollection(call, assignment.collections().size());
        return respond(
                200,
                save(
                        call,
                        "set-deadline",
                        assignment,
                        (it, writer) -> it.withDeadline(deadline, time.instant(), writer)));
    }

    private Answer collect(ApiCall call) {
        Assignment assignment = requireAssignment(call);
        AccountId recipient = requireStaffAccount(call, assignment.course());
        // A repeated click must not start a second collection.
        if (assignment.collectionsAt(time.instant()).stream()
                .anyMatch(it -> !it.hasArchive() && it.recipient().equals(recipient))) return respond(202, assignment);
        // A deadline in the future keeps its place.
        requireRoomForCollection(call, assignment.collectionsAt(Instant.MAX).size());
        WorkCollection collection = WorkCollection.pending(time.instant(), recipient);
        return respond(
                202,
                save(call, "request-collection", assignment, (it, writer) -> it.withCollection(collection, writer)));
    }

    private Answer download(ApiCall call) throws InterruptedException {
        Assignment assignment = requireAssignment(call);
        WorkCollection collection = assignment.collectionsAt(time.instant()).stream()
                .filter(it -> it.hasArchive() && it.id().equals(call.pathParameter("collection")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, "the collection does not exist or has not finished"));
        try {
            InputStream archive = storage.require(CourseFile.archive(assignment, collection))
                    .open(storage.homes().files());
            recordAudit(call, "download-work", assignment);
            return new Answer.Download(
                    assignment.definition().archiveName(collection),
                    OptionalLong.empty(),
                    archive::transferTo,
                    archive);
        } catch (IOException failed) {
            throw call.refuse(409, "could not read the archive: " + failed.getMessage());
        }
    }

    private Answer delete(ApiCall call) {
        save(call, "delete-assignment", requireAssignment(call), (it, _) -> it.delete());
        return Answer.empty(204);
    }

    private Assignment save(
            ApiCall call, String action, Assignment assignment, BiFunction<Assignment, String, Assignment> change) {
        try {
            Assignment changed = store.change(assignment, change);
            recordAudit(call, action, changed);
            return changed;
        } catch (IOException unsaved) {
            throw WriteFault.toUserError("could not save the assignment", unsaved);
        }
    }

    private Answer respond(int status, Assignment assignment) {
        return ApiCall.json(
                status,
                AssignmentInfo.of(
                        assignment, rosters.students(assignment.course()), true, storage, handouts, time.instant()));
    }

    private String requireCourse(ApiCall call, CourseAction action) {
        String course = call.pathParameter("id");
        if (!rosters.allows(call.caller(), course, action)) throw call.refuse(404, NOT_FOUND);
        call.recheckWith(who -> rosters.allows(who, course, action));
        return course;
    }

    private Assignment requireAssignment(ApiCall call) {
        return store.ofCourse(requireCourse(call, CourseAction.TEACH)).stream()
                .filter(it -> !it.deleted() && it.id().equals(call.pathParameter("assignment")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, NOT_FOUND));
    }

    private AccountId requireStaffAccount(ApiCall call, String course) {
        return rosters.staff(course).stream()
                .filter(it -> it.user().equals(call.caller().user()))
                .map(CourseMember::account)
                .findFirst()
                .orElseThrow(() -> call.refuse(
                        409,
                        "handouts and archives are copied to the homes of the course's staff; join the staff first"));
    }

    private void requireValidDeadline(ApiCall call, @Nullable Instant deadline, Instant created) {
        if (deadline != null
                && (!deadline.isAfter(time.instant())
                        || deadline.isAfter(created.plus(Assignment.MAX_TIME_TO_DEADLINE))))
            throw call.refuse(400, "deadline: must be in the future, and at most a year after the handout");
    }

    private static void requireRoomForCollection(ApiCall call, int count) {
        if (count >= Assignment.MAX_COLLECTIONS)
            throw call.refuse(
                    409,
                    "an assignment can be collected at most " + Assignment.MAX_COLLECTIONS
                            + " times, including its deadline");
    }

    private void recordAudit(ApiCall call, String action, Assignment assignment) {
        audit.note(call.auditEntry(Audit.EventType.COURSE)
                .with("course", assignment.course())
                .with("change", action)
                .with("assignment", assignment.id())
                .with("deadline", Objects.toString(assignment.deadline().value().time(), ""))
                .withRequest(call.head()));
    }
}
