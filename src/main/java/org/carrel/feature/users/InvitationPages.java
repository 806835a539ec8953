package org.carrel.feature.users;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.Auth;
import org.carrel.auth.Csrf;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Routes;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations.Outcome;
import org.carrel.feature.users.UserInvitations.Status;
import org.carrel.web.page.ExpectedRefusals;
import org.carrel.web.page.FormFields;
import org.carrel.web.page.PageFacts;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.PageWriter;
import org.carrel.web.page.SignInPages;
import org.jspecify.annotations.Nullable;

/// Serves `/invitation`, where an invited user chooses a password and is then signed in.
public record InvitationPages(PageResponses responses, Auth auth, Audit audit, UserInvitations invitations) {
    /// The data for `invitation.html`, whose form posts `code`, `user` and `password` to `/invitation`.
    /// @param user the invited user; null if a new user must also choose a name
    /// @param typed the name that the user typed, if the page is shown again
    /// @param message the reason why the page is shown again
    record InvitationFacts(
            String title,
            String code,
            @Nullable String user,
            @Nullable String typed,
            @Nullable Message message) implements PageFacts {
        @Override
        public String page() {
            return "invitation";
        }
    }

    public List<Routes.Row> routes() {
        return List.of(
                PageRoutes.publicPage("/invitation", this::show), PageRoutes.publicForm("/invitation", this::accept));
    }

    /// Shows the form without side effects, because email clients prefetch links.
    private Answer show(Request request) {
        String code = request.parameters().getOrDefault("code", "");
        return page(request, 200, code, "", Message.EMPTY);
    }

    private Answer accept(Request request) throws IOException, InterruptedException {
        Optional<Message> foreign = Csrf.checkOrigin(request.head());
        if (foreign.isPresent())
            return responses.refusal(
                    request,
                    403,
                    "refused",
                    "Sign-in failed",
                    Message.of("csrf.invitation", "Open the invitation link again: {why}", foreign.get()));
        FormFields form = FormFields.read(request).orElse(new FormFields(java.util.Map.of()));
        String code = form.field("code");
        return switch (invitations.accept(code, form.field("user"), form.field("password"))) {
            case Outcome.Accepted(var account) -> {
                audit.note(Entry.of(EventType.PASSWORD_CHANGED, account.user(), Entry.OK)
                        .with("by", "invitation")
                        .withRequest(request.head()));
                if (!invitations.signsIn(account.user())) yield PageWriter.redirect(303, "/account");
                // Sign out any previous user of this browser, as the sign-in page does.
                auth.signOut(request.head());
                yield SignInPages.withHeaders(
                        PageWriter.redirect(303, "/"), auth.newSignInCookie(account, request.head()));
            }
            case Outcome.Refused(var reason) ->
                page(request, ExpectedRefusals.navigationStatus(request.head(), 400), code, form.field("user"), reason);
        };
    }

    private Answer page(Request request, int status, String code, String typed, Message reason) {
        return switch (invitations.find(code)) {
            case Status.Valid(var user) -> {
                PageFacts facts = new InvitationFacts(
                        responses.title(),
                        code,
                        user.map(UserId::externalName).orElse(null),
                        typed.isEmpty() || typed.length() > 64 ? null : typed,
                        reason.text().isEmpty() ? null : reason);
                yield responses.writer().page(request, status, facts);
            }
            case Status.Invalid() ->
                invalidLink(
                        request,
                        Message.of(
                                "invitation.invalid",
                                "This invitation link has already been used or has expired. If you have"
                                        + " already set a password, sign in with it. Otherwise, ask for a new link."));
            case Status.Full(int places) -> invalidLink(request, UserInvitations.placesTaken(places));
        };
    }

    private Answer invalidLink(Request request, Message reason) {
        return responses.refusal(request, 410, "invitation", "This link is no longer valid", reason);
    }
}
