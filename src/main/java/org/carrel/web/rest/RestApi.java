package org.carrel.web.rest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.Excerpts;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Denial;
import org.carrel.domain.access.Requester;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.web.rest.Router.Found;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the REST API under `/api/`. Errors use the problem+json format and always include the request ID.
///
/// Every request is checked in this order: path (404), method (405), authentication (401), scope (403), CSRF (403),
/// `Accept` header (406), and parameters and body (400, 413, 415). The resource's own checks come last.
public final class RestApi implements Handler {
    private static final Logger log = LoggerFactory.getLogger(RestApi.class);
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private final Router router;
    private final CsrfCheck csrf;
    private final UserStatuses users;
    private final Reauthenticator reauthenticator;

    /// @param version the program's version, for the OpenAPI document
    public RestApi(
            List<Route> resourceRoutes,
            CsrfCheck csrf,
            UserStatuses users,
            Reauthenticator reauthenticator,
            String version) {
        this.csrf = csrf;
        this.users = users;
        this.reauthenticator = reauthenticator;
        List<Route> routes = new ArrayList<>(resourceRoutes);
        routes.addAll(new BatchResources(new Router(resourceRoutes), this, this::forPasswordBatch).routes());
        OpenApi document = new OpenApi(version, this::routes);
        routes.add(Route.get(ApiProtocol.OPENAPI, "openapi", "Get this OpenAPI document")
                .requires(AccessRule.ANYONE)
                .answers(200, new Route.Shape.AnyObject(), "the API description in OpenAPI 3.1 format")
                .handledBy(_ -> document.answer()));
        router = new Router(routes);
    }

    public List<Route> routes() {
        return router.routes();
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        return dispatch(request, reauthenticator);
    }

    private Handler forPasswordBatch() {
        Reauthenticator shared = reauthenticator.forOneBatch();
        return row -> dispatch(row, shared);
    }

    private Answer dispatch(Request request, Reauthenticator verifier) throws IOException, InterruptedException {
        try {
            return switch (router.find(request.head().method(), request.head().path())) {
                case Found.Match(var route, var pathParameters) -> call(route, pathParameters, request, verifier);
                case Found.MethodNotAllowed(var allow) -> handleUnmatchedMethod(request, allow);
                case Found.PathNotFound() ->
                    ProblemResponses.of(
                            request.head(),
                            404,
                            "resource not found; see " + ApiProtocol.OPENAPI + " for the available resources");
            };
        } catch (ApiRefusal refusal) {
            return refusal.answer();
        } catch (WriteRefused refused) {
            return ProblemResponses.of(request.head(), 503, String.valueOf(refused.getMessage()));
        } catch (UncheckedIOException failure) {
            log.warn("could not complete an API call request={}", request.head().id(), failure);
            return ProblemResponses.of(request.head(), 503, String.valueOf(failure.getMessage()));
        }
    }

    private Answer call(Route route, Map<String, String> pathParameters, Request request, Reauthenticator verifier)
            throws IOException, InterruptedException {
        Optional<Denial> denial = AccessPolicy.denial(request.requester(), route.access());
        // A password is checked last, because each attempt is slow and counts toward the limit on attempts.
        boolean needsPassword = denial.orElse(null) instanceof Denial.PasswordRequired;
        if (denial.isPresent() && !needsPassword) throw refusal(request, denial.get());
        if (!SAFE_METHODS.contains(request.head().method()) && !needsPassword) {
            Optional<Message> csrfError =
                    request.authMethod() == AuthMethod.COOKIE ? csrf.rejectionReason(request) : Optional.empty();
            if (csrfError.isPresent())
                throw new ApiRefusal(ProblemResponses.withCode(request.head(), 403, "not-meant", csrfError.get()));
        }
        ApiCall call = new ApiCall(request, request.principal(), pathParameters, users);
        checkAccept(route, call);
        checkParameters(route, call);
        if (needsPassword) call = call.withCaller(reauthenticate(verifier, route.access(), call));
        boolean headOnly = request.head().method().equals("HEAD");
        if (headOnly && route.produces().equals("text/event-stream"))
            return new Answer.Whole(200, List.of(new Header("Content-Type", route.produces())), new byte[0]);
        if (call.principal().isPresent()) keepAuthorized(route, call);
        return route.resource().answer(call);
    }

    /// The resource decides only after a JSON body has arrived, so the caller's groups must still be valid then. The
    /// gateway cannot check the account itself if the request contains a password.
    private static void keepAuthorized(Route route, ApiCall call) throws IOException {
        boolean hasJsonBody = route.requestBody().isPresent();
        call.recheckWith(current ->
                !hasJsonBody || current.groups().containsAll(call.caller().groups()));
        if (hasJsonBody) call.request().awaitBody();
    }

    private static Principal reauthenticate(Reauthenticator verifier, AccessRule rule, ApiCall call)
            throws InterruptedException {
        Principal principal = verifier.reauthenticate(call);
        if (!AccessPolicy.allows(Requester.of(Credential.PASSWORD, principal), rule))
            throw call.refuse(
                    403,
                    Message.of("request.admin-only", "permission denied: only administrators can perform this action"));
        return principal;
    }

    private static ApiRefusal refusal(Request request, Denial denial) {
        if (denial instanceof Denial.MissingScope(var scope))
            return new ApiRefusal(ProblemResponses.of(
                    request.head(), 403, "permission denied: this needs the scope \"" + scope.word() + "\""));
        return new ApiRefusal(ProblemResponses.of(
                        request.head(),
                        401,
                        "authentication required; sign in, or send a token in the header `Authorization: Bearer …`")
                .with("WWW-Authenticate", "Bearer realm=\"carrel\""));
    }

    private static void checkAccept(Route route, ApiCall call) {
        String type = route.produces();
        if (type.isEmpty() || AcceptHeader.accepts(call.head().headers("Accept"), type)) return;
        throw call.refuse(406, "this resource is only available as " + type + "; change the Accept header");
    }

    /// Rejects unknown query parameters, because a misspelled filter would otherwise return unfiltered results.
    private static void checkParameters(Route route, ApiCall call) {
        for (String given : call.request().parameters().keySet()) {
            List<String> known =
                    route.parameters().stream().map(Route.Parameter::name).toList();
            if (known.contains(given)) continue;
            String hint = known.isEmpty()
                    ? "this resource takes no parameters"
                    : "valid parameters: " + String.join(", ", known);
            throw call.refuse(400, "unknown parameter \"" + sanitizeForDisplay(given) + "\"; " + hint);
        }
    }

    private static Answer handleUnmatchedMethod(Request request, String allow) {
        if (request.head().method().equals("OPTIONS")) return Answer.empty(204).with("Allow", allow);
        return ProblemResponses.of(request.head(), 405, "method not allowed; this resource supports " + allow)
                .with("Allow", allow);
    }

    public static String sanitizeForDisplay(String text) {
        return Excerpts.printable(text, 40);
    }
}
