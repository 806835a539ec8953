package org.carrel.web.rest;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.GrantRequest;
import org.carrel.base.json.Items;
import org.carrel.web.api.QuotaInfo;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.session.QuotaGrants;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// Who may have how much, and has; and more for a time, given by administrators.
public final class QuotaResources {
    private static final String ONE = ApiWords.QUOTAS + "/{user}";
    private static final long LEAST_SECONDS = 60;
    private static final long MOST_SECONDS = Duration.ofDays(365).toSeconds();
    private static final long USUAL_SECONDS = Duration.ofDays(7).toSeconds();

    private final AppCatalog appCatalog;
    private final Views views;
    private final UsageReports usage;
    private final QuotaGrants grants;
    private final Predicate<UserId> people;
    private final Audit audit;
    private final SecureRandom random = new SecureRandom();

    public QuotaResources(
            AppCatalog appCatalog,
            Views views,
            UsageReports usage,
            QuotaGrants grants,
            Predicate<UserId> people,
            Audit audit) {
        this.people = people;
        this.appCatalog = appCatalog;
        this.views = views;
        this.usage = usage;
        this.grants = grants;
        this.audit = audit;
    }

    public List<Route> routes() {
        Shape one = new Shape.Record(QuotaInfo.class);
        return List.of(
                Route.get(
                                ApiWords.QUOTAS,
                                "listQuotas",
                                "List users' quotas and current usage; users who have reached a limit are listed first")
                        .to(AccessRule.ADMIN)
                        .parameter(
                                "limited",
                                Type.YES_OR_NO,
                                "return only users who cannot start another session because of a quota")
                        .answers(
                                200,
                                new Shape.ListOf(QuotaInfo.class),
                                "the response lists the quota of each user who has a"
                                        + " session, a temporary quota increase, or recorded session time")
                        .by(this::list),
                Route.get(ONE, "getQuota", "Get a user's quota and usage. Only administrators can specify another user")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                one,
                                "the response contains the user's limits, temporary"
                                        + " quota increases, and session time used this week")
                        .fails(
                                404,
                                "the user does not exist, or you asked about another user and are not an administrator")
                        .by(this::one),
                Route.post(ONE + "/grants", "grantMore", "Grant a user a temporary quota increase")
                        .to(AccessRule.ADMIN)
                        .takes(GrantRequest.class)
                        .answers(
                                201,
                                one,
                                "the quota increase was granted; the response contains the user's updated quota")
                        .fails(404, "the user does not exist")
                        .fails(409, "there are too many temporary quota increases, or this node is not a gateway")
                        .by(this::grant),
                Route.delete(ONE + "/grants/{id}", "endGrant", "Revoke a temporary quota increase before it expires")
                        .to(AccessRule.ADMIN)
                        .answers(204, new Shape.Nothing(), "the temporary quota increase was revoked")
                        .fails(404, "the temporary quota increase does not exist")
                        .fails(
                                503,
                                "the extra quota is recorded on a node that is not responding."
                                        + " Only older versions of Carrel return this status")
                        .by(this::end));
    }

    private QuotaMapper folding(Optional<Owner> only) {
        return new QuotaMapper(appCatalog, views.current(), usage, grants.all(), only, Instant.now());
    }

    private Answer list(ApiCall apiCall) throws IOException, InterruptedException {
        QuotaMapper folding = folding(Optional.empty());
        List<QuotaInfo> quotas = new ArrayList<>();
        for (UserId user : folding.users()) quotas.add(folding.of(user));
        if (apiCall.flag("limited")) quotas.removeIf(quota -> !quota.limited());
        quotas.sort(Comparator.comparing((QuotaInfo quota) -> !quota.limited()).thenComparing(QuotaInfo::user));
        return ApiCall.json(200, new Items<>(quotas));
    }

    private Answer one(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = user(apiCall);
        if (!apiCall.asker().user().equals(user) && !apiCall.asker().isAdmin())
            throw apiCall.refuse(404, "quota not found; see " + ApiWords.ME + " for your user name");
        QuotaMapper folding = folding(Optional.of(user));
        // who was removed may have used time this week, and a local asker is no user
        if (!people.test(user)
                && !apiCall.asker().user().equals(user)
                && !folding.users().contains(user)) throw UnknownNames.noUser(apiCall, user);
        return ApiCall.json(200, folding.of(user));
    }

    private Answer grant(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = user(apiCall);
        if (!people.test(user)) throw UnknownNames.noUser(apiCall, user);
        GrantRequest asked = apiCall.body(GrantRequest.class);
        long expires = Optional.ofNullable(asked.expiresIn()).orElse(USUAL_SECONDS);
        if (expires < LEAST_SECONDS || expires > MOST_SECONDS)
            throw apiCall.refuse(400, "expiresIn: must be from " + LEAST_SECONDS + " to " + MOST_SECONDS + " seconds");
        Grant grant = made(apiCall, user, asked, Instant.now().plusSeconds(expires));
        try {
            grants.add(grant);
        } catch (IllegalStateException refused) {
            throw apiCall.refuse(409, String.valueOf(refused.getMessage()));
        }
        audit.note(Entry.of(What.QUOTA_GRANT, apiCall.asker().user(), Entry.OK)
                .with("to", user)
                .with("time", grant.time())
                .with("sessions", grant.sessions())
                .with("until", grant.until())
                .asked(apiCall.head()));
        return ApiCall.json(201, folding(Optional.of(user)).of(user));
    }

    private Grant made(ApiCall apiCall, UserId user, GrantRequest asked, Instant until) {
        byte[] id = new byte[4];
        random.nextBytes(id);
        try {
            return new Grant(
                    HexFormat.of().formatHex(id),
                    user,
                    Duration.ofSeconds(Optional.ofNullable(asked.seconds()).orElse(0L)),
                    Optional.ofNullable(asked.sessions()).orElse(0),
                    until,
                    apiCall.asker().user().value());
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer end(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = user(apiCall);
        String id = apiCall.name("id");
        Optional<Grant> grant = grants.all().stream()
                .filter(it -> it.id().equals(id) && it.user().equals(user))
                .findFirst();
        if (grant.isEmpty())
            throw apiCall.refuse(
                    404,
                    "temporary quota increase not found; see " + ApiWords.QUOTAS + "/" + user
                            + " for the user's current increases");
        grants.revoke(grant.get());
        audit.note(Entry.of(What.QUOTA_GRANT, apiCall.asker().user(), "ended")
                .with("to", user)
                .with("grant", id)
                .asked(apiCall.head()));
        return Answer.empty(204);
    }

    private static UserId user(ApiCall apiCall) {
        String name = apiCall.name("user");
        return UserId.ofTyped(name).orElseThrow(() -> apiCall.refuse(404, "invalid user name"));
    }
}
