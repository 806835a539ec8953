package org.carrel.feature.users;

import java.io.IOException;
import java.util.Optional;
import org.carrel.auth.Csrf;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations.Outcome;
import org.carrel.feature.users.UserInvitations.Status;
import org.carrel.web.page.ExpectedRefusals;
import org.carrel.web.page.FormFields;
import org.carrel.web.page.PageContext;
import org.carrel.web.page.PageFacts.InvitationFacts;
import org.carrel.web.page.PageWriter;
import org.carrel.web.page.SignInPages;

/// Serves `/invitation`, where an invited user chooses a password and is then signed in.
public final class InvitationPages {
    private final PageContext context;
    private final UserInvitations invitations;

    public InvitationPages(PageContext context, UserInvitations invitations) {
        this.context = context;
        this.invitations = invitations;
    }

    /// Shows the form without side effects, because email clients prefetch links.
    public Answer show(Request request) {
        String code = request.parameters().getOrDefault("code", "");
        return page(request, 200, code, "", "");
    }

    public Answer accept(Request request) throws IOException, InterruptedException {
        Optional<String> foreign = Csrf.checkOrigin(request.head());
        if (foreign.isPresent())
            return context.refusal(
                    request, 403, "refused", "Sign-in failed", "Open the invitation link again: " + foreign.get());
        FormFields form = FormFields.read(request).orElse(new FormFields(java.util.Map.of()));
        String code = form.field("code");
        return switch (invitations.accept(code, form.field("user"), form.field("password"))) {
            case Outcome.Accepted(var account) -> {
                context.audit()
                        .note(Entry.of(EventType.PASSWORD_CHANGED, account.user(), Entry.OK)
                                .with("by", "invitation")
                                .withRequest(request.head()));
                if (!invitations.signsIn(account.user())) yield PageWriter.redirect(303, "/account");
                // Sign out any previous user of this browser, as the sign-in page does.
                context.auth().signOut(request.head());
                yield SignInPages.withHeaders(
                        PageWriter.redirect(303, "/"), context.auth().newSignInCookie(account, request.head()));
            }
            case Outcome.Refused(var reason) ->
                page(request, ExpectedRefusals.navigationStatus(request.head(), 400), code, form.field("user"), reason);
        };
    }

    private Answer page(Request request, int status, String code, String typed, String reason) {
        return switch (invitations.find(code)) {
            case Status.Valid(var user) ->
                context.writer()
                        .page(
                                request.head(),
                                status,
                                new InvitationFacts(
                                        context.title(),
                                        code,
                                        user.map(UserId::externalName).orElse(null),
                                        typed.isEmpty() || typed.length() > 64 ? null : typed,
                                        reason.isEmpty() ? null : reason));
            case Status.Invalid() ->
                context.refusal(
                        request,
                        410,
                        "invitation",
                        "This link is no longer valid",
                        "This invitation link has already been used or has expired. If you have"
                                + " already set a password, sign in with it. Otherwise, ask for a new link.");
            case Status.Full(int places) ->
                context.refusal(
                        request,
                        410,
                        "invitation",
                        "This link is no longer valid",
                        "All " + places
                                + " places on this invitation link are taken. Contact the person who sent you the link.");
        };
    }
}
