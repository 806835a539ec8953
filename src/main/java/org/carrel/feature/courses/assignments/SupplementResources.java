package org.carrel.feature.courses.assignments;

import static org.carrel.feature.courses.assignments.AssignmentRequests.ONE;
import static org.carrel.feature.courses.assignments.AssignmentRequests.forStaff;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints that correct a handout and return feedback.
record SupplementResources(AssignmentRequests requests, StaffFolders folders) {
    /// @param folder a folder in your home directory with the layout of the handout, or one file
    /// @param confirm the code from the error `unconfirmed-files`, to send the files that the error lists
    public record CorrectionRequest(String folder, @Nullable String confirm) {}

    /// @param folder a file or folder in your home directory
    /// @param user the only student who gets the feedback; by default, all students get it
    /// @param subfolders whether each student gets only the subfolder that has their user name
    /// @param confirm the code from the error `unconfirmed-files`, to send the files that the error lists
    public record FeedbackRequest(
            String folder,
            @Nullable String user,
            @Nullable Boolean subfolders,
            @Nullable String confirm) {}

    /// @param students the number of students who will get the files
    /// @param skipped the students who have no subfolder, and get nothing
    /// @param leftOut the first hidden files and links, which nobody gets
    public record SupplementInfo(String id, int students, List<String> skipped, List<String> leftOut) {}

    List<Route> routes() {
        return List.of(
                forStaff(Route.post(ONE + "/corrections", "correctHandout", "Send the students new or corrected files"))
                        .requestBody(CorrectionRequest.class)
                        .answers(202, SupplementInfo.class, "the correction, which is delivered in the background")
                        .handledBy(this::correct),
                forStaff(Route.post(ONE + "/feedback", "returnFeedback", "Return files to one student or to all"))
                        .requestBody(FeedbackRequest.class)
                        .answers(202, SupplementInfo.class, "the feedback, which is delivered in the background")
                        .handledBy(this::returnFeedback));
    }

    private Answer correct(ApiCall call) throws IOException, InterruptedException {
        Assignment assignment = requests.requireAssignment(call);
        AccountId author = requests.requireStaffAccount(call, assignment.course());
        CorrectionRequest request = call.body(CorrectionRequest.class);
        String path = Objects.requireNonNullElse(request.folder(), "");
        StaffFolders.Saved correction = AssignmentRequests.saveFolder(
                call, () -> folders.saveCorrection(assignment, author, path, request.confirm()));
        return send(
                assignment,
                correction,
                requests.rosters().students(assignment.course()),
                requests.auditEntry(call, "correct-handout", assignment));
    }

    private Answer returnFeedback(ApiCall call) throws IOException, InterruptedException {
        Assignment assignment = requests.requireStarted(call);
        AccountId author = requests.requireStaffAccount(call, assignment.course());
        FeedbackRequest request = call.body(FeedbackRequest.class);
        String user = request.user();
        List<CourseMember> students = user == null
                ? requests.rosters().students(assignment.course())
                : List.of(requests.requireStudent(call, assignment, call.parseUser(user)));
        String path = Objects.requireNonNullElse(request.folder(), "");
        boolean hasSubfolders = Objects.requireNonNullElse(request.subfolders(), false);
        StaffFolders.Saved feedback = AssignmentRequests.saveFolder(
                call, () -> folders.saveFeedback(assignment, author, path, students, hasSubfolders, request.confirm()));
        Audit.Entry entry = requests.auditEntry(call, "return-feedback", assignment);
        return send(
                assignment,
                feedback,
                students,
                user == null ? entry : entry.with("user", students.getFirst().user()));
    }

    private Answer send(
            Assignment assignment, StaffFolders.Saved saved, List<CourseMember> students, Audit.Entry entry) {
        Supplement supplement = saved.supplement();
        requests.saveAndClaim(assignment, () -> requests.store().add(assignment, supplement));
        requests.audit().note(saved.confirmed().addTo(entry));
        List<String> skipped = students.stream()
                .filter(it -> !supplement.goesTo(it.account()))
                .map(it -> it.user().value())
                .toList();
        StoredFile stored = requests.store().stateOf(CourseFile.supplement(assignment, supplement));
        return ApiCall.json(
                202,
                new SupplementInfo(
                        supplement.id(),
                        students.size() - skipped.size(),
                        skipped,
                        stored.leftOut().value()));
    }
}
