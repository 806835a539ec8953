package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.api.ApiProtocol;
import org.carrel.api.GrantRequest;
import org.carrel.api.QuotaInfo;
import org.carrel.base.RandomBytes;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.QuotaGrants;
import org.carrel.session.QuotaUsage;
import org.carrel.web.rest.Route.Parameter.Type;

/// Provides the REST endpoints that show users' quotas and usage, and that let administrators grant temporary
/// increases.
public record QuotaResources(
        AppCatalog appCatalog,
        Views views,
        QuotaUsage usage,
        QuotaGrants grants,
        Predicate<UserId> canSignIn,
        Audit audit) {
    private static final String QUOTA_PATH = ApiProtocol.QUOTAS + "/{user}";
    private static final long MIN_LIFETIME_SECONDS = 60;
    private static final long MAX_LIFETIME_SECONDS = Duration.ofDays(365).toSeconds();
    private static final long DEFAULT_LIFETIME_SECONDS = Duration.ofDays(7).toSeconds();

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ApiProtocol.QUOTAS,
                                "listQuotas",
                                "List users' quotas and current usage; users who have reached a limit are listed first")
                        .requires(AccessRule.ADMIN)
                        .parameter(
                                "limited",
                                Type.BOOLEAN,
                                "return only users who cannot start another session because of a quota")
                        .answersList(
                                QuotaInfo.class,
                                "the response lists the quota of each user who has a"
                                        + " session, a temporary quota increase, or recorded session time")
                        .handledBy(this::list),
                Route.get(
                                QUOTA_PATH,
                                "getQuota",
                                "Get a user's quota and usage. Only administrators can specify another user")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                QuotaInfo.class,
                                "the response contains the user's limits, temporary"
                                        + " quota increases, and session time used this week")
                        .fails(
                                404,
                                "the user does not exist, or you asked about another user and are not an administrator")
                        .handledBy(this::get),
                Route.post(QUOTA_PATH + "/grants", "grantMore", "Grant a user a temporary quota increase")
                        .requires(AccessRule.ADMIN)
                        .requestBody(GrantRequest.class)
                        .answers(
                                201,
                                QuotaInfo.class,
                                "the quota increase was granted; the response contains the user's updated quota")
                        .fails(404, "the user does not exist")
                        .fails(409, "there are too many temporary quota increases, or this node is not a gateway")
                        .handledBy(this::grant),
                Route.delete(
                                QUOTA_PATH + "/grants/{id}",
                                "endGrant",
                                "Revoke a temporary quota increase before it expires")
                        .requires(AccessRule.ADMIN)
                        .answersNoContent("the temporary quota increase was revoked")
                        .fails(404, "the temporary quota increase does not exist")
                        .fails(
                                503,
                                "the extra quota is recorded on a node that is not responding."
                                        + " Only older versions of Carrel return this status")
                        .handledBy(this::revokeGrant));
    }

    private QuotaMapper newMapper(Optional<Owner> userFilter) {
        return new QuotaMapper(appCatalog, views.current(), usage, grants.all(), userFilter, Instant.now());
    }

    private Answer list(ApiCall apiCall) throws IOException, InterruptedException {
        QuotaMapper mapper = newMapper(Optional.empty());
        List<QuotaInfo> quotas = new ArrayList<>();
        for (UserId user : mapper.users()) quotas.add(mapper.of(user));
        if (apiCall.flag("limited")) quotas.removeIf(quota -> !quota.limited());
        quotas.sort(Comparator.comparing((QuotaInfo quota) -> !quota.limited()).thenComparing(QuotaInfo::user));
        return ApiCall.items(quotas);
    }

    private Answer get(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = apiCall.pathUser();
        if (!apiCall.caller().user().equals(user) && !apiCall.caller().isAdmin())
            throw apiCall.refuse(404, "quota not found; see " + ApiProtocol.ME + " for your user name");
        QuotaMapper mapper = newMapper(Optional.of(user));
        // A removed user may still have usage this week, and a caller on the local socket is not a registered user.
        if (!canSignIn.test(user)
                && !apiCall.caller().user().equals(user)
                && !mapper.users().contains(user)) throw NotFoundErrors.userNotFound(apiCall, user);
        return ApiCall.json(200, mapper.of(user));
    }

    private Answer grant(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = apiCall.pathUser();
        if (!canSignIn.test(user)) throw NotFoundErrors.userNotFound(apiCall, user);
        GrantRequest request = apiCall.body(GrantRequest.class);
        Duration lifetime = apiCall.lifetime(
                request.expiresIn(), DEFAULT_LIFETIME_SECONDS, MIN_LIFETIME_SECONDS, MAX_LIFETIME_SECONDS);
        Grant grant = createGrant(apiCall, user, request, Instant.now().plus(lifetime));
        try {
            grants.add(grant);
        } catch (IllegalStateException refused) {
            throw apiCall.refuse(409, String.valueOf(refused.getMessage()));
        }
        audit.note(apiCall.auditEntry(EventType.QUOTA_GRANT)
                .with("to", user)
                .with("time", grant.time())
                .with("sessions", grant.sessions())
                .with("until", grant.until())
                .withRequest(apiCall.head()));
        return ApiCall.json(201, newMapper(Optional.of(user)).of(user));
    }

    private Grant createGrant(ApiCall apiCall, UserId user, GrantRequest request, Instant until) {

        try {
            return new Grant(
                    RandomBytes.hex(4),
                    user,
                    Duration.ofSeconds(Optional.ofNullable(request.seconds()).orElse(0L)),
                    Optional.ofNullable(request.sessions()).orElse(0),
                    until,
                    apiCall.caller().user().value());
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer revokeGrant(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = apiCall.pathUser();
        String id = apiCall.pathParameter("id");
        Optional<Grant> grant = grants.all().stream()
                .filter(it -> it.id().equals(id) && it.user().equals(user))
                .findFirst();
        if (grant.isEmpty())
            throw apiCall.refuse(
                    404,
                    "temporary quota increase not found; see " + ApiProtocol.QUOTAS + "/" + user
                            + " for the user's current increases");
        grants.revoke(grant.get());
        audit.note(Entry.of(EventType.QUOTA_GRANT, apiCall.caller().user(), "ended")
                .with("to", user)
                .with("grant", id)
                .withRequest(apiCall.head()));
        return Answer.empty(204);
    }
}
