package org.carrel.compat.shinyproxy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.SessionInfo;
import org.carrel.compat.shinyproxy.OwnApi.Refused;
import org.carrel.compat.shinyproxy.OwnApi.Started;
import org.carrel.http.Answer;
import org.carrel.http.Handler;
import org.carrel.http.Request;
import org.carrel.http.Request.Proof;
import org.carrel.http.RequestHead;
import org.carrel.port.Views;

/// The words of ShinyProxy; see the package. Here, the addresses that lead somewhere.
public final class ShinyProxyFace implements Handler {
    private static final String HEARTBEAT = "/heartbeat/";
    private static final List<String> TO_SESSIONS = List.of("/app_proxy/", "/api/route/");

    private final OwnApi api;
    private final SessionWait sessionWait;
    private final Proxies proxies;

    /// @param api answers `/api/v1/…`
    public ShinyProxyFace(Handler api, Views views) {
        this.api = new OwnApi(api);
        this.sessionWait = new SessionWait(this.api, views);
        this.proxies = new Proxies(this.api, sessionWait);
    }

    /// Whether a path of the portal is one of ShinyProxy's and none of ours.
    public static boolean knows(String path) {
        return Proxies.knows(path)
                || path.startsWith(HEARTBEAT)
                || toSession(path).isPresent()
                || path.equals("/login")
                || path.equals("/logout")
                || AppLink.of(path).isPresent();
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        String path = request.head().path();
        if (path.equals("/login")) return Answer.redirect(302, "/sign-in");
        if (path.equals("/logout")) return Answer.redirect(302, "/sign-out");
        if (Proxies.knows(path)) return proxies.answer(request);
        Optional<AppLink> link = AppLink.of(path);
        try {
            if (link.isPresent()) return toApp(request, link.get());
            Optional<String> below = toSession(path);
            if (below.isPresent()) return toSession(request, below.get());
            return heartbeat(request, path.substring(HEARTBEAT.length()));
        } catch (Refused no) {
            return ProxyAnswers.refused(no, link.isPresent() ? ProxyAnswers.forbidden() : ProxyAnswers.gone());
        }
    }

    /// People are led to our own page of the app, which signs them in, asks, waits and shows how far it is. Programs
    /// wait here.
    private Answer toApp(Request request, AppLink link) throws IOException, InterruptedException, Refused {
        RequestHead head = request.head();
        boolean reads = head.method().equals("GET") || head.method().equals("HEAD");
        if (reads && request.proof() != Proof.TOKEN) return Answer.redirect(302, link.asOurs(head.query()));
        Started started = api.start(request, link.app().value(), link.name());
        if (head.path().startsWith("/app_i/") && head.method().equals("POST"))
            return started.begun()
                    ? ProxyAnswers.success(200, api.proxy(request, started.session()))
                    : ProxyAnswers.fail("You already have an instance of this app with the given name");
        SessionInfo session = sessionWait.await(request, started.session().id(), SessionWait.LONGEST);
        return switch (session.state()) {
            case "ready" -> into(session, link.rest(), head);
            case "ended" -> ProxyAnswers.error(500, "Failed to start app " + link.app() + ": " + session.reason());
            default ->
                ProxyAnswers.error(503, "the app is still starting; try again in a moment")
                        .with("Retry-After", "1");
        };
    }

    private static Optional<String> toSession(String path) {
        return TO_SESSIONS.stream()
                .filter(path::startsWith)
                .map(prefix -> path.substring(prefix.length()))
                .findFirst();
    }

    private Answer toSession(Request request, String below) throws IOException, InterruptedException, Refused {
        String[] parts = below.split("/", 2);
        SessionInfo session = api.session(request, parts[0]);
        return session.state().equals("ready")
                ? into(session, parts.length > 1 ? parts[1] : "", request.head())
                : ProxyAnswers.gone();
    }

    /// With the same method and body. Whether they may use it is decided there.
    private static Answer into(SessionInfo session, String rest, RequestHead head) {
        String query = head.query().isEmpty() ? "" : "?" + head.query();
        return Answer.redirect(307, session.url() + rest + query).with("Cache-Control", "no-store");
    }

    private Answer heartbeat(Request request, String id) throws IOException, InterruptedException, Refused {
        if (!request.head().method().equals("POST")) return ProxyAnswers.allows("POST");
        if (!api.session(request, id).state().equals("ready")) return ProxyAnswers.gone();
        api.extend(request, id);
        return ProxyAnswers.success(200, null);
    }
}
