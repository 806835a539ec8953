package org.carrel.feature.publishing.scaling;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.web.PublishedRoutes;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// The REST endpoints that show the processes of a published API and set their number.
public record ApiProcessResources(
        Publishing publishing, ProcessRanges ranges, GatewayScaling gateway, AppCatalog catalog, Views views) {
    private static final String PATH = PublishedRoutes.APP_PATH + "/processes";
    private static final int MAX_ENDED_SHOWN = 5;

    public List<Route> routes() {
        return List.of(
                PublishedRoutes.readingRoute(
                                Route.get(PATH, "showApiProcesses", "List the processes of a published API"))
                        .answers(200, ApiProcessesInfo.class, "the processes and their limits")
                        .handledBy(PublishedRoutes.mapRefusals(call -> answer(guid(call)))),
                PublishedRoutes.mutatingRoute(Route.post(
                                PATH, "scaleApi", "Set the minimum and maximum number of processes of a published API"))
                        .requestBody(ApiProcessesRequest.class)
                        .answers(200, ApiProcessesInfo.class, "the processes and their new limits")
                        .handledBy(PublishedRoutes.mapRefusals(this::set)));
    }

    private String guid(ApiCall call) throws PublishRefusal {
        return publishing.find(call.caller(), call.pathParameter("app")).guid();
    }

    private Answer set(ApiCall call) throws PublishRefusal, IOException {
        ApiProcessesRequest request = call.body(ApiProcessesRequest.class);
        String guid = guid(call);
        ProcessRange old = ranges.of(guid);
        ranges.set(
                publishing,
                PublishedRoutes.caller(call),
                guid,
                Objects.requireNonNullElse(request.min(), old.min()),
                Objects.requireNonNullElse(request.max(), old.max()));
        return answer(guid);
    }

    private Answer answer(String guid) {
        View view = views.current();
        List<Session> all = ApiProcess.sessionsIn(view).getOrDefault(guid, List.of()).stream()
                .sorted(Comparator.comparing(Session::since).reversed())
                .toList();
        Stream<Session> shown = Stream.concat(
                all.stream().filter(it -> it.state().isLive()),
                all.stream().filter(it -> !it.state().isLive()).limit(MAX_ENDED_SHOWN));
        ProcessRange range = ranges.of(guid);
        Optional<ScalingPeer.StartProblem> problem = gateway.startProblem(guid);
        return ApiCall.json(
                200,
                new ApiProcessesInfo(
                        range.min(),
                        range.max(),
                        ranges.limit(),
                        problem.map(ScalingPeer.StartProblem::message).orElse(null),
                        problem.map(ScalingPeer.StartProblem::problemMessage).orElse(null),
                        shown.map(it -> info(it, view)).toList()));
    }

    private ApiProcessesInfo.ApiProcessInfo info(Session session, View view) {
        return new ApiProcessesInfo.ApiProcessInfo(
                session.id().value(),
                session.node().value(),
                state(session, view),
                catalog.versionOf(session).flatMap(SessionVersion::number).orElse(null),
                session.since());
    }

    private String state(Session session, View view) {
        if (session.state() instanceof SessionState.Ended(var end, var _)) return end.isFault() ? "failed" : "ended";
        if (view.unreachableSince(session).isPresent()) return "unreachable";
        if (session.state() instanceof SessionState.Draining || !gateway.takesCalls(session)) return "stopping";
        return session.state() instanceof SessionState.Ready ? "ready" : "starting";
    }
}
