package org.carrel.web.rest;

import org.carrel.base.http.Answer;

/// Ends the handling of one request with an error answer. Carries no stack: it is an answer, not a fault.
public final class Refusal extends RuntimeException {
    private final transient Answer.Whole answer;

    public Refusal(Answer.Whole answer) {
        super("request refused with status " + answer.status(), null, false, false);
        this.answer = answer;
    }

    Answer.Whole answer() {
        return answer;
    }
}
