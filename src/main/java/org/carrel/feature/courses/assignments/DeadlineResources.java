package org.carrel.feature.courses.assignments;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Lists a student's deadlines and new feedback across all courses.
record DeadlineResources(AssignmentRequests requests, AssignmentMapper mapper) {
    private static final int MAX_ITEMS = 20;
    private static final Duration FEEDBACK_NOTICE_TIME = Duration.ofDays(14);

    /// @param deadline your own deadline. It can be absent or past if there is new feedback
    /// @param url the link that opens the folder in the course's editor, or else in My files
    /// @param appTitle the title of that editor
    /// @param feedbackAt when feedback was returned, if that was in the last 14 days
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record DeadlineInfo(
            String course,
            String courseTitle,
            String assignment,
            String name,
            @Nullable Instant deadline,
            boolean extended,
            String folder,
            String url,
            @Nullable String appTitle,
            @Nullable Instant feedbackAt,
            @Nullable String feedbackUrl) {}

    List<Route> routes() {
        return List.of(Route.get(
                        ApiProtocol.ROOT + "/deadlines", "listDeadlines", "List your deadlines and new feedback")
                .requires(AccessRule.USE)
                .answersList(DeadlineInfo.class, "up to " + MAX_ITEMS + " assignments, starting with the next deadline")
                .handledBy(this::list));
    }

    private Answer list(ApiCall call) {
        Instant now = requests.time().instant();
        Map<String, Optional<CourseMember>> memberships = new HashMap<>();
        return ApiCall.items(requests.store()
                .all()
                .filter(it -> !it.deleted())
                .flatMap(assignment -> memberships
                        .computeIfAbsent(assignment.course(), it -> membership(call, it))
                        .map(it -> mapper.forStudent(assignment, it))
                        .filter(it -> it.handedOut() > 0)
                        .map(it -> describe(assignment.course(), it, now))
                        .stream())
                .filter(it -> upcoming(it, now).isPresent() || it.feedbackAt() != null)
                .sorted(Comparator.comparing(
                                (DeadlineInfo it) -> upcoming(it, now).orElse(Instant.MAX))
                        .thenComparing(DeadlineInfo::name))
                .limit(MAX_ITEMS)
                .toList());
    }

    private Optional<CourseMember> membership(ApiCall call, String course) {
        return requests.rosters().allows(call.caller(), course, CourseAction.VIEW)
                ? requests.findStudent(course, call.caller().user())
                : Optional.empty();
    }

    private static Optional<Instant> upcoming(DeadlineInfo item, Instant now) {
        return Optional.ofNullable(item.deadline()).filter(now::isBefore);
    }

    private DeadlineInfo describe(String course, AssignmentInfo own, Instant now) {
        Instant feedbackAt = own.feedback().reversed().stream()
                .map(AssignmentInfo.FeedbackInfo::time)
                .filter(now.minus(FEEDBACK_NOTICE_TIME)::isBefore)
                .findFirst()
                .orElse(null);
        return new DeadlineInfo(
                course,
                requests.rosters().titleOf(course).orElse(""),
                own.id(),
                own.name(),
                own.deadline(),
                own.extended(),
                own.folder(),
                own.url(),
                own.appTitle(),
                feedbackAt,
                feedbackAt == null ? null : "/courses/" + course + "#feedback-" + own.id());
    }
}
