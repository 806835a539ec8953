package org.carrel.web.rest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.Troubles;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.cluster.AuditTrail;
import org.carrel.cluster.History;
import org.carrel.cluster.Invites;
import org.carrel.cluster.Members;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.ShutOuts;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Denial;
import org.carrel.domain.access.Requester;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.feature.backup.web.BackupResources;
import org.carrel.feature.courses.CourseMapper;
import org.carrel.feature.courses.CourseResources;
import org.carrel.feature.courses.Courses;
import org.carrel.feature.fronts.web.ConnectionResources;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.Replicas;
import org.carrel.feature.homes.web.HomeResources;
import org.carrel.feature.notices.NoticeResources;
import org.carrel.feature.notices.Notices;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.web.MachineResources;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.web.PublishedMapper;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.feature.usage.UsageDesk;
import org.carrel.feature.usage.UsageResources;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.users.InvitationAddress;
import org.carrel.feature.users.RosterResources;
import org.carrel.feature.users.UserResources;
import org.carrel.feature.users.Users;
import org.carrel.session.PageErrors;
import org.carrel.session.QuotaGrants;
import org.carrel.session.ServiceLauncher;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.Router.Found;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The REST interface: everything below `/api/`. Errors are problem+json, always with the id of the request.
///
/// Order of checks, for every operation: path (404), method (405), who (401), scope (403), whether the user meant it
/// (403), what the client takes (406), parameters and body (400, 413, 415), and then the resource itself.
public final class Api implements Handler {
    private static final Logger log = LoggerFactory.getLogger(Api.class);
    private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS");

    private final Router router;
    private final CsrfCheck csrf;
    private final UserStatuses users;
    private final FreshProof freshProof;

    /// @param version the program's version, for the OpenAPI document
public Api(List<Route> resourceRoutes, CsrfCheck csrf, UserStatuses users, FreshProof freshProof, String version) {
this.csrf = csrf; this.users = users; this.freshProof = freshProof;
List<Route> routes = new ArrayList<>(resourceRoutes);
OpenApi document = new OpenApi(version, this::routes);
routes.add(Route.get(ApiWords.OPENAPI, "openapi", "Get this OpenAPI document")
                .to(AccessRule.ANYONE)
                .answers(200, new Route.Shape.AnyObject(), "the API description in OpenAPI 3.1 format")
                .by(_ -> document.answer()));
        router = new Router(routes);
    }

    public List<Route> routes() {
        return router.routes();
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        try {
            return switch (router.find(request.head().method(), request.head().path())) {
                case Found.Match(var route, var names) -> call(route, names, request);
                case Found.OtherMethods(var allow) -> otherMethod(request, allow);
                case Found.NoPath() ->
                    Problems.of(
                            request.head(),
                            404,
                            "resource not found; see " + ApiWords.OPENAPI + " for the available resources");
            };
        } catch (Refusal refusal) {
            return refusal.answer();
        } catch (WriteRefused refused) {
            return Problems.of(request.head(), 503, String.valueOf(refused.getMessage()));
        } catch (UncheckedIOException unwritten) {
            log.warn("could not complete an API call request={}", request.head().id(), unwritten);
            return Problems.of(request.head(), 503, String.valueOf(unwritten.getMessage()));
        }
    }

    private Answer call(Route route, Map<String, String> names, Request request)
            throws IOException, InterruptedException {
        Optional<Denial> denial = AccessPolicy.denial(request.requester(), route.access());
        // A password is checked last, because each attempt is slow and counts toward the limit on attempts.
        boolean needsPassword = denial.orElse(null) instanceof Denial.PasswordRequired;
        if (denial.isPresent() && !needsPassword) throw refusal(request, denial.get());
        if (!SAFE.contains(request.head().method()) && !needsPassword) {
            Optional<String> objection = request.proof() == Proof.COOKIE ? csrf.objection(request) : Optional.empty();
            if (objection.isPresent())
                throw new Refusal(Problems.named(request.head(), 403, "not-meant", objection.get()));
        }
        ApiCall call = new ApiCall(request, request.principal(), names, users);
        checkAccept(route, call);
        checkParameters(route, call);
        if (needsPassword) call = call.by(reauthenticated(route.access(), call));
        boolean headOnly = request.head().method().equals("HEAD");
        if (headOnly && route.produces().equals("text/event-stream"))
            return new Answer.Whole(200, List.of(new Header("Content-Type", route.produces())), new byte[0]);
        return route.resource().answer(call);
    }

    private Principal reauthenticated(AccessRule rule, ApiCall call) throws InterruptedException {
        Principal who = freshProof.of(call);
        if (!AccessPolicy.allows(Requester.of(Credential.PASSWORD, who), rule))
            throw call.refuse(403, "permission denied: only administrators can perform this action");
        return who;
    }

    private static Refusal refusal(Request request, Denial denial) {
        if (denial instanceof Denial.MissingScope(var scope))
            return new Refusal(Problems.of(
                    request.head(), 403, "permission denied: this needs the scope \"" + scope.word() + "\""));
        return new Refusal(Problems.of(
                        request.head(),
                        401,
                        "authentication required; sign in, or send a token in the header `Authorization: Bearer …`")
                .with("WWW-Authenticate", "Bearer realm=\"carrel\""));
    }

    private static void checkAccept(Route route, ApiCall call) {
        String type = route.produces();
        if (type.isEmpty() || AcceptHeader.takes(call.head().headers("Accept"), type)) return;
        throw call.refuse(406, "this resource is only available as " + type + "; change the Accept header");
    }

    /// A misspelt filter must not show everything.
    private static void checkParameters(Route route, ApiCall call) {
        for (String given : call.request().parameters().keySet()) {
            List<String> known =
                    route.parameters().stream().map(Route.Parameter::name).toList();
            if (known.contains(given)) continue;
            String those = known.isEmpty()
                    ? "this resource takes no parameters"
                    : "valid parameters: " + String.join(", ", known);
            throw call.refuse(400, "unknown parameter \"" + shown(given) + "\"; " + those);
        }
    }

    private static Answer otherMethod(Request request, String allow) {
        if (request.head().method().equals("OPTIONS")) return Answer.empty(204).with("Allow", allow);
        return Problems.of(request.head(), 405, "method not allowed; this resource supports " + allow)
                .with("Allow", allow);
    }

    public static String shown(String text) {
        String clean = text.replaceAll("\\p{Cntrl}", "?");
        return clean.length() > 40 ? clean.substring(0, 40) + "…" : clean;
    }
}
