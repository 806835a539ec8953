package org.carrel.web.rest;

import java.time.Duration;
import java.time.Instant;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Problem;
import org.carrel.api.WaitInfo;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.View;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.session.StartResult;

/// Builds error responses in the problem details format (RFC 9457). Each response contains the request ID, which also
/// appears in the log. A response never contains a stack trace or the internal address of a session's process.
public final class ProblemResponses {
    private static final String DEFAULT_TYPE = "about:blank";
    private static final String TYPE_PREFIX = "urn:carrel:";

    private ProblemResponses() {}

    /// @param detail a message that tells the user what to do
    public static Answer.Whole of(RequestHead head, int status, String detail) {
        return of(head, status, Message.plain(detail));
    }

    public static Answer.Whole of(RequestHead head, int status, Message detail) {
        return answer(head, DEFAULT_TYPE, status, detail);
    }

    /// @param code a stable error code that clients may rely on, for example `full`
    public static Answer.Whole withCode(RequestHead head, int status, String code, String detail) {
        return withCode(head, status, code, Message.plain(detail));
    }

    public static Answer.Whole withCode(RequestHead head, int status, String code, Message detail) {
        return answer(head, TYPE_PREFIX + code, status, detail);
    }

    /// @param wait the `Retry-After` delay, which is rounded up to whole seconds and is at least one second
    public static Answer.Whole retry(RequestHead head, int status, String code, String detail, Duration wait) {
        return retry(head, status, code, Message.plain(detail), wait);
    }

    public static Answer.Whole retry(RequestHead head, int status, String code, Message detail, Duration wait) {
        long seconds = Math.max(1, wait.plusMillis(999).toSeconds());
        return withCode(head, status, code, detail).with("Retry-After", Long.toString(seconds));
    }

    static Answer.Whole waiting(RequestHead head, StartResult.Waiting waiting, String ticket) {
        PlacementStage stage = waiting.reason();
        Problem problem = problem(head, TYPE_PREFIX + stage.word(), 503, stage.message())
                .waiting(
                        ticket,
                        stage.queuePosition().orElse(null),
                        waiting.expected().map(ProblemResponses::toInfo).orElse(null));
        return answer(problem)
                .with(
                        "Retry-After",
                        Long.toString(Math.max(1, waiting.retryAfter().toSeconds())));
    }

    public static WaitInfo toInfo(ExpectedWait wait) {
        return new WaitInfo(
                wait.soon().toSeconds(), wait.likely().toSeconds(), wait.late().toSeconds());
    }

    static Answer.Whole limited(RequestHead head, QuotaExceeded quotaExceeded, SessionKey wanted, View view) {
        Instant resetsAt = quotaExceeded instanceof QuotaExceeded.Time time ? time.resetsAt() : null;
        return answer(problem(head, TYPE_PREFIX + "limited", 409, quotaExceeded.message())
                .limited(ReplaceableSessions.of(quotaExceeded, wanted, view), resetsAt));
    }

    private static Answer.Whole answer(RequestHead head, String type, int status, Message detail) {
        return answer(problem(head, type, status, detail));
    }

    private static Problem problem(RequestHead head, String type, int status, Message detail) {
        return new Problem(type, title(status), status, detail, head.id().value());
    }

    private static Answer.Whole answer(Problem problem) {
        return Answer.of(problem.status(), ApiProtocol.PROBLEM_TYPE, Json.bytes(problem))
                .with("Cache-Control", "no-store");
    }

    private static String title(int status) {
        return switch (status) {
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 406 -> "Not Acceptable";
            case 409 -> "Conflict";
            case 413 -> "Content Too Large";
            case 415 -> "Unsupported Media Type";
            case 429 -> "Too Many Requests";
            case 500 -> "Internal Server Error";
            case 502 -> "Bad Gateway";
            case 503 -> "Service Unavailable";
            case 504 -> "Gateway Timeout";
            case 507 -> "Insufficient Storage";
            default -> "Error";
        };
    }
}
