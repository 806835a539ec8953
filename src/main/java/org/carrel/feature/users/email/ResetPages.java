package org.carrel.feature.users.email;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.Csrf;
import org.carrel.auth.file.PasswordHash;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.Routes;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserProfile;
import org.carrel.web.page.ExpectedRefusals;
import org.carrel.web.page.FormFields;
import org.carrel.web.page.PageFacts;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.PageWriter;
import org.carrel.web.page.SignInPages;
import org.jspecify.annotations.Nullable;

/// Serves the form that requests a reset link, and the page that the link opens.
public record ResetPages(
        PageResponses responses, Auth auth, Audit audit, PasswordResets resets, ResetRequests requests) {
    static final String FORGOT = "/forgot-password";
    static final String RESET = "/reset-password";

    /// The data for `reset.html`.
    /// @param step `request`, `sent`, `no-mail` or `choose`
    /// @param code the code from the link, in the step `choose`
    /// @param message the reason why the form is shown again
    record ResetFacts(
            String title,
            String step,
            @Nullable String code,
            @Nullable String user,
            @Nullable Message message) implements PageFacts {
        @Override
        public String page() {
            return "reset";
        }
    }

    public List<Routes.Row> routes() {
        return List.of(
                PageRoutes.publicPage(FORGOT, request -> requestPage(request, 200, null)),
                PageRoutes.publicForm(FORGOT, fromPortal(this::requestLink)),
                // Opening a link has no effect, because email clients prefetch links.
                PageRoutes.publicPage(
                        RESET,
                        request -> linkPage(request, 200, request.parameters().getOrDefault("code", ""), null)),
                PageRoutes.publicForm(RESET, fromPortal(this::reset)));
    }

    private Handler fromPortal(Handler form) {
        return request -> Csrf.checkOrigin(request.head()).isEmpty()
                ? form.answer(request)
                : requestPage(
                        request,
                        403,
                        Message.of("reset.foreign", "The form was sent from another site. Use this page instead."));
    }

    private Answer requestLink(Request request) throws IOException {
        if (!resets.canSend()) return requestPage(request, 409, null);
        String typed = formOf(request).field("user").strip();
        if (typed.isEmpty() || !UserProfile.fits(typed))
            return requestPage(
                    request, 400, Message.of("reset.no-name", "Enter your user name or your email address."));
        Duration wait = requests.add(typed, request.head());
        if (wait.isZero()) return PageWriter.redirect(303, FORGOT + "?sent");
        return requestPage(
                        request,
                        429,
                        Message.of("reset.throttled", "Too many links were requested. Try again in a few minutes."))
                .with("Retry-After", Long.toString(wait.toSeconds() + 1));
    }

    private Answer reset(Request request) throws IOException, InterruptedException {
        FormFields form = formOf(request);
        String code = form.field("code");
        Optional<PasswordResets.Link> link = resets.find(code);
        if (link.isEmpty()) return invalidLink(request);
        Optional<Message> weak = PasswordHash.checkStrength(
                form.field("password"), link.get().user().user());
        if (weak.isPresent())
            return linkPage(request, ExpectedRefusals.navigationStatus(request.head(), 400), code, weak.get());
        Optional<Account> account = resets.accept(link.get(), form.field("password"));
        if (account.isEmpty())
            return linkPage(
                    request,
                    503,
                    code,
                    Message.of(
                            "reset.unchecked",
                            "Some servers have not responded. Try again in a moment, or contact an administrator."));
        return signIn(account.get(), request.head());
    }

    /// Leads to the account page, where the user confirms the address again and sees the tokens.
    private Answer signIn(Account account, RequestHead head) throws IOException {
        audit.note(Audit.Entry.of(Audit.EventType.PASSWORD_CHANGED, account.user(), Audit.Entry.OK)
                .with("user", account.user())
                .with("action", "reset")
                .withRequest(head));
        auth.signOut(head);
        return SignInPages.withHeaders(PageWriter.redirect(303, "/account?reset"), auth.newSignInCookie(account, head));
    }

    private Answer.Whole requestPage(Request request, int status, @Nullable Message problem) {
        String step = request.parameters().containsKey("sent") ? "sent" : "request";
        return responses
                .writer()
                .page(
                        request,
                        status,
                        new ResetFacts(responses.title(), resets.canSend() ? step : "no-mail", null, null, problem));
    }

    private Answer linkPage(Request request, int status, String code, @Nullable Message problem) {
        Optional<String> user = resets.find(code).map(link -> link.user().user().externalName());
        if (user.isEmpty()) return invalidLink(request);
        return responses
                .writer()
                .page(request, status, new ResetFacts(responses.title(), "choose", code, user.get(), problem));
    }

    private Answer invalidLink(Request request) {
        return requestPage(
                request, 410, Message.of("reset.invalid", "This link has expired or has already been used."));
    }

    private static FormFields formOf(Request request) throws IOException {
        return FormFields.read(request).orElse(new FormFields(Map.of()));
    }
}
