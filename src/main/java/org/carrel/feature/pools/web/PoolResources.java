package org.carrel.feature.pools.web;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.Pools.Listing;
import org.carrel.feature.pools.service.Pools.Pool;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.ApiRefusal;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints with which administrators manage pools of cloud machines. Every node returns the same
/// results.
public record PoolResources(Pools pools, Audit audit) {
    /// The API path for the pools of cloud instances.
    public static final String POOLS = ApiProtocol.ROOT + "/pools";

    private static final String POOL_PATH = POOLS + "/{name}";

    public List<Route> routes() {
        return List.of(
                Route.get(POOLS, "listPools", "List the pools of cloud machines and the machines in each pool")
                        .requires(AccessRule.ADMIN)
                        .answers(200, PoolsInfo.class, "the response lists the pools, sorted by name")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .handledBy(apiCall -> ApiCall.json(200, PoolMapper.info(all(apiCall)))),
                Route.get(POOL_PATH, "getPool", "Get a pool")
                        .requires(AccessRule.ADMIN)
                        .answers(200, PoolInfo.class, "the pool")
                        .fails(404, "the pool does not exist")
                        .fails(503, "the node that manages the machine pool is not responding")
                        .handledBy(apiCall -> respondWithPool(apiCall, 200)),
                changeRoute(
                                "resize",
                                "resizePool",
                                "Resize a pool. The new size applies until you change the size in the settings file")
                        .requestBody(PoolSizeRequest.class)
                        .handledBy(this::resize),
                changeRoute(
                                "drain",
                                "drainPool",
                                "Drain a pool. The pool stops assigning machines to users, and"
                                        + " terminates each machine when it is no longer in use")
                        .handledBy(apiCall -> drain(apiCall, true)),
                changeRoute("undrain", "undrainPool", "Let a drained pool assign machines to users again")
                        .handledBy(apiCall -> drain(apiCall, false)),
                changeRoute(
                                "slots/{slot}/retire",
                                "retireMachine",
                                "Terminate a pool machine, either immediately or when it is no longer in use")
                        .requestBody(RetireRequest.class)
                        .handledBy(this::retire));
    }

    private static Route.Builder changeRoute(String verb, String id, String summary) {
        return Route.post(POOL_PATH + "/" + verb, id, summary)
                .requires(AccessRule.ADMIN)
                .answers(
                        202,
                        PoolInfo.class,
                        "the change has started; the response contains the current state of the pool")
                .fails(404, "the pool or the machine slot does not exist")
                .fails(503, "the node that manages the machine pool is not responding");
    }

    private Answer resize(ApiCall apiCall) throws IOException, InterruptedException {
        PoolSizeRequest request = apiCall.body(PoolSizeRequest.class);
        if (request.minFree() == null && request.max() == null)
            throw apiCall.refuse(400, "the request must contain the field minFree, the field max, or both");
        String pool = pool(apiCall).rules().name();
        Entry entry = apiCall.auditEntry(EventType.POOL_CHANGE).with("pool", pool);
        if (request.minFree() != null) entry = entry.with("min-free", request.minFree());
        if (request.max() != null) entry = entry.with("max", request.max());
        return applyChange(
                apiCall,
                entry,
                () -> pools.resize(pool, Optional.ofNullable(request.minFree()), Optional.ofNullable(request.max())));
    }

    private Answer drain(ApiCall apiCall, boolean on) throws IOException, InterruptedException {
        String pool = pool(apiCall).rules().name();
        return applyChange(
                apiCall,
                apiCall.auditEntry(EventType.POOL_CHANGE).with("pool", pool).with("draining", on),
                () -> pools.drain(pool, on));
    }

    private Answer retire(ApiCall apiCall) throws IOException, InterruptedException {
        Boolean now = apiCall.body(RetireRequest.class).now();
        Pool pool = pool(apiCall);
        Pools.Place slot = pool.slots().stream()
                .filter(place -> Integer.toString(place.number()).equals(apiCall.pathParameter("slot")))
                .findFirst()
                .orElseThrow(() -> apiCall.refuse(404, "slot not found in this pool"));
        boolean atOnce = now != null && now;
        return applyChange(
                apiCall,
                apiCall.auditEntry(EventType.MACHINE_END)
                        .with("pool", pool.rules().name())
                        .with("slot", slot.number())
                        .with("machine", slot.machine().map(MachineDetails::id).orElse("none"))
                        .with("now", atOnce),
                () -> pools.retire(pool.rules().name(), slot.number(), atOnce));
    }

    @FunctionalInterface
    private interface PoolOperation {
        void run() throws IOException, InterruptedException;
    }

    private Answer applyChange(ApiCall apiCall, Entry entry, PoolOperation operation) throws InterruptedException {
        try {
            operation.run();
        } catch (IllegalArgumentException invalid) {
            throw apiCall.refuse(400, String.valueOf(invalid.getMessage()));
        } catch (IOException unreachable) {
            throw poolUnavailable(apiCall, String.valueOf(unreachable.getMessage()));
        }
        audit.note(entry.withRequest(apiCall.head()));
        return respondWithPool(apiCall, 202);
    }

    private Answer respondWithPool(ApiCall apiCall, int status) throws InterruptedException {
        return ApiCall.json(status, PoolMapper.info(pool(apiCall)));
    }

    private Pool pool(ApiCall apiCall) throws InterruptedException {
        Listing responses = all(apiCall);
        return responses.pools().stream()
                .filter(pool -> pool.rules().name().equals(apiCall.pathParameter("name")))
                .findFirst()
                .orElseThrow(() -> responses.unreachable().isEmpty()
                        ? apiCall.refuse(404, "pool not found; see " + POOLS + " for the available pools")
                        : poolUnavailable(apiCall, responses.incompleteReason().orElse("")));
    }

    private Listing all(ApiCall apiCall) throws InterruptedException {
        try {
            return pools.all();
        } catch (IOException unreachable) {
            throw poolUnavailable(apiCall, String.valueOf(unreachable.getMessage()));
        }
    }

    private static ApiRefusal poolUnavailable(ApiCall apiCall, String reason) {
        return apiCall.refuse(
                503, "the node that manages the pools is not responding; try again in a moment (" + reason + ")");
    }
}
