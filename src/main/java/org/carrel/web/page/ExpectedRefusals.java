package org.carrel.web.page;

import java.util.List;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;

/// Changes the status of expected errors, such as a wrong password or a sign-out in another tab, for Carrel's own
/// pages. Browsers log every status of 400 or above as an error, which would hide real failures in the console. The
/// rest of the response is unchanged, and other clients receive the real status.
///
/// See docs/adr/0005-pages-without-a-framework.md.
public final class ExpectedRefusals {
    /// The request header in which a script lists the error statuses that it handles, separated by spaces.
    static final String EXPECTS = "X-Carrel-Expects";
    /// The response header that carries the real status of a response that was changed to 200.
    static final String STATUS = "X-Carrel-Status";

    /// The statuses that end an event stream permanently, because the user is signed out or the resource is gone.
    private static final Set<Integer> TERMINAL_STATUSES = Set.of(401, 404, 410);

    private ExpectedRefusals() {}

    /// Returns the status for a page that shows a normal state rather than a failure. Browser navigations get 200.
    /// @param status the status for all other clients
    public static int navigationStatus(RequestHead head, int status) {
        return has(head, "Sec-Fetch-Mode", "navigate") ? 200 : status;
    }

    /// Adjusts the status of a response to a request from a script.
    static Answer forScript(RequestHead head, Answer answer) {
        if (!(answer instanceof Answer.Whole whole) || whole.status() < 400) return answer;
        // An EventSource cannot send a header or read the status, but 204 also closes it (HTML standard, 9.2.1).
        if (TERMINAL_STATUSES.contains(whole.status())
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
