package org.carrel.web.page;

import java.util.List;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;

/// Gives expected errors, such as a wrong password, a successful HTTP status when Carrel's own pages make the request.
/// Browsers log every status of 400 or above in the console, so expected errors would bury the real failures there.
///
/// Only the status changes. All other clients receive the real status. See docs/adr/0005-pages-without-a-framework.md.
public final class ExpectedRefusals {
    /// The request header in which a script lists the error statuses that it handles, separated by spaces.
    static final String EXPECTS = "X-Carrel-Expects";
    /// The response header that carries the real status of a response that was changed to 200.
    static final String STATUS = "X-Carrel-Status";

    /// The statuses that end an event stream permanently, because the user is signed out or the resource is gone.
    private static final Set<Integer> TERMINAL_STATUSES = Set.of(401, 404, 410);

    private ExpectedRefusals() {}

    /// Returns 200 for a browser navigation, and `status` for any other request. Use this for a page that shows a
    /// normal state, such as a queue position, rather than a failure.
    public static int navigationStatus(RequestHead head, int status) {
        return has(head, "Sec-Fetch-Mode", "navigate") ? 200 : status;
    }

    /// If a page's script expects the response's error status, replaces that status with a successful one.
    static Answer forScript(RequestHead head, Answer answer) {
        if (!(answer instanceof Answer.Whole whole) || whole.status() < 400) return answer;
        // An EventSource can neither send a header nor read the status. Status 204 closes it just as an error status
        // does (HTML standard, 9.2.1).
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
