package org.carrel.web.rest;

import org.carrel.base.http.Answer;

/// Aborts the handling of a request with an error response. The exception has no stack trace, because it represents an
/// expected outcome, not a bug.
public final class ApiRefusal extends RuntimeException {
    private final transient Answer.Whole answer;

    public ApiRefusal(Answer.Whole answer) {
        super("request refused with status " + answer.status(), null, false, false);
        this.answer = answer;
    }

    Answer.Whole answer() {
        return answer;
    }
}
