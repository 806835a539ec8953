package org.carrel.feature.pools.web;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Items;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.LineInfo;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.EventStreams;
import org.carrel.web.rest.QueueFeed;
import org.carrel.web.rest.Refusal;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;

/// The asker's own machines of pools, by the apps that give them, and places in line for one. Only a page begins to
/// want a machine: see `MachinePages`.
public final class MachineResources {
    private static final String ONE = ApiWords.MACHINES + "/{app}";
    /// Well within the time for which a pool keeps a place.
    private static final Duration AGAIN = Duration.ofSeconds(3);

    private final Pools pools;
    private final AppCatalog appCatalog;
    private final Audit audit;
    private final EventStreams eventStreams;

    public MachineResources(Pools pools, AppCatalog appCatalog, Audit audit, EventStreams eventStreams) {
        this.pools = pools;
        this.appCatalog = appCatalog;
        this.audit = audit;
        this.eventStreams = eventStreams;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiWords.MACHINES, "listMachines", "List the cloud machines that are assigned to you")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.ListOf(MachineInfo.class),
                                "the response lists your machines; you can have at most one machine for each app")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .by(this::list),
                Route.get(
                                ONE + "/events",
                                "followMachine",
                                "Wait in line for a cloud machine; you keep your place while this event stream is open")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.Stream(),
                                "the response is a stream of 'waiting' events,"
                                        + " followed by an 'over' event when the wait ends")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .fails(429, "too many event streams are open")
                        .by(this::follow),
                Route.delete(ONE, "giveMachineBack", "Release your cloud machine, or stop waiting for a machine")
                        .to(AccessRule.USE)
                        .answers(
                                204,
                                new Shape.Nothing(),
                                "your cloud machine will be terminated, and any unsaved work on it will be lost")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .by(this::giveBack));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        List<MachineApp> apps = appCatalog.machines().stream()
                .filter(app -> app.audience().includes(apiCall.asker()))
                .toList();
        if (apps.isEmpty()) return ApiCall.json(200, new Items<>(List.<MachineInfo>of()));
        try {
            List<Pools.Pool> all = pools.all().pools();
            return ApiCall.json(
                    200,
                    new Items<>(apps.stream()
                            .flatMap(app -> addresses(
                                            all, app.pool(), apiCall.asker().person())
                                    .limit(1)
                                    .map(path -> new MachineInfo(
                                            app.id().value(),
                                            apiCall.head().scheme() + "://"
                                                    + apiCall.head().authority() + path + "/")))
                            .toList()));
        } catch (IOException silent) {
            throw silent(apiCall);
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
        UserId user = apiCall.asker().person();
        return eventStreams.open(apiCall, _ -> new QueueFeed(() -> ask(app, user), () -> {}));
    }

    /// Who stops asking loses the place by that.
    private Optional<QueueFeed.Standing> ask(MachineApp app, UserId user) throws InterruptedException {
        try {
            return pools.want(app.pool(), user) instanceof Wanted.Waiting(var place, var why)
                    ? Optional.of(new QueueFeed.Standing(new LineInfo(MachineApp.KIND, why, place, null), AGAIN))
                    : Optional.empty();
        } catch (IOException silent) {
            String why = "the server that manages the cloud machines is not responding right now";
            return Optional.of(new QueueFeed.Standing(new LineInfo(MachineApp.KIND, why, null, null), AGAIN));
        } catch (IllegalArgumentException gone) {
            return Optional.empty(); // the page says it
        }
    }

    private Answer giveBack(ApiCall apiCall) throws InterruptedException {
        MachineApp app = app(apiCall);
        UserId user = apiCall.asker().person();
        try {
            pools.giveBack(app.pool(), user);
        } catch (IOException silent) {
            throw silent(apiCall);
        } catch (IllegalArgumentException none) {
            throw apiCall.refuse(404, String.valueOf(none.getMessage()));
        }
        audit.note(Entry.of(What.MACHINE_END, user, Entry.OK)
                .with("pool", app.pool())
                .with("owner", user)
                .asked(apiCall.head()));
        return Answer.empty(204);
    }

    private MachineApp app(ApiCall apiCall) {
        return appCatalog
                .machine(apiCall.name("app"), apiCall.asker())
                .orElseThrow(() -> apiCall.refuse(
                        404, "app not found; see " + ApiWords.APPS + " for the apps that you can start"));
    }

    private static Refusal silent(ApiCall apiCall) {
        return apiCall.refuse(
                503, "the server that manages the cloud machines is not responding; try again in a moment");
    }
}
