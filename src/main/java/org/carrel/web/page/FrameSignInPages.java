package org.carrel.web.page;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.AuthCookies;
import org.carrel.auth.Csrf;
import org.carrel.domain.app.App;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.web.page.VisitorPageWriter.Shown;
import org.carrel.web.rest.Problems;

/// `/frame/<app>`: the small window in which somebody signs in for a frame, and where the frame takes what that window
/// gave it (docs/adr/0052).
final class FrameSignInPages {
    static final String PATH = "/frame/";
    private static final Duration SIGNING_IN = Duration.ofMinutes(10);
    private static final String OPENER_POLICY = "Cross-Origin-Opener-Policy";

    private final PageContext means;
    private final VisitorPageWriter writer;
    private final SignInPages signIn;

    FrameSignInPages(PageContext means, VisitorPageWriter writer, SignInPages signIn) {
        this.means = means;
        this.writer = writer;
        this.signIn = signIn;
    }

    /// Our pages cut a window off from whoever opened it. This one has to answer its frame after the sign-in.
    static Answer keepingOpener(RequestHead head, Answer answer) {
        boolean isOnItsWay = head.path().startsWith(PATH)
                || head.path().startsWith("/sign-in")
                        && AuthCookies.find(head, AuthCookies.POPUP).one().isPresent();
        if (!isOnItsWay || !(answer instanceof Answer.Whole whole)) return answer;
        List<Header> headers = whole.headers().stream()
                .filter(it -> !it.name().equals(OPENER_POLICY))
                .toList();
        return new Answer.Whole(whole.status(), headers, whole.body());
    }

    Answer window(Request request) {
        RequestHead head = request.head();
        Optional<App> app = app(head);
        if (app.isEmpty() || !Navigation.wantsPage(head)) return means.absent(request);
        Optional<String> grant = means.auth().frames().grant(head, app.get().id());
        if (grant.isEmpty())
            return SignInPages.with(
                    signIn.leadThere(head), AuthCookies.set(head.scheme(), AuthCookies.POPUP, "1", SIGNING_IN));
        Shown shown = Shown.of("signed-in", app.get().title(), "/web")
                .withButton("/app/" + app.get().id())
                .granting(grant.get());
        return SignInPages.with(
                writer.page(head, 200, shown, List.of()), AuthCookies.clear(head.scheme(), AuthCookies.POPUP));
    }

    /// Only from a page of ours: another site's form would sign its readers in as somebody else.
    Answer redeem(Request request) throws IOException {
        RequestHead head = request.head();
        Optional<App> app = app(head);
        if (app.isEmpty() || !Navigation.isFrame(head) || Csrf.foreign(head).isPresent())
            return Problems.named(
                    head,
                    403,
                    "not-meant",
                    "this sign-in request is accepted only when the portal is embedded in another page");
        String grant = FormFields.read(request).map(it -> it.field("grant")).orElse("");
        String start = "/app/" + app.get().id();
        DeepLink landing = means.landing(head);
        return means.auth()
                .frames()
                .redeem(head, app.get().id(), grant)
                .map(cookie ->
                        SignInPages.with(PageWriter.redirect(303, landing.behind(start, FramePages.SIGNED_IN)), cookie))
                .orElseGet(() -> PageWriter.redirect(303, landing.behind(start)));
    }

    private Optional<App> app(RequestHead head) {
        return means.embedded(head.path().substring(PATH.length()));
    }
}
