package org.carrel.web.page;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.Auth;
import org.carrel.auth.AuthCookies;
import org.carrel.auth.Csrf;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.app.App;
import org.carrel.web.page.VisitorPageWriter.PageModel;
import org.carrel.web.rest.ProblemResponses;

/// Serves `/frame/<app>`, which signs a user in to an app that is embedded in a frame (docs/adr/0052). The user signs
/// in through a popup window, which passes a sign-in grant to the frame. The frame then posts the grant to get its own
/// cookie.
record FrameSignInPages(
        PageResponses responses,
        PortalLinks links,
        SessionLookup lookup,
        Auth auth,
        VisitorPageWriter writer,
        SignInPages signIn) {
    static final String PATH = "/frame/";
    private static final Duration SIGN_IN_TIMEOUT = Duration.ofMinutes(10);
    private static final String OPENER_POLICY = "Cross-Origin-Opener-Policy";

    /// Removes the Cross-Origin-Opener-Policy header from the pages of a sign-in popup. The header would prevent
    /// the popup from sending a message to the frame that opened it.
    static Answer keepingOpener(RequestHead head, Answer answer) {
        boolean isPopupSignIn = head.path().startsWith(PATH)
                || head.path().startsWith("/sign-in")
                        && AuthCookies.find(head, AuthCookies.POPUP).one().isPresent();
        if (!isPopupSignIn || !(answer instanceof Answer.Whole whole)) return answer;
        List<Header> headers = whole.headers().stream()
                .filter(it -> !it.name().equals(OPENER_POLICY))
                .toList();
        return new Answer.Whole(whole.status(), headers, whole.body());
    }

    Answer popup(Request request) {
        RequestHead head = request.head();
        Optional<App> app = app(head);
        if (app.isEmpty() || !Navigation.wantsPage(head)) return responses.notFound(request);
        Optional<String> grant = auth.frames().issueGrant(head, app.get().id());
        if (grant.isEmpty())
            return SignInPages.withHeaders(
                    signIn.redirectToSignIn(head),
                    AuthCookies.set(head.scheme(), AuthCookies.POPUP, "1", SIGN_IN_TIMEOUT));
        PageModel model = PageModel.of("signed-in", app.get().title(), "/web")
                .withButton("/app/" + app.get().id())
                .withGrant(grant.get());
        return SignInPages.withHeaders(
                writer.page(head, 200, model, List.of()), AuthCookies.clear(head.scheme(), AuthCookies.POPUP));
    }

    /// Exchanges the grant from the sign-in popup for the frame's cookie. Rejects cross-site requests, because
    /// another site could otherwise sign its visitors in as somebody else.
    Answer redeem(Request request) throws IOException {
        RequestHead head = request.head();
        Optional<App> app = app(head);
        if (app.isEmpty() || !Navigation.isFrame(head) || Csrf.checkOrigin(head).isPresent())
            return ProblemResponses.withCode(
                    head,
                    403,
                    "not-meant",
                    "this sign-in request is accepted only when the portal is embedded in another page");
        String grant = FormFields.readField(request, "grant");
        String start = "/app/" + app.get().id();
        DeepLink landing = links.deepLink(head);
        return auth.frames()
                .redeem(head, app.get().id(), grant)
                .map(cookie -> SignInPages.withHeaders(
                        PageWriter.redirect(303, landing.appendTo(start, FramePages.SIGNED_IN)), cookie))
                .orElseGet(() -> PageWriter.redirect(303, landing.appendTo(start)));
    }

    private Optional<App> app(RequestHead head) {
        return lookup.findEmbeddableApp(head.path().substring(PATH.length()));
    }
}
