package org.carrel.feature.publishing.connect;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.auth.identity.SignedTokens;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.scaling.ProcessRanges;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// Serves the part of the Posit Connect API that publishing clients use. See the package documentation for details.
public final class ConnectApi implements Handler {
    private static final String API = "/__api__";
    /// The endpoints that a publishing client polls until the user has confirmed the client's token.
    private static final List<String> CURRENT_USER_PATHS = List.of(API + "/users/current", API + "/v1/user");

    private final ConnectAuthenticator authenticator;

    private final List<Route> routes;

    private interface Endpoint {
        Answer.Whole answer(ConnectCall call) throws PublishRefusal, IOException, InterruptedException;
    }

    /// An API route. Every endpoint receives a `ConnectCall`, whose principal comes from `ConnectAuthenticator`, so no
    /// route can skip its access rule.
    /// @param rule with `CONTENT`, the endpoint must limit its response with `ConnectPinAccess`
    private record Route(String method, Pattern path, AccessRule rule, Endpoint call) {
        /// @param path the path pattern, in which `*` matches one segment
        Route(String method, String path, Endpoint call) {
            this(method, pattern(path), AccessRule.PUBLISH_TOKEN, call);
        }

        static Route reading(String path, Endpoint call) {
            return new Route("GET", pattern(path), AccessRule.CONTENT, call);
        }

        static Route writingPin(String method, String path, Endpoint call) {
            return new Route(method, pattern(path), AccessRule.WRITE_PIN, call);
        }

        private static Pattern pattern(String path) {
            return Pattern.compile(API + path.replace("*", "([^/]+)") + "/?");
        }
    }

    /// @param wallTime the clock against which request timestamps are checked
    public ConnectApi(Publishing publishing, ProcessRanges processRanges, SignedTokens tokens, InstantSource wallTime) {
        authenticator = new ConnectAuthenticator(publishing, tokens, wallTime);

        ConnectPinAccess pins = new ConnectPinAccess(publishing);
        Endpoint user = call -> ConnectServerInfoEndpoints.user(
                call, publishing.nameOf(call.principal()).value(), pins.publishes(call));
        ConnectContentEndpoints apps =
                new ConnectContentEndpoints(publishing, pins, new ConnectProcessFields(publishing, processRanges));
        ConnectDeployEndpoints deploys = new ConnectDeployEndpoints(publishing, pins);
        ConnectPermissionEndpoints permissions = new ConnectPermissionEndpoints(publishing);
        routes = List.of(
                Route.writingPin("GET", "/v1/user", user),
                Route.reading("/v1/users", pins::users),
                Route.reading("/v1/users/*", pins::publisher),
                new Route(
                        "GET",
                        "/server_settings/applications",
                        _ -> ConnectServerInfoEndpoints.applications(
                                publishing.maxBundleBytes(), publishing.allowsVisitors())),
                new Route("GET", "/server_settings/scheduler", ConnectServerInfoEndpoints::scheduler),
                new Route("GET", "/server_settings/scheduler/*", ConnectServerInfoEndpoints::scheduler),
                new Route(
                        "GET",
                        "/v1/server_settings/(?:r|python|quarto)",
                        call -> ConnectServerInfoEndpoints.runtimes(call, publishing)),
                Route.reading("/v1/content", apps::list),
                Route.writingPin("POST", "/v1/content", apps::create),
                Route.reading("/v1/content/*", apps::get),
                Route.writingPin("PATCH", "/v1/content/*", apps::update),
                new Route("DELETE", "/v1/content/*", apps::delete),
                new Route("GET", "/v1/content/*/environment", apps::variables),
                new Route("PATCH", "/v1/content/*/environment", apps::setVariables),
                new Route("GET", "/v1/content/*/permissions", permissions::list),
                new Route("POST", "/v1/content/*/permissions", permissions::grant),
                new Route("DELETE", "/v1/content/*/permissions/*", permissions::revoke),
                Route.reading("/v1/content/*/bundles", deploys::bundles),
                Route.reading("/v1/content/*/bundles/*", deploys::bundle),
                Route.writingPin("POST", "/v1/content/*/bundles", deploys::upload),
                Route.writingPin("DELETE", "/v1/content/*/bundles/*", deploys::deleteBundle),
                Route.writingPin("POST", "/v1/content/*/deploy", deploys::deploy),
                Route.writingPin("GET", "/v1/tasks/*", deploys::task),
                // These endpoints predate /v1. All R clients and older Python clients still use some of them.
                new Route("GET", "/me", user),
                Route.reading("/users/current", user),
                Route.reading("/applications", apps::listApplications),
                new Route("POST", "/applications", apps::createApplication),
                new Route("GET", "/applications/*", apps::application),
                new Route("GET", "/applications/*/config", apps::config),
                new Route("POST", "/applications/*/upload", deploys::uploadToApplication),
                new Route("POST", "/applications/*/deploy", deploys::deployApplication),
                new Route("GET", "/tasks/*", deploys::taskOfApplication));
    }

    /// Returns the HTTP method and path pattern of each route that requires a token.
    List<Map.Entry<String, Pattern>> calls() {
        return routes.stream()
                .map(route -> Map.entry(route.method(), route.path()))
                .toList();
    }

    public static boolean handles(String path) {
        return path.equals(API) || path.startsWith(API + "/");
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        try {
            return call(request);
        } catch (PublishRefusal refusal) {
            return ConnectResponses.error(refusal.status(), refusal.reason());
        } catch (InvalidBodyException invalid) {
            return ConnectResponses.error(400, String.valueOf(invalid.getMessage()));
        }
    }

    private Answer.Whole call(Request request) throws PublishRefusal, IOException, InterruptedException {
        String method = request.head().method();
        String path = request.head().path();
        // The R client uses this endpoint to identify a Connect server before the user has signed in.
        if (method.equals("GET") && path.equals(API + "/server_settings")) return ConnectServerInfoEndpoints.settings();
        if (method.equals("POST") && path.equals(API + "/tokens")) return ConnectBrowserSignIn.start(request);
        if (CURRENT_USER_PATHS.contains(path) && authenticator.isUnconfirmed(request))
            return ConnectBrowserSignIn.unconfirmedResponse();
        for (Route route : routes) {
            Matcher matcher = route.path().matcher(path);
            if (route.method().equals(method) && matcher.matches()) {
                Principal caller = authenticator.caller(request, route.rule());
                return route.call().answer(new ConnectCall(request, caller, matcher));
            }
        }
        throw new PublishRefusal(
                404,
                "Carrel does not support this Posit Connect API endpoint;"
                        + " only the endpoints for publishing and for pins are supported");
    }
}
