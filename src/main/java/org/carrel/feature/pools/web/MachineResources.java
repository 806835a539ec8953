package org.carrel.feature.pools.web;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.LineInfo;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.ApiRefusal;
import org.carrel.web.rest.EventStreams;
import org.carrel.web.rest.QueueFeed;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;

/// Provides the REST endpoints that let users list, wait for and release their cloud machines. The URLs identify a
/// machine by its app. The first request for a machine always goes through `MachinePages`.
public record MachineResources(Pools pools, AppCatalog appCatalog, Audit audit, EventStreams eventStreams) {
    /// The API path for the cloud instances that are assigned to the caller.
    public static final String MACHINES = ApiProtocol.ROOT + "/machines";

    private static final String MACHINE_PATH = MACHINES + "/{app}";
    /// How often a waiting user's request is repeated. A pool drops a request that is not repeated, but only after
    /// a much longer time.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

    static final Message UNREACHABLE = Message.of(
            "machine.manager-unreachable",
            "the server that manages the cloud machines is not responding; try again in a moment");

    public List<Route> routes() {
        return List.of(
                Route.get(MACHINES, "listMachines", "List the cloud machines that are assigned to you")
                        .requires(AccessRule.USE)
                        .answersList(
                                MachineInfo.class,
                                "the response lists your machines; you can have at most one machine for each app")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .handledBy(this::list),
                Route.get(
                                MACHINE_PATH + "/events",
                                "followMachine",
                                "Wait in line for a cloud machine; you keep your place while this event stream is open")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.Stream(),
                                "the response is a stream of 'waiting' events,"
                                        + " followed by an 'over' event when the wait ends")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .fails(429, "too many event streams are open")
                        .handledBy(this::follow),
                Route.delete(
                                MACHINE_PATH,
                                "giveMachineBack",
                                "Release your cloud machine, or stop waiting for a machine")
                        .requires(AccessRule.USE)
                        .answersNoContent(
                                "your cloud machine will be terminated, and any unsaved work on it will be lost")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .handledBy(this::release));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        List<MachineApp> apps = appCatalog.machines().stream()
                .filter(app -> app.audience().includes(apiCall.caller()))
                .toList();
        if (apps.isEmpty()) return ApiCall.items(List.<MachineInfo>of());
        try {
            List<Pools.Pool> all = pools.all().pools();
            String origin = apiCall.head().scheme() + "://" + apiCall.head().authority();
            return ApiCall.items(apps.stream()
                    .flatMap(app -> addresses(all, app.pool(), apiCall.caller().person())
                            .limit(1)
                            .map(path -> new MachineInfo(app.id().value(), origin + path + "/")))
                    .toList());
        } catch (IOException unreachable) {
            throw poolUnavailable(apiCall);
        }
    }

    private static Stream<String> addresses(List<Pools.Pool> pools, String name, UserId user) {
        return pools.stream()
                .filter(pool -> pool.rules().name().equals(name))
                .flatMap(pool -> pool.slots().stream())
                .filter(place -> place.user().filter(user::equals).isPresent())
                .flatMap(place -> place.machine().stream())
                .map(machine -> MachinePath.of(machine.id(), user).prefix());
    }

    private Answer follow(ApiCall apiCall) {
        MachineApp app = app(apiCall);
        UserId user = apiCall.caller().person();
        return eventStreams.open(apiCall, _ -> new QueueFeed(() -> poll(app, user), () -> {}));
    }

    /// Polls the pool for the user's queue position. The user loses the position when polling stops.
    private Optional<QueueFeed.QueueStatus> poll(MachineApp app, UserId user) throws InterruptedException {
        try {
            return pools.requestMachine(app.pool(), user) instanceof Wanted.Waiting waiting
                    ? Optional.of(new QueueFeed.QueueStatus(
                            new LineInfo(MachineApp.KIND, waiting.message(), waiting.place(), null), POLL_INTERVAL))
                    : Optional.empty();
        } catch (IOException unreachable) {
            Message reason = Message.of(
                    "machine.awaiting-manager",
                    "the server that manages the cloud machines is not responding right now");
            return Optional.of(
                    new QueueFeed.QueueStatus(new LineInfo(MachineApp.KIND, reason, null, null), POLL_INTERVAL));
        } catch (IllegalArgumentException gone) {
            return Optional.empty(); // The page displays the error.
        }
    }

    private Answer release(ApiCall apiCall) throws InterruptedException {
        MachineApp app = app(apiCall);
        UserId user = apiCall.caller().person();
        try {
            pools.releaseMachine(app.pool(), user);
        } catch (IOException unreachable) {
            throw poolUnavailable(apiCall);
        } catch (IllegalArgumentException none) {
            throw apiCall.refuse(404, String.valueOf(none.getMessage()));
        }
        audit.note(Entry.of(EventType.MACHINE_END, user, Entry.OK)
                .with("pool", app.pool())
                .with("owner", user)
                .withRequest(apiCall.head()));
        return Answer.empty(204);
    }

    private MachineApp app(ApiCall apiCall) {
        return appCatalog
                .machine(apiCall.pathParameter("app"), apiCall.caller())
                .orElseThrow(() -> apiCall.refuse(
                        404, "app not found; see " + ApiProtocol.APPS + " for the apps that you can start"));
    }

    private static ApiRefusal poolUnavailable(ApiCall apiCall) {
        return apiCall.refuse(503, UNREACHABLE);
    }
}
