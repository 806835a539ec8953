package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.SessionInfo;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RoutedHandler;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.feature.compat.shinyproxy.InProcessApiClient.Refused;
import org.carrel.feature.compat.shinyproxy.InProcessApiClient.Started;

/// Routes ShinyProxy's URLs, and redirects its app and session links to their Carrel equivalents. See the package
/// documentation for details.
public final class ShinyProxyApi implements RoutedHandler {
    private static final String HEARTBEAT = "/heartbeat/";
    private static final List<String> SESSION_PREFIXES = List.of("/app_proxy/", "/api/route/");

    private final InProcessApiClient api;
    private final SessionStateWaiter sessionWaiter;
    private final Routes routes;

    /// @param api the handler of Carrel's REST API at `/api/v1/…`
    public ShinyProxyApi(Handler api, Views views) {
        this.api = new InProcessApiClient(api);
        this.sessionWaiter = new SessionStateWaiter(this.api, views);
        ShinyProxyRestEndpoints proxies = new ShinyProxyRestEndpoints(this.api, sessionWaiter);
        // Links to apps redirect browsers to the portal. For programs, the REST API decides who may start the app.
        this.routes = new Routes(
                List.of(
                        row("/login", AccessRule.ANYONE, _ -> Answer.redirect(302, "/sign-in")),
                        row("/logout", AccessRule.ANYONE, _ -> Answer.redirect(302, "/sign-out")),
                        row("/api/proxy*", AccessRule.USE, proxies),
                        row("/api/route/*", AccessRule.USE, this::serveSession),
                        row("/app_proxy/*", AccessRule.USE, this::serveSession),
                        row(HEARTBEAT + "*", AccessRule.USE, this::serveSession),
                        row("/app*", AccessRule.ANYONE, this::serveApp)),
                ShinyProxyApi::refuse);
    }

    private static Row row(String pattern, AccessRule rule, Handler handler) {
        return new Row(Routes.ANY_METHOD, pattern, rule, handler);
    }

    /// Returns whether the path is a ShinyProxy path that Carrel's portal does not use itself.
    public static boolean handles(String path) {
        return ShinyProxyRestEndpoints.handles(path)
                || path.startsWith(HEARTBEAT)
                || toSession(path).isPresent()
                || path.equals("/login")
                || path.equals("/logout")
                || ShinyProxyAppLink.of(path).isPresent();
    }

    @Override
    public Routes routes() {
        return routes;
    }

    @Override
    public Answer unrouted(Request request) {
        return ShinyProxyResponses.forbidden();
    }

    private static Answer refuse(Request request, Denial denial) {
        int status = denial instanceof Denial.MissingScope ? 403 : 401;
        Answer.Whole absent = ShinyProxyRestEndpoints.handles(request.head().path())
                ? ShinyProxyResponses.forbidden()
                : ShinyProxyResponses.gone();
        return ShinyProxyResponses.refused(new Refused(Answer.empty(status)), absent);
    }

    private Answer serveApp(Request request) throws IOException, InterruptedException {
        Optional<ShinyProxyAppLink> link = ShinyProxyAppLink.of(request.head().path());
        try {
            return link.isPresent() ? openApp(request, link.get()) : unrouted(request);
        } catch (Refused refusal) {
            return ShinyProxyResponses.refused(refusal, ShinyProxyResponses.forbidden());
        }
    }

    private Answer serveSession(Request request) throws IOException, InterruptedException {
        String path = request.head().path();
        Optional<String> subpath = toSession(path);
        try {
            return subpath.isPresent()
                    ? toSession(request, subpath.get())
                    : heartbeat(request, path.substring(HEARTBEAT.length()));
        } catch (Refused refusal) {
            return ShinyProxyResponses.refused(refusal, ShinyProxyResponses.gone());
        }
    }

    /// Opens an app. Browsers are redirected to the app's page in the portal, which handles sign-in, options and
    /// progress. For API clients, this method starts the session and waits for it.
    private Answer openApp(Request request, ShinyProxyAppLink link) throws IOException, InterruptedException, Refused {
        RequestHead head = request.head();
        boolean reads = head.method().equals("GET") || head.method().equals("HEAD");
        if (reads && request.authMethod() != AuthMethod.TOKEN)
            return Answer.redirect(302, link.toPortalUrl(head.query()));
        Started started = api.start(request, link.app().value(), link.name());
        if (head.path().startsWith("/app_i/") && head.method().equals("POST"))
            return started.created()
                    ? ShinyProxyResponses.success(200, api.proxy(request, started.session()))
                    : ShinyProxyResponses.fail("You already have an instance of this app with the given name");
        SessionInfo session = sessionWaiter.await(request, started.session().id(), SessionStateWaiter.MAX_WAIT);
        return switch (session.state()) {
            case "ready" -> redirectToSession(session, link.rest(), head);
            case "ended" ->
                ShinyProxyResponses.error(500, "Failed to start app " + link.app() + ": " + session.reason());
            default ->
                ShinyProxyResponses.error(503, "the app is still starting; try again in a moment")
                        .with("Retry-After", "1");
        };
    }

    private static Optional<String> toSession(String path) {
        return SESSION_PREFIXES.stream()
                .filter(path::startsWith)
                .map(prefix -> path.substring(prefix.length()))
                .findFirst();
    }

    private Answer toSession(Request request, String subpath) throws IOException, InterruptedException, Refused {
        String[] parts = subpath.split("/", 2);
        SessionInfo session = api.session(request, parts[0]);
        return session.state().equals("ready")
                ? redirectToSession(session, parts.length > 1 ? parts[1] : "", request.head())
                : ShinyProxyResponses.gone();
    }

    /// Redirects to the session with status 307, which preserves the method and body. Access is checked at the
    /// session's URL.
    private static Answer redirectToSession(SessionInfo session, String rest, RequestHead head) {
        String query = head.query().isEmpty() ? "" : "?" + head.query();
        return Answer.redirect(307, session.url() + rest + query).with("Cache-Control", "no-store");
    }

    private Answer heartbeat(Request request, String id) throws IOException, InterruptedException, Refused {
        if (!request.head().method().equals("POST")) return ShinyProxyResponses.methodNotAllowed("POST");
        if (!api.session(request, id).state().equals("ready")) return ShinyProxyResponses.gone();
        api.extend(request, id);
        return ShinyProxyResponses.success(200, null);
    }
}
