package org.carrel.feature.users;

import java.io.IOException;
import java.util.Optional;
import org.carrel.auth.Csrf;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations.Found;
import org.carrel.feature.users.UserInvitations.Outcome;
import org.carrel.web.page.ExpectedRefusals;
import org.carrel.web.page.FormFields;
import org.carrel.web.page.PageContext;
import org.carrel.web.page.PageFacts.InvitationFacts;
import org.carrel.web.page.PageWriter;
import org.carrel.web.page.SignInPages;

/// `/invitation`: where somebody who was invited chooses a password, and is signed in by it.
public final class InvitationPages {
    private final PageContext means;
    private final UserInvitations invitations;

    public InvitationPages(PageContext means, UserInvitations invitations) {
        this.means = means;
        this.invitations = invitations;
    }

    /// Changes nothing: mail programs open links to look at them.
    public Answer show(Request request) {
        String code = request.parameters().getOrDefault("code", "");
        return page(request, 200, code, "", "");
    }

    public Answer accept(Request request) throws IOException, InterruptedException {
        Optional<String> foreign = Csrf.foreign(request.head());
        if (foreign.isPresent())
            return means.refusal(
                    request, 403, "refused", "Sign-in failed", "Open the invitation link again: " + foreign.get());
        FormFields form = FormFields.read(request).orElse(new FormFields(java.util.Map.of()));
        String code = form.field("code");
        return switch (invitations.accept(code, form.field("user"), form.field("password"))) {
            case Outcome.Welcome(var account) -> {
                means.audit()
                        .note(Entry.of(What.PASSWORD_CHANGED, account.user(), Entry.OK)
                                .with("by", "invitation")
                                .asked(request.head()));
                if (!invitations.signsIn(account.user())) yield PageWriter.redirect(303, "/account");
                // whoever was signed in here before is out, as on the sign-in page
                means.auth().signOut(request.head());
                yield SignInPages.with(
                        PageWriter.redirect(303, "/"), means.auth().welcome(account, request.head()));
            }
            case Outcome.Refused(var why) ->
                page(request, ExpectedRefusals.everyday(request.head(), 400), code, form.field("user"), why);
        };
    }

    private Answer page(Request request, int status, String code, String typed, String why) {
        return switch (invitations.find(code)) {
            case Found.Open(var user) ->
                means.writer()
                        .page(
                                request.head(),
                                status,
                                new InvitationFacts(
                                        means.title(),
                                        code,
                                        user.map(UserId::forClients).orElse(null),
                                        typed.isEmpty() || typed.length() > 64 ? null : typed,
                                        why.isEmpty() ? null : why));
            case Found.Over() ->
                means.refusal(
                        request,
                        410,
                        "invitation",
                        "This link is no longer valid",
                        "This invitation link has already been used or has expired. If you have"
                                + " already set a password, sign in with it. Otherwise, ask for a new link.");
            case Found.Full(int places) ->
                means.refusal(
                        request,
                        410,
                        "invitation",
                        "This link is no longer valid",
                        "All " + places
                                + " places on this invitation link are taken. Contact the person who sent you the link.");
        };
    }
}
