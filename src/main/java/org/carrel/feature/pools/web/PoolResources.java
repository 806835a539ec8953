package org.carrel.feature.pools.web;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.Pools.Heard;
import org.carrel.feature.pools.service.Pools.Pool;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Refusal;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;

/// Pools of rented machines, for administrators. Every node gives the same answers.
public final class PoolResources {
    private static final String ONE = ApiWords.POOLS + "/{name}";

    private final Pools pools;
    private final Audit audit;

    public PoolResources(Pools pools, Audit audit) {
        this.pools = pools;
        this.audit = audit;
    }

    public List<Route> routes() {
        Shape one = new Shape.Record(PoolInfo.class);
        return List.of(
                Route.get(ApiWords.POOLS, "listPools", "List the pools of cloud machines and the machines in each pool")
                        .to(AccessRule.ADMIN)
                        .answers(200, new Shape.Record(PoolsInfo.class), "the response lists the pools, sorted by name")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .by(apiCall -> ApiCall.json(200, PoolMapper.info(all(apiCall)))),
                Route.get(ONE, "getPool", "Get a pool")
                        .to(AccessRule.ADMIN)
                        .answers(200, one, "the pool")
                        .fails(404, "the pool does not exist")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .by(apiCall -> now(apiCall, 200)),
                change(
                                "resize",
                                "resizePool",
                                "Resize a pool. The new size applies until you change the size in the settings file")
                        .takes(PoolSizeRequest.class)
                        .by(this::resize),
                change(
                                "drain",
                                "drainPool",
                                "Drain a pool. The pool stops assigning machines to users, and"
                                        + " terminates each machine when it is no longer in use")
                        .by(apiCall -> drain(apiCall, true)),
                change("undrain", "undrainPool", "Let a drained pool assign machines to users again")
                        .by(apiCall -> drain(apiCall, false)),
                change(
                                "slots/{slot}/retire",
                                "retireMachine",
                                "Terminate a pool machine, either immediately or when it is no longer in use")
                        .takes(RetireRequest.class)
                        .by(this::retire));
    }

    private static Route.Builder change(String verb, String id, String summary) {
        return Route.post(ONE + "/" + verb, id, summary)
                .to(AccessRule.ADMIN)
                .answers(
                        202,
                        new Shape.Record(PoolInfo.class),
                        "the change has started; the response contains the current state of the pool")
                .fails(404, "the pool or the machine slot does not exist")
                .fails(503, "the node that manages the machine pool is not responding");
    }

    private Answer resize(ApiCall apiCall) throws IOException, InterruptedException {
        PoolSizeRequest wanted = apiCall.body(PoolSizeRequest.class);
        if (wanted.minFree() == null && wanted.max() == null)
            throw apiCall.refuse(400, "the request must contain the field minFree, the field max, or both");
        String pool = pool(apiCall).rules().name();
        Entry entry =
                Entry.of(What.POOL_CHANGE, apiCall.asker().user(), Entry.OK).with("pool", pool);
        if (wanted.minFree() != null) entry = entry.with("min-free", wanted.minFree());
        if (wanted.max() != null) entry = entry.with("max", wanted.max());
        return changed(
                apiCall,
                entry,
                () -> pools.resize(pool, Optional.ofNullable(wanted.minFree()), Optional.ofNullable(wanted.max())));
    }

    private Answer drain(ApiCall apiCall, boolean on) throws IOException, InterruptedException {
        String pool = pool(apiCall).rules().name();
        return changed(
                apiCall,
                Entry.of(What.POOL_CHANGE, apiCall.asker().user(), Entry.OK)
                        .with("pool", pool)
                        .with("draining", on),
                () -> pools.drain(pool, on));
    }

    private Answer retire(ApiCall apiCall) throws IOException, InterruptedException {
        Boolean now = apiCall.body(RetireRequest.class).now();
        Pool pool = pool(apiCall);
        Pools.Place slot = pool.slots().stream()
                .filter(place -> Integer.toString(place.number()).equals(apiCall.name("slot")))
                .findFirst()
                .orElseThrow(() -> apiCall.refuse(404, "slot not found in this pool"));
        boolean atOnce = now != null && now;
        return changed(
                apiCall,
                Entry.of(What.MACHINE_END, apiCall.asker().user(), Entry.OK)
                        .with("pool", pool.rules().name())
                        .with("slot", slot.number())
                        .with("machine", slot.machine().map(Pools.Rented::id).orElse("none"))
                        .with("now", atOnce),
                () -> pools.retire(pool.rules().name(), slot.number(), atOnce));
    }

    @FunctionalInterface
    private interface Order {
        void give() throws IOException, InterruptedException;
    }

    private Answer changed(ApiCall apiCall, Entry entry, Order order) throws InterruptedException {
        try {
            order.give();
        } catch (IllegalArgumentException unfit) {
            throw apiCall.refuse(400, String.valueOf(unfit.getMessage()));
        } catch (IOException silent) {
            throw silent(apiCall, String.valueOf(silent.getMessage()));
        }
        audit.note(entry.asked(apiCall.head()));
        return now(apiCall, 202);
    }

    private Answer now(ApiCall apiCall, int status) throws InterruptedException {
        return ApiCall.json(status, PoolMapper.info(pool(apiCall)));
    }

    private Pool pool(ApiCall apiCall) throws InterruptedException {
        Heard heard = all(apiCall);
        return heard.pools().stream()
                .filter(pool -> pool.rules().name().equals(apiCall.name("name")))
                .findFirst()
                .orElseThrow(() -> heard.silent().isEmpty()
                        ? apiCall.refuse(404, "pool not found; see " + ApiWords.POOLS + " for the available pools")
                        : silent(apiCall, heard.gap().orElse("")));
    }

    private Heard all(ApiCall apiCall) throws InterruptedException {
        try {
            return pools.all();
        } catch (IOException silent) {
            throw silent(apiCall, String.valueOf(silent.getMessage()));
        }
    }

    private static Refusal silent(ApiCall apiCall, String why) {
        return apiCall.refuse(
                503, "the node that manages the pools is not responding; try again in a moment (" + why + ")");
    }
}
