package org.carrel.feature.pools.arena;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RoutedHandler;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.Pools.Heard;
import org.carrel.feature.pools.service.Pools.Place;
import org.carrel.feature.pools.service.Pools.Pool;
import org.carrel.feature.pools.service.Pools.Rented;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The commands of the older pool service; see the package.
public final class PoolFace implements RoutedHandler {
    public static final String PATH = "/pool";
    private static final Logger log = LoggerFactory.getLogger(PoolFace.class);
    private static final String RSTUDIO = "RStudio";
    private static final String PROXY_URL = "rStudioProxyUrl";
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration LOOK = Duration.ofMillis(100);

    private final Pools pools;
    private final Audit audit;
    private final Routes routes =
            new Routes(List.of(new Row("POST", PATH, AccessRule.POOL, this::serve)), (_, _) -> refuse());

    public PoolFace(Pools pools, Audit audit) {
        this.pools = pools;
        this.audit = audit;
    }

    /// What a client is told instead of what it wanted.
    private static final class Refused extends Exception {
        private final int status;

        Refused(int status, String why) {
            super(why);
            this.status = status;
        }
    }

    /// A machine that there is.
    private record Known(Pool pool, Place place, Rented machine) {
        Optional<UserId> user() {
            return place.user();
        }
    }

    /// One command, as it came.
    private record Asked(Request request, Principal by, JsonNode payload) {
        /// a number counts as its text
        Optional<String> text(String name) {
            return Optional.of(payload.path(name).asText("")).filter(text -> !text.isEmpty());
        }

        /// Clients append `<instanceId>_<userId>` to this URL, so it ends with a slash.
        String proxyUrl() {
            return request.head().scheme() + "://" + request.head().authority() + "/";
        }

        Optional<UserId> user() throws Refused {
            Optional<String> name = text("userId");
            if (name.isEmpty()) return Optional.empty();
            return Optional.of(UserId.ofClient(name.get())
                    .orElseThrow(() -> new Refused(
                            400,
                            "userId: must be 1 to 64 lowercase letters, digits or the"
                                    + " characters `_ . @ -`, and must not start with `.`, `@` or `-`")));
        }
    }

    @Override
    public Routes routes() {
        return routes;
    }

    @Override
    public Answer unrouted(Request request) {
        return no(405, "method not allowed; use POST").with("Allow", "POST");
    }

    private Answer serve(Request request) throws IOException, InterruptedException {
        try {
            return json(answer(request, request.principal().orElseThrow()));
        } catch (Refused refused) {
            return no(refused.status, String.valueOf(refused.getMessage()));
        } catch (Json.BadJson bad) {
            return no(400, String.valueOf(bad.getMessage()));
        }
    }

    private static Answer refuse() {
        return no(
                403,
                "authentication required; send a token with the scope"
                        + " \"pool\" in the header `Authorization: carrel_…`");
    }

    private Map<String, Object> answer(Request request, Principal by)
            throws IOException, InterruptedException, Refused, Json.BadJson {
        JsonNode body = body(request);
        Asked asked = new Asked(request, by, body.path("payload"));
        try {
            return switch (body.path("command").asText("")) {
                case "REQUEST_RSTUDIO" -> want(asked, RSTUDIO);
                case "REQUEST" ->
                    want(
                            asked,
                            asked.text("purpose")
                                    .orElseThrow(
                                            () -> new Refused(
                                                    400,
                                                    "purpose: is required; specify the name of a pool or the value of its `purpose` setting")));
                case "CHECK_INSTANCES" -> machineOfUser(asked);
                case "GET_STATUS" -> status(asked);
                case "DELETE" -> delete(asked);
                default ->
                    throw new Refused(
                            400, "command: must be REQUEST_RSTUDIO, REQUEST, CHECK_INSTANCES, GET_STATUS or DELETE");
            };
        } catch (IOException silent) {
            log.warn(
                    "could not reach the pool manager request={} cause=\"{}\"",
                    request.head().id(),
                    silent.getMessage());
            throw new Refused(503, "the node that manages the pools is not responding; try again in a moment");
        }
    }

    private static JsonNode body(Request request) throws IOException, Refused, Json.BadJson {
        byte[] bytes = request.body().readNBytes(Json.MAX_REQUEST_BYTES + 1);
        if (bytes.length > Json.MAX_REQUEST_BYTES) throw new Refused(413, "the request body is too large");
        return Json.read(bytes, JsonNode.class);
    }

    private Map<String, Object> want(Asked asked, String purpose) throws IOException, InterruptedException, Refused {
        UserId user = asked.user().orElseThrow(() -> new Refused(403, "userId: is required"));
        Heard heard = pools.all();
        String pool = poolFor(purpose, heard);
        Wanted wanted;
        try {
            wanted = pools.want(pool, user);
        } catch (IllegalArgumentException none) {
            if (!heard.silent().isEmpty()) throw notNow(heard);
            throw new Refused(400, String.valueOf(none.getMessage()));
        }
        Optional<String> machine =
                wanted instanceof Wanted.Given given ? given.place().machine().map(Rented::id) : Optional.empty();
        String outcome = wanted instanceof Wanted.Waiting waiting ? waiting.why() : Entry.OK;
        log.info(
                "machine requested pool={} user={} machine={} outcome=\"{}\"",
                pool,
                user,
                machine.orElse("-"),
                outcome);
        audit.note(Entry.of(What.MACHINE_WANTED, asked.by().user(), outcome)
                .with("pool", pool)
                .with("owner", user)
                .with("machine", machine.orElse("none"))
                .asked(asked.request().head()));
        // the words by which older clients know it
        return machine.<Map<String, Object>>map(
                        id -> new TreeMap<>(Map.of("instanceId", id, PROXY_URL, asked.proxyUrl())))
                .orElseGet(() -> Map.of("error", "There are not free " + purpose + " servers, try later."));
    }

    private static String poolFor(String purpose, Heard heard) {
        return heard.pools().stream()
                .filter(it -> it.purpose().equalsIgnoreCase(purpose))
                .findFirst()
                .map(it -> it.rules().name())
                .orElseGet(() -> purpose.toLowerCase(Locale.ROOT));
    }

    private Map<String, Object> machineOfUser(Asked asked) throws IOException, InterruptedException, Refused {
        UserId user = asked.user().orElseThrow(() -> new Refused(403, "userId: is required"));
        Heard heard = pools.all();
        String pool = poolFor(RSTUDIO, heard);
        Optional<Known> found = machines(heard)
                .filter(known -> known.pool().rules().name().equals(pool))
                .filter(known -> known.user().equals(Optional.of(user)))
                .findFirst();
        // Arena terminates a machine that it believes to be new when its user cancels, so "none" must be certain.
        boolean listed = heard.pools().stream().anyMatch(it -> it.rules().name().equals(pool) && it.isListed());
        if (found.isEmpty() && !listed && heard.gap().isPresent()) throw notNow(heard);
        Map<String, Object> response = new TreeMap<>(Map.of(PROXY_URL, asked.proxyUrl()));
        found.ifPresent(known -> response.put("instance", instance(known)));
        return response;
    }

    private Map<String, Object> status(Asked asked) throws IOException, InterruptedException, Refused {
        Optional<String> id = asked.text("instanceId");
        if (id.isEmpty()) return Map.of("instances", assigned());
        Optional<UserId> user = asked.user();
        return find(id.get())
                .filter(known -> user.isEmpty() || user.equals(known.user()))
                .<Map<String, Object>>map(known -> Map.of("instance", instance(known)))
                .orElseGet(Map::of);
    }

    private static Map<String, Object> instance(Known known) {
        Map<String, Object> instance = new LinkedHashMap<>();
        Rented machine = known.machine();
        instance.put("instanceId", machine.id());
        instance.put("url", machine.web().map(URI::getHost).orElse(""));
        machine.key().ifPresent(key -> instance.put("keyName", key));
        known.user().ifPresent(user -> instance.put("userId", user.forClients()));
        machine.tags().forEach(instance::putIfAbsent);
        instance.putIfAbsent("Purpose", known.pool().purpose());
        return instance;
    }

    private Map<String, Object> delete(Asked asked) throws IOException, InterruptedException, Refused {
        String id = asked.text("instanceId").orElseThrow(() -> new Refused(400, "instanceId: is required"));
        Optional<UserId> named = asked.user();
        Optional<Known> known = find(id);
        // gone is gone
        if (known.isPresent()) {
            Optional<UserId> user = known.get().user();
            if (named.isPresent() && !named.equals(user))
                throw new Refused(403, "the machine is not assigned to this user");
            String pool = known.get().pool().rules().name();
            if (user.isPresent()) pools.giveBack(pool, user.get());
            else pools.retire(pool, known.get().place().number(), false);
            awaitGivenBack(id);
            log.info("machine released pool={} machine={} user={}", pool, id, user);
            audit.note(Entry.of(What.MACHINE_END, asked.by().user(), Entry.OK)
                    .with("pool", pool)
                    .with("owner", user.map(UserId::value).orElse("nobody"))
                    .with("machine", id)
                    .asked(asked.request().head()));
        }
        return Map.of("status", "OK");
    }

    /// "OK" holds whatever happens to this program next: by then the engine was told, or the machine itself.
    private void awaitGivenBack(String id) throws IOException, InterruptedException, Refused {
        for (long until = System.nanoTime() + PATIENCE.toNanos(); isThere(id); Thread.sleep(LOOK))
            if (System.nanoTime() - until > 0)
                throw new Refused(
                        503, "the termination request has not reached the machine yet; send the request again");
    }

    private boolean isThere(String id) throws IOException, InterruptedException, Refused {
        return find(id).filter(known -> !(known.place().state() instanceof SlotState.Terminating))
                .isPresent();
    }

    /// @throws Refused when it may be one of those that nobody tells of now
    private Optional<Known> find(String id) throws IOException, InterruptedException, Refused {
        Heard heard = pools.all();
        Optional<Known> found =
                machines(heard).filter(known -> known.machine().id().equals(id)).findFirst();
        if (found.isEmpty() && heard.gap().isPresent()) throw notNow(heard);
        return found;
    }

    /// A manager that begins is waited for, which takes a moment; a node that is gone isn't.
    private List<String> assigned() throws IOException, InterruptedException, Refused {
        Heard heard = pools.all();
        if (!heard.pools().stream().allMatch(Pool::isListed)) throw notNow(heard);
        return machines(heard)
                .filter(known -> known.user().isPresent())
                .map(known -> known.machine().id())
                .toList();
    }

    private static Refused notNow(Heard heard) {
        return new Refused(503, heard.gap().orElse("") + "; try again in a moment");
    }

    private static Stream<Known> machines(Heard heard) {
        return heard.pools().stream()
                .flatMap(pool -> pool.slots().stream()
                        .flatMap(place -> place.machine().stream().map(machine -> new Known(pool, place, machine))));
    }

    private static Answer.Whole json(Map<String, Object> value) {
        return Answer.json(200, Json.bytes(value)).with("Cache-Control", "no-store");
    }

    private static Answer.Whole no(int status, String why) {
        return Answer.json(status, Json.bytes(Map.of("error", why))).with("Cache-Control", "no-store");
    }
}
