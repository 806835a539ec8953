package org.carrel.web.page;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.auth.Csrf;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.web.rest.ProblemResponses;

/// Builds common responses, such as error pages. Both the core pages and the features' pages use them.
public record PageResponses(PageWriter writer, Csrf csrf, UserStatuses users) {
    /// The text is the same whether or not the page exists, so it reveals nothing.
    static final Message NOT_FOUND = Message.of(
            "page.not-found",
            "This page does not exist, or you do not have access to it."
                    + " If somebody sent you the link, ask them for access.");

    public Answer page(Request request, PageFacts facts) {
        return writer.page(request, 200, facts);
    }

    /// Returns the handler of a page that loads all its data from the REST API.
    public PageRoutes.UserHandler plainPage(String template) {
        return (request, principal) ->
                page(request, new PageFacts.PlainFacts(template, title(), me(request, principal), null));
    }

    /// Returns the handler of a page that loads its data from the REST API and groups the data by day. The page
    /// receives the server's time zone for the day boundaries.
    public PageRoutes.UserHandler reportPage(String template) {
        return (request, principal) -> page(
                request,
                new PageFacts.PlainFacts(
                        template, title(), me(request, principal), ApiProtocol.zoneId(ZoneId.systemDefault())));
    }

    /// Returns a page that redirects immediately, so that the browser treats the next request as coming from the
    /// portal.
    Answer.Whole redirectPage(RequestHead head, String where) {
        String label = writer.messages(head).getOrDefault("notice.next", "Continue");
        Map<String, String> placeholders =
                Map.of("onward", PageWriter.escapeHtml(where), "words", PageWriter.escapeHtml(label));
        return writer.page(head, 200, new PageFacts.OnwardFacts(), "/web", List.of(), placeholders);
    }

    public String title() {
        return writer.title();
    }

    public Me me(Request request, Principal principal) {
        return new Me(
                principal.user().value(),
                principal.groups().stream().sorted().toList(),
                principal.isAdmin(),
                csrf.tokenFor(request.head()),
                users.realNameOf(principal.user()).orElse(null));
    }

    /// Returns an error from the portal: a page with the user's menu for browsers, or problem+json for other
    /// clients.
    /// @param text a sentence with the cause and the next step
    public Answer.Whole refusal(Request request, int status, String kind, String heading, Message text) {
        if (!Navigation.wantsPage(request.head()) && !request.head().method().equals("POST"))
            return ProblemResponses.withCode(request.head(), status, kind, text);
        Me me = request.principal()
                .filter(principal ->
                        request.authMethod() == Request.AuthMethod.COOKIE && principal.user() instanceof UserId)
                .map(principal -> me(request, principal))
                .orElse(null);
        NoticeFacts facts = new NoticeFacts(title(), status, kind, heading, text, "/", null, null, List.of(), me);
        return writer.page(request, status, facts);
    }

    Answer.Whole notice(
            Request request, int status, String kind, String heading, Message text, String nextUrl, String web) {

        NoticeFacts facts = new NoticeFacts(title(), status, kind, heading, text, nextUrl, null);
        return writer.page(request.head(), status, facts, web);
    }

    /// Returns a page that asks the user to try again later, with status 503. If `kind` is `full`, a browser
    /// navigation gets status 200 instead, because full servers are a normal state and not a failure.
    public Answer.Whole tryLaterPage(Request request, String kind, String heading, Message text, Duration retryAfter) {
        long seconds = Math.max(1, retryAfter.plusMillis(999).toSeconds());
        NoticeFacts facts = new NoticeFacts(title(), 503, kind, heading, text, "/", seconds);
        int status = kind.equals("full") ? ExpectedRefusals.navigationStatus(request.head(), 503) : 503;
        return writer.page(request, status, facts).with("Retry-After", Long.toString(seconds));
    }

    /// Returns the page that shows a user's position in a queue.
    public Answer.Whole queuePage(
            Request request, String kind, Message reason, long retrySeconds, NoticeFacts.QueueStatus queue) {
        NoticeFacts facts = new NoticeFacts(
                title(), 503, kind, "You are waiting", reason, "", retrySeconds, queue, List.of(), null);
        return writer.statusPage(request, 503, facts);
    }

    public Answer.Whole notFound(Request request) {
        return refusal(request, 404, "not-found", "Page not found", NOT_FOUND);
    }

    Answer.Whole onlyForAdministrators(Request request) {
        return refusal(
                request, 403, "admins-only", "Access denied", Message.plain("Only administrators can open this page."));
    }
}
