package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.api.CopyInfo;
import org.carrel.api.LaunchRequest;
import org.carrel.api.LaunchStep;
import org.carrel.api.ServiceInfo;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Service;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.ServiceScaling;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.session.ServiceLauncher;
import org.carrel.session.ServiceLauncher.Step;
import org.carrel.web.rest.Route.Shape;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the REST endpoints that list the replicas of services and set the number of replicas.
public record ServiceResources(
        ServiceLauncher serviceLauncher, Views views, AppCatalog appCatalog, Audit audit, EventStreams eventStreams) {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceResources.class);
    private static final String SERVICE_PATH = ApiProtocol.SERVICES + "/{app}";

    public List<Route> routes() {
        return List.of(
                Route.get(ApiProtocol.SERVICES, "listServices", "List the services and their replicas")
                        .requires(AccessRule.ADMIN)
                        .answersList(
                                ServiceInfo.class,
                                "the response lists the services, in the same order as in the app catalog")
                        .handledBy(this::list),
                Route.get(SERVICE_PATH, "getService", "Get a service and its replicas")
                        .requires(AccessRule.ADMIN)
                        .answers(200, ServiceInfo.class, "the service")
                        .fails(404, "the service does not exist")
                        .handledBy(apiCall -> ApiCall.json(200, info(service(apiCall)))),
                Route.post(SERVICE_PATH, "launchService", "Set the number of replicas of a service")
                        .requires(AccessRule.ADMIN)
                        .requestBody(LaunchRequest.class)
                        .answers(
                                200,
                                new Shape.Stream(),
                                "the response is a stream of 'step' events that ends when scaling"
                                        + " finishes. Scaling continues even if the client disconnects")
                        .fails(404, "the service does not exist")
                        .fails(
                                409,
                                "this node is already scaling the service, or the number"
                                        + " of replicas is fixed by the setting `per-node`")
                        .fails(429, "too many event streams are open")
                        .handledBy(this::launch));
    }

    private Answer list(ApiCall apiCall) {
        return ApiCall.items(appCatalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.service().isPresent())
                .map(this::info)
                .toList());
    }

    private Answer launch(ApiCall apiCall) throws IOException {
        App app = service(apiCall);
        Integer replicas = apiCall.body(LaunchRequest.class).copies();
        if (replicas == null || replicas < 0 || replicas > ServiceScaling.MAX_REPLICAS)
            throw apiCall.refuse(400, "copies: must be a whole number from 0 to " + ServiceScaling.MAX_REPLICAS);
        int perNode = app.service().map(Service::perNode).orElse(0);
        if (perNode > 0)
            throw apiCall.refuse(
                    409,
                    "the setting `per-node` requires " + perNode + " replica(s) of " + app.id()
                            + " on every node. To change the number, edit per-node in the"
                            + " settings file. To exclude a node, run: carrel meta NODE service." + app.id() + "=off");
        return eventStreams.open(apiCall, caller -> {
            Feed<Step> steps = serviceLauncher
                    .launch(app.id(), replicas)
                    .orElseThrow(() -> apiCall.refuse(
                            409,
                            "another launch of the service " + app.id()
                                    + " is in progress on this node; wait for that launch to finish"));
            LOG.info("service launch requested app={} copies={} by={}", app.id(), replicas, caller.user());
            audit.note(Entry.of(EventType.SERVICE_LAUNCH, caller.user(), Entry.OK)
                    .with("app", app.id())
                    .with("copies", replicas)
                    .withRequest(apiCall.head()));
            return new StepEvents(steps);
        });
    }

    private App service(ApiCall apiCall) {
        String id = apiCall.pathParameter("app");
        return appCatalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.id().value().equals(id) && app.service().isPresent())
                .findFirst()
                .orElseThrow(() -> apiCall.refuse(
                        404,
                        "service not found in this node's catalog; see " + ApiProtocol.SERVICES
                                + " for the available services"));
    }

    private ServiceInfo info(App app) {
        AppId id = app.id();
        return new ServiceInfo(
                id.value(),
                app.title(),
                Addresses.SERVICE_PREFIX + id + "/",
                app.service().map(Service::hosts).orElse(List.of()),
                app.service().filter(Service::anonymous).isPresent(),
                views.current().sessions().values().stream()
                        .filter(session -> ServiceKeys.isReplica(session.key()))
                        .filter(session ->
                                session.app().equals(id) && session.state().isLive())
                        .sorted(Comparator.comparing(
                                        (Session session) -> session.node().value())
                                .thenComparing(Session::id))
                        .map(session -> new CopyInfo(
                                session.node().value(),
                                session.id().value(),
                                session.state().word(),
                                session.since()))
                        .toList());
    }

    /// Converts the steps of a scaling operation into server-sent events.
    private record StepEvents(Feed<Step> steps) implements Feed<Event> {
        @Override
        public Optional<Event> next(Duration timeout) throws InterruptedException {
            return steps.next(timeout)
                    .map(step -> EventStreams.event(
                            "step",
                            new LaunchStep(
                                    step.what().word(),
                                    step.node().map(NodeName::value).orElse(null),
                                    step.text())));
        }

        @Override
        public boolean ended() {
            return steps.ended();
        }

        @Override
        public void close() {
            steps.close();
        }
    }
}
