package org.carrel.feature.publishing.web;

import java.io.IOException;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// The parts that the REST routes of a published app have in common.
public final class PublishedRoutes {
    /// The parameter `{app}` is the app's GUID or its catalog ID.
    public static final String APP_PATH = PublishedResources.PUBLISHED + "/{app}";

    public static final String NOT_FOUND = "the app does not exist, or you are not one of its owners";
    static final String NOT_A_GATEWAY = "this node does not have the gateway role";

    /// A handler that may refuse the request.
    @FunctionalInterface
    public interface PublishHandler {
        Answer answer(ApiCall call) throws PublishRefusal, IOException, InterruptedException;
    }

    private PublishedRoutes() {}

    public static Route.Builder readingRoute(Route.Builder route) {
        return route.requires(AccessRule.USE_OR_PUBLISH).fails(404, NOT_FOUND);
    }

    public static Route.Builder mutatingRoute(Route.Builder route) {
        return route.requires(AccessRule.PUBLISH).fails(404, NOT_FOUND).fails(409, NOT_A_GATEWAY);
    }

    public static Route.Resource mapRefusals(PublishHandler resource) {
        return call -> {
            try {
                return resource.answer(call);
            } catch (PublishRefusal refusal) {
                throw call.refuse(refusal.status(), refusal.message());
            }
        };
    }

    /// Finds a version by the number that users see.
    public static AppVersion version(PublishedApp app, String number) throws PublishRefusal {
        return app.history().versions().stream()
                .filter(it -> Integer.toString(it.number()).equals(number))
                .findFirst()
                .orElseThrow(() -> new PublishRefusal(
                        404,
                        "app version not found; only the newest " + VersionHistory.VERSIONS_KEPT
                                + " versions are kept"));
    }

    public static Publishing.Actor caller(ApiCall call) {
        return new Publishing.Actor(call.caller(), call.head());
    }
}
