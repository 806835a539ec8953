package org.carrel.web.rest;

import java.time.Duration;
import java.time.Instant;
import org.carrel.web.api.ApiWords;
import org.carrel.base.json.Json;
import org.carrel.web.api.Problem;
import org.carrel.web.api.WaitInfo;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.SessionKey;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.session.Begun;
import org.carrel.cluster.view.View;

/// Errors for programs: RFC 9457. No stack, no address of a workload; the request id leads to the log.
public final class Problems {
    private static final String PLAIN = "about:blank";
    private static final String OURS = "urn:carrel:";

    private Problems() {}

    /// @param detail a sentence with the next step
    public static Answer.Whole of(RequestHead head, int status, String detail) {
        return answer(head, PLAIN, status, detail);
    }

    /// @param word that programs may depend on, for example `full`
    public static Answer.Whole named(RequestHead head, int status, String word, String detail) {
        return answer(head, OURS + word, status, detail);
    }

    /// @param wait rounded up to whole seconds, at least 1
    public static Answer.Whole retry(RequestHead head, int status, String word, String detail, Duration wait) {
        long seconds = Math.max(1, wait.plusMillis(999).toSeconds());
        return named(head, status, word, detail).with("Retry-After", Long.toString(seconds));
    }

    static Answer.Whole waiting(RequestHead head, Begun.Waiting waiting, String ticket) {
        PlacementStage why = waiting.why();
        Problem problem = problem(head, OURS + why.word(), 503, why.sentence())
                .waiting(
                        ticket,
                        why.place().orElse(null),
                        waiting.expected().map(Problems::fold).orElse(null));
        return answer(problem)
                .with("Retry-After", Long.toString(Math.max(1, waiting.again().toSeconds())));
    }

    public static WaitInfo fold(ExpectedWait wait) {
        return new WaitInfo(
                wait.soon().toSeconds(), wait.likely().toSeconds(), wait.late().toSeconds());
    }

    static Answer.Whole limited(RequestHead head, QuotaExceeded quotaExceeded, SessionKey wanted, View view) {
        Instant again = quotaExceeded instanceof QuotaExceeded.Time time ? time.again() : null;
        return answer(problem(head, OURS + "limited", 409, quotaExceeded.sentence())
                .limited(ReplaceableSessions.of(quotaExceeded, wanted, view), again));
    }

    private static Answer.Whole answer(RequestHead head, String type, int status, String detail) {
        return answer(problem(head, type, status, detail));
    }

    private static Problem problem(RequestHead head, String type, int status, String detail) {
        return new Problem(type, title(status), status, detail, head.id().value());
    }

    private static Answer.Whole answer(Problem problem) {
        return Answer.of(problem.status(), ApiWords.PROBLEM_TYPE, Json.bytes(problem))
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
