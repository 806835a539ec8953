package org.carrel.feature.courses.assignments;

import static org.carrel.feature.courses.assignments.AssignmentRequests.LIST;
import static org.carrel.feature.courses.assignments.AssignmentRequests.NOT_FOUND;
import static org.carrel.feature.courses.assignments.AssignmentRequests.ONE;
import static org.carrel.feature.courses.assignments.AssignmentRequests.REFUSED;
import static org.carrel.feature.courses.assignments.AssignmentRequests.forStaff;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.carrel.base.RandomBytes;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.assignments.DisclosureGuard.Confirmed;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints for assignments.
record AssignmentResources(
        AssignmentRequests requests,
        AssignmentStore store,
        CourseStorage storage,
        StaffFolders folders,
        AssignmentMapper mapper,
        InstantSource time) {
    private static final int MAX_PER_COURSE = 100;
    /// The limit that includes deleted assignments, whose records remain until they expire.
    private static final int MAX_RECORDS_PER_COURSE = 300;
    private static final int MAX_NAME_LENGTH = 80;
    private static final int ID_BYTES = 4;

    /// @param start when to hand out the folder; omit this field to hand it out now
    public record HandoutTimeRequest(@Nullable Instant start) {}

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
                forStaff(Route.post(ONE + "/start", "scheduleHandout", "Change when an assignment is handed out"))
                        .requestBody(HandoutTimeRequest.class)
                        .answers(200, AssignmentInfo.class, "the updated assignment")
                        .handledBy(this::setStart),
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
        String course = requests.requireCourse(call, CourseAction.VIEW);
        Stream<Assignment> all = store.ofCourse(course).stream();
        if (storage.rosters().allows(call.caller(), course, CourseAction.TEACH))
            return ApiCall.items(
                    all.filter(it -> !it.deleted()).map(mapper::forStaff).toList());
        Optional<CourseMember> student =
                requests.findStudent(course, call.caller().user());
        return ApiCall.items(all.flatMap(it -> student.map(own -> mapper.forStudent(it, own)).stream())
                .filter(it -> it.start() == null)
                .filter(it -> !it.deleted()
                        || !it.collections().isEmpty()
                        || !it.feedback().isEmpty())
                .toList());
    }

    private Answer create(ApiCall call) throws IOException, InterruptedException {
        String course = requests.requireCourse(call, CourseAction.TEACH);
        AccountId author = requests.requireStaffAccount(call, course);
        AssignmentRequest request = call.body(AssignmentRequest.class);
        String name = Objects.requireNonNullElse(request.name(), "").strip();
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH || name.chars().anyMatch(Character::isISOControl))
            throw call.refuse(
                    400,
                    Message.of(
                            "work.invalid-name",
                            "name: must be a single line of 1 to {count} characters",
                            MAX_NAME_LENGTH));
        requests.requireValidDeadline(call, request.deadline(), time.instant());
        Instant start = request.start();
        if (start != null) requireValidStart(call, start, request.deadline(), time.instant());
        List<Assignment> existing = store.ofCourse(course);
        if (existing.size() >= MAX_RECORDS_PER_COURSE
                || existing.stream().filter(it -> !it.deleted()).count() >= MAX_PER_COURSE)
            throw call.refuse(
                    409,
                    Message.of(
                            "work.many-assignments",
                            "a course can have at most {count} assignments, or {total} including deleted ones",
                            MAX_PER_COURSE,
                            MAX_RECORDS_PER_COURSE));
        var definition = Assignment.Definition.of(
                unusedId(), course, storage.rosters().titleOf(course).orElse(""), name, author, time.instant());
        String path = Objects.requireNonNullElse(request.folder(), "");
        Confirmed confirmed =
                AssignmentRequests.saveFolder(call, () -> folders.saveHandout(definition, path, request.confirm()));
        Assignment assignment = Assignment.of(definition, request.deadline(), requests.node());
        if (start != null) return respond(201, schedule(call, assignment, start, confirmed));
        AssignmentRequests.save(() -> store.change(assignment, (it, _) -> it));
        requests.audit().note(confirmed.addTo(auditEntry(call, "hand-out", assignment)));
        return respond(201, store.find(assignment.id()).orElse(assignment));
    }

    private Answer setStart(ApiCall call) throws IOException {
        Assignment assignment = requests.requireAssignment(call);
        requests.requireStaffAccount(call, assignment.course());
        Instant start = call.body(HandoutTimeRequest.class).start();
        if (store.scheduledStart(assignment).isEmpty())
            throw call.refuse(409, Message.of("work.started", "the assignment has already been handed out"));
        if (start != null)
            requireValidStart(
                    call,
                    start,
                    assignment.deadline().value().time(),
                    assignment.definition().created());
        Instant newStart = Objects.requireNonNullElse(start, time.instant());
        return respond(200, schedule(call, assignment, newStart, Confirmed.NOTHING));
    }

    private Assignment schedule(ApiCall call, Assignment assignment, Instant start, Confirmed confirmed) {
        AssignmentRequests.save(() -> store.schedule(assignment, start));
        Audit.Entry entry = requests.auditEntry(call, "schedule-handout", assignment);
        requests.audit().note(confirmed.addTo(entry.with("start", start)));
        return assignment;
    }

    private String unusedId() {
        return Stream.generate(() -> RandomBytes.hex(ID_BYTES))
                .filter(id -> store.find(id).isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private Answer setDeadline(ApiCall call) throws IOException {
        Assignment assignment = requests.requireAssignment(call);
        var deadline = new Assignment.Deadline(
                call.body(DeadlineRequest.class).deadline(), requests.requireStaffAccount(call, assignment.course()));
        requests.requireValidDeadline(
                call, deadline.time(), assignment.definition().created());
        store.scheduledStart(assignment).ifPresent(start -> requireOrder(call, start, deadline.time()));
        if (deadline.time() != null) requireRoomForCollection(call, assignment, Instant.MIN);
        return respond(
                200,
                save(
                        call,
                        "set-deadline",
                        assignment,
                        (it, writer) -> it.withDeadline(deadline, time.instant(), writer)));
    }

    private Answer collect(ApiCall call) {
        Assignment assignment = requests.requireStarted(call);
        AccountId recipient = requests.requireStaffAccount(call, assignment.course());
        // A repeated click must not start a second collection.
        if (DeadlineExtensions.of(storage, assignment).classCollectionsAt(time.instant()).stream()
                .anyMatch(it -> !it.hasArchive() && it.recipient().equals(recipient))) return respond(202, assignment);
        // A deadline in the future keeps its place.
        requireRoomForCollection(call, assignment, Instant.MAX);
        WorkCollection collection = WorkCollection.pending(time.instant(), recipient);
        return respond(
                202,
                save(call, "request-collection", assignment, (it, writer) -> it.withCollection(collection, writer)));
    }

    private Answer download(ApiCall call) throws InterruptedException {
        Assignment assignment = requests.requireAssignment(call);
        WorkCollection collection =
                AssignmentRequests.requireCollection(call, assignment, call.pathParameter("collection"));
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
        save(call, "delete-assignment", requests.requireAssignment(call), (it, _) -> it.delete());
        return Answer.empty(204);
    }

    private Assignment save(
            ApiCall call, String action, Assignment assignment, BiFunction<Assignment, String, Assignment> change) {
        AssignmentRequests.save(() -> store.change(assignment, change));
        Assignment changed = store.find(assignment.id()).orElse(assignment);
        recordAudit(call, action, changed);
        return changed;
    }

    private Answer respond(int status, Assignment assignment) {
        return ApiCall.json(status, mapper.forStaff(assignment));
    }

    /// A mistyped date in the past must not hand out an exam at once.
    private void requireValidStart(ApiCall call, Instant start, @Nullable Instant deadline, Instant created) {
        if (!start.isAfter(time.instant()) || start.isAfter(created.plus(Assignment.MAX_TIME_TO_DEADLINE)))
            throw call.refuse(400, Message.of("work.invalid-start", "start: must be in the future, and within a year"));
        requireOrder(call, start, deadline);
    }

    private static void requireOrder(ApiCall call, Instant start, @Nullable Instant deadline) {
        if (deadline != null && !deadline.isAfter(start))
            throw call.refuse(400, Message.of("work.early-deadline", "the deadline must be after the handout"));
    }

    /// @param until a deadline up to this time counts as a collection
    private void requireRoomForCollection(ApiCall call, Assignment assignment, Instant until) {
        if (DeadlineExtensions.of(storage, assignment).classCollectionsAt(until).size() >= Assignment.MAX_COLLECTIONS)
            throw call.refuse(
                    409,
                    Message.of(
                            "work.many-collections",
                            "an assignment can be collected at most {count} times, including its deadline",
                            Assignment.MAX_COLLECTIONS));
    }

    private void recordAudit(ApiCall call, String action, Assignment assignment) {
        requests.audit().note(auditEntry(call, action, assignment));
    }

    private Audit.Entry auditEntry(ApiCall call, String action, Assignment assignment) {
        return requests.auditEntry(call, action, assignment)
                .with("deadline", Objects.toString(assignment.deadline().value().time(), ""));
    }
}
