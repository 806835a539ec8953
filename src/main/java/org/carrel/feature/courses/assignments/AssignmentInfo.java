package org.carrel.feature.courses.assignments;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An assignment. The staff sees the state of all students, and a student sees only their own.
/// @param folder the assignment's folder in each student's home directory
/// @param deadline for a student, the deadline with their own extension
/// @param extended whether the student has an extension
/// @param start when the assignment will be handed out. Students do not see it until then
/// @param url the link that opens the folder in the course's editor, or else in My files
/// @param appTitle the title of that editor
/// @param leftOut for the staff, the first hidden files and links that were not handed out
/// @param corrections the corrections of the handout, oldest first
/// @param feedback the feedback that a student has received, oldest first
/// @param returned the number of students who have received feedback
/// @param postponedTo for the staff, the new start, if a gateway that had not received it handed out earlier
/// @param deleted whether the assignment was deleted. Students still see what was collected from them
/// @param handedOut the number of students who have received the handout
/// @param waiting the students who have not received the handout yet
/// @param collections the collections, newest first
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AssignmentInfo(
        String id,
        String name,
        String folder,
        @Nullable Instant deadline,
        boolean deleted,
        int handedOut,
        List<WaitingStudent> waiting,
        List<CollectionInfo> collections,
        boolean extended,
        @Nullable Instant start,
        String url,
        @Nullable String appTitle,
        List<String> leftOut,
        List<CorrectionInfo> corrections,
        List<FeedbackInfo> feedback,
        int returned,
        @Nullable Instant postponedTo) {
    /// @param names the first files that were corrected
    public record CorrectionInfo(String id, Instant time, List<String> names) {}

    /// @param folder the folder in the student's home directory
    public record FeedbackInfo(Instant time, String folder) {}

    /// @param problem why the last attempt to hand out failed, or an empty string
    public record WaitingStudent(String user, String name, String problem) {}

    /// @param finished when the archive was complete
    /// @param problem why the last attempt to collect failed, or an empty string
    /// @param storageProblem why the finished archive is not in the course's storage
    /// @param copyProblem why the finished archive has not been copied to a staff member's home
    /// @param collected the number of students whose folder was read, including those who have left since
    /// @param statuses how many of those folders were `untouched`, `changed`, `late` or `unknown`
    /// @param receipts a student's own receipt. For the staff, the receipts that are not complete or are from a
    ///     replica
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record CollectionInfo(
            String id,
            Instant due,
            @Nullable Instant finished,
            String problem,
            @Nullable String storageProblem,
            @Nullable String copyProblem,
            int collected,
            List<StudentReceipt> receipts,
            Map<String, Integer> statuses) {}

    /// A receipt with the student's user name and real name.
    /// @param leftOut the first hidden files, links and package libraries, which were not collected
    public record StudentReceipt(String user, String name, WorkReceipt receipt, List<String> leftOut) {}
}
