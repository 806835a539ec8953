package org.carrel.web.page;

import java.util.List;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;

/// Browsers log each status from 400 on as an error, also where the page reckons with it: a wrong password, a sign-out
/// in another tab. So that their console shows what is broken and nothing else, such answers reach our own pages with
/// another status. Nothing else of an answer changes, and every other client gets the status as it is.
///
/// Source: docs/adr/0005-pages-without-a-framework.md.
public final class ExpectedRefusals {
    /// statuses for which a script has a way on, with spaces between
    static final String EXPECTS = "X-Carrel-Expects";
    /// which of them an answer with 200 stands for
    static final String STATUS = "X-Carrel-Status";

    /// by which a stream is over for good: its user is signed out, or what it told of is gone
    private static final Set<Integer> OVER = Set.of(401, 404, 410);

    private ExpectedRefusals() {}

    /// For a page that shows an everyday state, and no failure.
    /// @param status as programs get it
    public static int everyday(RequestHead head, int status) {
        return has(head, "Sec-Fetch-Mode", "navigate") ? 200 : status;
    }

    /// For what scripts ask.
    static Answer toScript(RequestHead head, Answer answer) {
        if (!(answer instanceof Answer.Whole whole) || whole.status() < 400) return answer;
        // An EventSource can neither send a header nor read a status. 204 closes it as well: HTML standard 9.2.1.
        if (OVER.contains(whole.status())
                && has(head, "Accept", "text/event-stream")
                && has(head, "Sec-Fetch-Site", "same-origin"))
            return Answer.empty(204).with("Cache-Control", "no-store");
        String status = Integer.toString(whole.status());
        return List.of(head.header(EXPECTS).orElse("").split(" ")).contains(status)
                ? new Answer.Whole(200, whole.headers(), whole.body()).with(STATUS, status)
                : answer;
    }

    private static boolean has(RequestHead head, String name, String value) {
        return head.header(name).filter(value::equals).isPresent();
    }
}
