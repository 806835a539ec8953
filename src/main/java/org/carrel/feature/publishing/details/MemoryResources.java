package org.carrel.feature.publishing.details;

import static org.carrel.feature.publishing.web.PublishedRoutes.APP_PATH;
import static org.carrel.feature.publishing.web.PublishedRoutes.caller;
import static org.carrel.feature.publishing.web.PublishedRoutes.mapRefusals;
import static org.carrel.feature.publishing.web.PublishedRoutes.mutatingRoute;
import static org.carrel.feature.publishing.web.PublishedRoutes.readingRoute;

import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.yaml.Quantities;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.SessionMemory;
import org.carrel.feature.publishing.service.AppDetailsStore;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints for the memory limit of a published app.
public record MemoryResources(Publishing publishing, AppDetailsStore details, PublishingRules rules, Views views) {
    private static final String MEMORY = APP_PATH + "/memory";

    public List<Route> routes() {
        return List.of(
                readingRoute(Route.get(
                                MEMORY, "showPublishedMemory", "Get an app's memory limit and what its sessions use"))
                        .answers(200, PublishedMemory.class, "the limit and the current use")
                        .handledBy(
                                mapRefusals(call -> answer(publishing.find(call.caller(), call.pathParameter("app"))))),
                mutatingRoute(Route.post(MEMORY, "setPublishedMemory", "Set the memory limit of an app's new sessions"))
                        .requestBody(PublishedMemoryRequest.class)
                        .answers(200, PublishedMemory.class, "the new limit and the current use")
                        .handledBy(mapRefusals(this::set)));
    }

    private Answer set(ApiCall call) throws PublishRefusal, IOException {
        PublishedApp app = publishing.findChangeable(caller(call), call.pathParameter("app"));
        Long limit = call.body(PublishedMemoryRequest.class).limitBytes();
        long max = SessionMemory.maxLimit(rules).orElse(SessionMemory.MAX_BYTES);
        if (limit != null && (limit < SessionMemory.MIN_BYTES || limit > max))
            throw call.refuse(
                    400,
                    "the memory limit must be from " + Quantities.format(SessionMemory.MIN_BYTES) + " to "
                            + Quantities.format(max)
                            + (limit > max ? "; for more, ask an administrator to raise publishing.max-memory" : ""));
        details.setMemoryLimit(app.guid(), limit == null ? 0 : limit);
        publishing.auditChange(caller(call), app, "memory", limit == null ? "default" : Quantities.format(limit));
        return answer(app);
    }

    private Answer answer(PublishedApp app) {
        View view = views.current();
        LongSummaryStatistics used = view.reachableSessions()
                .filter(it -> it.state().isLive() && it.publishedApp().equals(Optional.of(app.guid())))
                .flatMap(it -> view.sample(it.id()).stream())
                .mapToLong(it -> it.memoryBytes())
                .filter(bytes -> bytes > 0)
                .summaryStatistics();
        long chosen = details.memoryLimit(app.guid());
        return ApiCall.json(
                200,
                new PublishedMemory(
                        nullIfUnlimited(SessionMemory.of(rules, chosen).limitBytes()),
                        chosen > 0,
                        nullIfUnlimited(SessionMemory.defaultLimit(rules)),
                        SessionMemory.maxLimit(rules).orElse(null),
                        used.getCount(),
                        Math.round(used.getAverage()),
                        Math.max(0, used.getMax())));
    }

    private static @Nullable Long nullIfUnlimited(long limit) {
        return limit == 0 ? null : limit;
    }
}
