package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.web.api.SessionInfo;
import org.carrel.feature.compat.shinyproxy.OwnApi.Refused;
import org.carrel.feature.compat.shinyproxy.OwnApi.Started;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RoutedHandler;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.cluster.view.Views;

/// The words of ShinyProxy; see the package. Here, the addresses that lead somewhere.
public final class ShinyProxyFace implements RoutedHandler {
    private static final String HEARTBEAT = "/heartbeat/";
    private static final List<String> TO_SESSIONS = List.of("/app_proxy/", "/api/route/");

    private final OwnApi api;
    private final SessionWait sessionWait;
    private final Routes routes;

    /// @param api answers `/api/v1/…`
    public ShinyProxyFace(Handler api, Views views) {
        this.api = new OwnApi(api);
        this.sessionWait = new SessionWait(this.api, views);
        Proxies proxies = new Proxies(this.api, sessionWait);
        // Links to apps redirect browsers to the portal. For programs, the REST API decides who may start the app.
        this.routes = new Routes(
                List.of(
                        row("/login", AccessRule.ANYONE, _ -> Answer.redirect(302, "/sign-in")),
                        row("/logout", AccessRule.ANYONE, _ -> Answer.redirect(302, "/sign-out")),
                        row("/api/proxy*", AccessRule.USE, proxies),
                        row("/api/route/*", AccessRule.USE, this::ofSession),
                        row("/app_proxy/*", AccessRule.USE, this::ofSession),
                        row(HEARTBEAT + "*", AccessRule.USE, this::ofSession),
                        row("/app*", AccessRule.ANYONE, this::ofApp)),
                ShinyProxyFace::refuse);
    }

    private static Row row(String pattern, AccessRule rule, Handler handler) {
        return new Row(Routes.ANY_METHOD, pattern, rule, handler);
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
    public Routes routes() {
        return routes;
    }

    @Override
    public Answer unrouted(Request request) {
        return ProxyAnswers.forbidden();
    }

    private static Answer refuse(Request request, Denial denial) {
        int status = denial instanceof Denial.MissingScope ? 403 : 401;
        Answer.Whole absent = Proxies.knows(request.head().path()) ? ProxyAnswers.forbidden() : ProxyAnswers.gone();
        return ProxyAnswers.refused(new Refused(Answer.empty(status)), absent);
    }

    private Answer ofApp(Request request) throws IOException, InterruptedException {
        Optional<AppLink> link = AppLink.of(request.head().path());
        try {
            return link.isPresent() ? toApp(request, link.get()) : unrouted(request);
        } catch (Refused no) {
            return ProxyAnswers.refused(no, ProxyAnswers.forbidden());
        }
    }

    private Answer ofSession(Request request) throws IOException, InterruptedException {
        String path = request.head().path();
        Optional<String> below = toSession(path);
        try {
            return below.isPresent()
                    ? toSession(request, below.get())
                    : heartbeat(request, path.substring(HEARTBEAT.length()));
        } catch (Refused no) {
            return ProxyAnswers.refused(no, ProxyAnswers.gone());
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
