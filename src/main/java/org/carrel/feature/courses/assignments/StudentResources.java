package org.carrel.feature.courses.assignments;

import static org.carrel.feature.courses.assignments.AssignmentRequests.ONE;
import static org.carrel.feature.courses.assignments.AssignmentRequests.forStaff;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.base.http.Answer;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.HomePath;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.ApiRefusal;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints with which the staff follows, reads and extends the work of single students.
record StudentResources(
        AssignmentRequests requests, CourseStorage storage, BaselineReader baselines, AssignmentMapper mapper) {
    private static final String STUDENT = ONE + "/students/{user}";
    private static final String COLLECTION = "the collection's ID; by default, the student's current files are read";
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration LIST_TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_CONCURRENT_CHECKS = 4;

    /// @param status `untouched`, `changed`, `late`, `missing` if there is no folder, or `unknown`
    /// @param lastChange when the student last saved a file that differs from the handout
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record WorkStatus(String status, @Nullable Instant lastChange) {}

    /// @param leftOut the first hidden files, links and package libraries, which cannot be read
    /// @param complete false if other files or changes may be missing from the list
    public record WorkFiles(List<OpenedWork.WorkFile> files, List<String> leftOut, boolean complete) {}

    /// @param collection empty for the student's current files
    private record Version(Assignment assignment, CourseMember student, Optional<WorkCollection> collection) {}

    List<Route> routes() {
        return List.of(
                forStaff(Route.get(ONE + "/students", "listAssignmentStudents", "List an assignment's students"))
                        .answersList(StudentInfo.class, "the students, by user name")
                        .handledBy(this::list),
                forStaff(Route.get(STUDENT + "/status", "getWorkStatus", "Compare a student's folder with the handout"))
                        .answers(200, WorkStatus.class, "the current status")
                        .inBatches(MAX_CONCURRENT_CHECKS)
                        .handledBy(this::status),
                forStaff(Route.get(STUDENT + "/files", "listWorkFiles", "List a student's work"))
                        .parameter("collection", Route.Parameter.Type.TEXT, COLLECTION)
                        .answers(200, WorkFiles.class, "the files, by path")
                        .handledBy(this::files),
                forStaff(Route.get(STUDENT + "/content", "downloadStudentWork", "Download a student's work"))
                        .parameter("collection", Route.Parameter.Type.TEXT, COLLECTION)
                        .parameter(
                                "path", Route.Parameter.Type.TEXT, "one file; by default, all files as a ZIP archive")
                        .answers(200, new Route.Shape.Binary(), "the file, as an attachment")
                        .handledBy(this::download),
                forStaff(Route.post(STUDENT + "/deadline", "extendDeadline", "Grant or remove a student's extension"))
                        .requestBody(DeadlineRequest.class)
                        .answers(200, StudentInfo.class, "the updated student")
                        .handledBy(this::extend));
    }

    private Answer list(ApiCall call) {
        Assignment assignment = requests.requireAssignment(call);
        return ApiCall.items(mapper.rows(assignment, storage.rosters().students(assignment.course())));
    }

    private Answer status(ApiCall call) {
        Version version = requireVersion(call, Optional.empty());
        try {
            WorkChanges changes = read(version, STATUS_TIMEOUT).changes();
            return ApiCall.json(
                    200,
                    new WorkStatus(
                            changes.status(progressOf(version).deadlineOf(version.assignment())),
                            changes.lastChange()));
        } catch (IOException failed) {
            return ApiCall.json(200, new WorkStatus(isMissing(failed) ? "missing" : "unknown", null));
        }
    }

    private Answer files(ApiCall call) {
        Version version = requireVersion(call, call.parameter("collection"));
        try {
            OpenedWork.Listing listing = read(version, LIST_TIMEOUT);
            WorkChanges changes =
                    version.collection().map(progressOf(version)::changesIn).orElse(listing.changes());
            recordRead(call, version);
            return ApiCall.json(200, new WorkFiles(listing.files(), changes.leftOut(), changes.complete()));
        } catch (IOException failed) {
            throw unreadable(call, failed);
        }
    }

    private Answer download(ApiCall call) throws InterruptedException {
        Version version = requireVersion(call, call.parameter("collection"));
        Optional<HomePath> file = call.value("path", HomePath::new);
        String name = file.map(HomePath::name).orElse(version.student().user().externalName() + ".zip");
        try {
            OpenedWork work = open(version);
            try {
                Answer.Download.Content content =
                        file.isPresent() ? work.skipTo(file.get())::transferTo : work::writeZip;
                recordRead(call, version);
                return new Answer.Download(name, Answer.Download.BINARY, OptionalLong.empty(), content, work);
            } catch (IOException | RuntimeException failed) {
                work.close();
                throw failed;
            }
        } catch (IOException failed) {
            throw unreadable(call, failed);
        }
    }

    private Answer extend(ApiCall call) throws IOException {
        Assignment assignment = requests.requireAssignment(call);
        AccountId grantor = requests.requireStaffAccount(call, assignment.course());
        CourseMember student = requests.requireStudent(call, assignment, call.pathUser());
        // A collection's ID has whole seconds, so two extensions within one second must share their collection.
        Instant end = Optional.ofNullable(call.body(DeadlineRequest.class).deadline())
                .map(it -> it.truncatedTo(ChronoUnit.SECONDS))
                .orElse(null);
        if (end != null) requireValidExtension(call, assignment, end);
        requests.saveAndClaim(
                assignment,
                () -> storage.store().extend(assignment, student.account(), new Assignment.Deadline(end, grantor)));
        requests.audit()
                .note(requests.auditEntry(call, "extend-deadline", assignment)
                        .with("user", student.user())
                        .with("deadline", Objects.toString(end, "")));
        return ApiCall.json(200, mapper.rows(assignment, List.of(student)).getFirst());
    }

    private void requireValidExtension(ApiCall call, Assignment assignment, Instant end) {
        requests.requireValidDeadline(call, end, assignment.definition().created());
        Instant common = assignment.deadline().value().time();
        if (common == null || !end.isAfter(common))
            throw call.refuse(
                    400, Message.of("work.early-extension", "an extension must end after the deadline of the class"));
        DeadlineExtensions extensions = DeadlineExtensions.of(storage, assignment);
        if (!extensions.ends().containsKey(end)
                && extensions.collectionsAt(Instant.MAX).size() >= Assignment.MAX_COLLECTIONS_WITH_EXTENSIONS)
            throw call.refuse(
                    409,
                    Message.of(
                            "work.many-extensions",
                            "there are too many different deadlines; choose the time of another extension"));
    }

    private Version requireVersion(ApiCall call, Optional<String> collectionId) {
        Assignment assignment = requests.requireAssignment(call);
        CourseMember student = call.authorize(it -> requests.requireStudent(it, assignment, it.pathUser()));
        // Administrators can download archives, but students have opened their folders only to the staff.
        if (collectionId.isEmpty()) call.authorize(it -> requests.requireStaffAccount(it, assignment.course()));
        Optional<WorkCollection> collection =
                collectionId.map(id -> AssignmentRequests.requireCollection(call, assignment, id));
        // Without a receipt, a folder with this name in the archive belongs to a former user.
        if (collection.isPresent()
                && storage.store()
                        .workOf(assignment, student.account())
                        .receipt(collection.get())
                        .isEmpty()) throw unreadable(call, new FileFailure(FileFailure.Reason.NOT_FOUND));
        return new Version(assignment, student, collection);
    }

    private OpenedWork open(Version version) throws IOException, InterruptedException {
        return version.collection().isPresent()
                ? OpenedWork.collected(
                        storage,
                        CourseFile.archive(
                                version.assignment(), version.collection().get()),
                        version.student())
                : OpenedWork.current(storage, version.assignment(), version.student());
    }

    private OpenedWork.Listing read(Version version, Duration timeout) throws IOException {
        Optional<Baseline> baseline = baselines.find(version.assignment());
        return new TimeBudget(timeout).run(() -> {
            try (OpenedWork work = open(version)) {
                return work.list(baseline);
            }
        });
    }

    private StudentProgress progressOf(Version version) {
        return storage.store()
                .progressOf(version.assignment(), version.student().account());
    }

    private void recordRead(ApiCall call, Version version) {
        requests.audit()
                .note(requests.auditEntry(call, "read-work", version.assignment())
                        .with("user", version.student().user()));
    }

    private static boolean isMissing(IOException failed) {
        return failed instanceof FileFailure known && known.reason() == FileFailure.Reason.NOT_FOUND;
    }

    private static ApiRefusal unreadable(ApiCall call, IOException failed) {
        return call.refuse(isMissing(failed) ? 404 : 409, "could not read the student's work: " + failed.getMessage());
    }
}
