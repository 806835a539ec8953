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
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RoutedHandler;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.Pools.Listing;
import org.carrel.feature.pools.service.Pools.Place;
import org.carrel.feature.pools.service.Pools.Pool;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the commands of the older RStudio pool service. See the package documentation for details.
public final class ArenaPoolApi implements RoutedHandler {
    public static final String PATH = "/pool";
    private static final Logger log = LoggerFactory.getLogger(ArenaPoolApi.class);
    private static final String RSTUDIO = "RStudio";
    private static final String PROXY_URL = "rStudioProxyUrl";
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Pools pools;
    private final Audit audit;
    private final Routes routes =
            new Routes(List.of(new Row("POST", PATH, AccessRule.POOL, this::serve)), (_, _) -> refuse());

    public ArenaPoolApi(Pools pools, Audit audit) {
        this.pools = pools;
        this.audit = audit;
    }

    /// Aborts a command with an HTTP status and an error message for the client.
    private static final class Refused extends Exception {
        private final int status;

        Refused(int status, String message) {
            super(message);
            this.status = status;
        }
    }

    /// An existing machine, with its pool and slot.
    private record LocatedMachine(Pool pool, Place place, MachineDetails machine) {
        Optional<UserId> user() {
            return place.user();
        }
    }

    /// A command received from a client.
    private record Command(Request request, Principal caller, JsonNode payload) {
        /// Returns a payload field as text, or empty if the field is missing or empty. Numbers are converted to
        /// text.
        Optional<String> text(String name) {
            return Optional.of(payload.path(name).asText("")).filter(text -> !text.isEmpty());
        }

        /// Returns the portal's base URL. It ends with a slash, because clients append `<instanceId>_<userId>`.
        String proxyUrl() {
            return request.head().scheme() + "://" + request.head().authority() + "/";
        }

        String purpose() throws Refused {
            String missing = "purpose: is required; specify the name of a pool or the value of its `purpose` setting";
            return text("purpose").orElseThrow(() -> new Refused(400, missing));
        }

        Optional<UserId> user() throws Refused {
            Optional<String> name = text("userId");
            if (name.isEmpty()) return Optional.empty();
            return Optional.of(UserId.fromExternalName(name.get())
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
        return error(405, "method not allowed; use POST").with("Allow", "POST");
    }

    private Answer serve(Request request) throws IOException, InterruptedException {
        try {
            return json(200, answer(request, request.principal().orElseThrow()));
        } catch (Refused refused) {
            return error(refused.status, String.valueOf(refused.getMessage()));
        } catch (Json.BadJson bad) {
            return error(400, String.valueOf(bad.getMessage()));
        }
    }

    private static Answer refuse() {
        return error(
                403,
                "authentication required; send a token with the scope"
                        + " \"pool\" in the header `Authorization: carrel_…`");
    }

    private Map<String, Object> answer(Request request, Principal caller)
            throws IOException, InterruptedException, Refused, Json.BadJson {
        JsonNode body = body(request);
        Command command = new Command(request, caller, body.path("payload"));
        try {
            return switch (body.path("command").asText("")) {
                case "REQUEST_RSTUDIO" -> requestMachine(command, RSTUDIO);
                case "REQUEST" -> requestMachine(command, command.purpose());
                case "CHECK_INSTANCES" -> machineOfUser(command);
                case "GET_STATUS" -> status(command);
                case "DELETE" -> delete(command);
                default ->
                    throw new Refused(
                            400, "command: must be REQUEST_RSTUDIO, REQUEST, CHECK_INSTANCES, GET_STATUS or DELETE");
            };
        } catch (IOException unreachable) {
            log.warn(
                    "could not reach the pool manager request={} cause=\"{}\"",
                    request.head().id(),
                    unreachable.getMessage());
            throw new Refused(503, "the node that manages the pools is not responding; try again in a moment");
        }
    }

    private static JsonNode body(Request request) throws IOException, Refused, Json.BadJson {
        byte[] bytes = request.body().readNBytes(Json.MAX_REQUEST_BYTES + 1);
        if (bytes.length > Json.MAX_REQUEST_BYTES) throw new Refused(413, "the request body is too large");
        return Json.read(bytes, JsonNode.class);
    }

    private Map<String, Object> requestMachine(Command command, String purpose)
            throws IOException, InterruptedException, Refused {
        UserId user = command.user().orElseThrow(() -> new Refused(403, "userId: is required"));
        Listing snapshot = pools.all();
        String pool = poolFor(purpose, snapshot);
        Wanted wanted;
        try {
            wanted = pools.requestMachine(pool, user);
        } catch (IllegalArgumentException none) {
            if (!snapshot.unreachable().isEmpty()) throw unavailable(snapshot);
            throw new Refused(400, String.valueOf(none.getMessage()));
        }
        Optional<String> machine = wanted instanceof Wanted.Given given
                ? given.place().machine().map(MachineDetails::id)
                : Optional.empty();
        Message outcome = wanted instanceof Wanted.Waiting waiting ? waiting.message() : Message.plain(Entry.OK);
        log.info(
                "machine requested pool={} user={} machine={} outcome=\"{}\"",
                pool,
                user,
                machine.orElse("-"),
                outcome);
        audit.note(Entry.of(EventType.MACHINE_WANTED, command.caller().user(), outcome)
                .with("pool", pool)
                .with("owner", user)
                .with("machine", machine.orElse("none"))
                .withRequest(command.request().head()));
        // Older clients depend on this exact wording.
        return machine.<Map<String, Object>>map(
                        id -> new TreeMap<>(Map.of("instanceId", id, PROXY_URL, command.proxyUrl())))
                .orElseGet(() -> Map.of("error", "There are not free " + purpose + " servers, try later."));
    }

    private static String poolFor(String purpose, Listing snapshot) {
        return snapshot.pools().stream()
                .filter(it -> it.purpose().equalsIgnoreCase(purpose))
                .findFirst()
                .map(it -> it.rules().name())
                .orElseGet(() -> purpose.toLowerCase(Locale.ROOT));
    }

    private Map<String, Object> machineOfUser(Command command) throws IOException, InterruptedException, Refused {
        UserId user = command.user().orElseThrow(() -> new Refused(403, "userId: is required"));
        Listing snapshot = pools.all();
        String pool = poolFor(RSTUDIO, snapshot);
        Optional<LocatedMachine> found = machines(snapshot)
                .filter(located -> located.pool().rules().name().equals(pool))
                .filter(located -> located.user().equals(Optional.of(user)))
                .findFirst();
        // Report "no machine" only when that is certain. Otherwise the Arena client could mistake an existing machine
        // for a new one, and terminate it if the user cancels.
        boolean listed =
                snapshot.pools().stream().anyMatch(it -> it.rules().name().equals(pool) && it.isListed());
        if (found.isEmpty() && !listed && snapshot.incompleteReason().isPresent()) throw unavailable(snapshot);
        Map<String, Object> response = new TreeMap<>(Map.of(PROXY_URL, command.proxyUrl()));
        found.ifPresent(located -> response.put("instance", instance(located)));
        return response;
    }

    private Map<String, Object> status(Command command) throws IOException, InterruptedException, Refused {
        Optional<String> id = command.text("instanceId");
        if (id.isEmpty()) return Map.of("instances", assignedMachineIds());
        Optional<UserId> user = command.user();
        return find(id.get())
                .filter(located -> user.isEmpty() || user.equals(located.user()))
                .<Map<String, Object>>map(located -> Map.of("instance", instance(located)))
                .orElseGet(Map::of);
    }

    private static Map<String, Object> instance(LocatedMachine located) {
        Map<String, Object> instance = new LinkedHashMap<>();
        MachineDetails machine = located.machine();
        instance.put("instanceId", machine.id());
        instance.put("url", machine.web().map(URI::getHost).orElse(""));
        machine.key().ifPresent(key -> instance.put("keyName", key));
        located.user().ifPresent(user -> instance.put("userId", user.externalName()));
        machine.tags().forEach(instance::putIfAbsent);
        instance.putIfAbsent("Purpose", located.pool().purpose());
        return instance;
    }

    private Map<String, Object> delete(Command command) throws IOException, InterruptedException, Refused {
        String id = command.text("instanceId").orElseThrow(() -> new Refused(400, "instanceId: is required"));
        Optional<UserId> named = command.user();
        Optional<LocatedMachine> located = find(id);
        // Deleting a machine that no longer exists succeeds.
        if (located.isPresent()) {
            Optional<UserId> user = located.get().user();
            if (named.isPresent() && !named.equals(user))
                throw new Refused(403, "the machine is not assigned to this user");
            String pool = located.get().pool().rules().name();
            if (user.isPresent()) pools.releaseMachine(pool, user.get());
            else pools.retire(pool, located.get().place().number(), false);
            awaitRelease(id);
            log.info("machine released pool={} machine={} user={}", pool, id, user);
            audit.note(Entry.of(EventType.MACHINE_END, command.caller().user(), Entry.OK)
                    .with("pool", pool)
                    .with("owner", user.map(UserId::value).orElse("nobody"))
                    .with("machine", id)
                    .withRequest(command.request().head()));
        }
        return Map.of("status", "OK");
    }

    /// Waits until the termination request has reached the cloud provider or the machine. From then on, the machine
    /// terminates even if this process crashes. Only then is it safe to answer "OK".
    private void awaitRelease(String id) throws IOException, InterruptedException, Refused {
        for (long until = System.nanoTime() + RELEASE_TIMEOUT.toNanos(); isActive(id); Thread.sleep(POLL_INTERVAL))
            if (System.nanoTime() - until > 0)
                throw new Refused(
                        503, "the termination request has not reached the machine yet; send the request again");
    }

    private boolean isActive(String id) throws IOException, InterruptedException, Refused {
        return find(id).filter(located -> !(located.place().state() instanceof SlotState.Terminating))
                .isPresent();
    }

    /// Finds a machine by its ID.
    /// @throws Refused if the machine was not found but may belong to a pool that cannot be queried at the moment
    private Optional<LocatedMachine> find(String id) throws IOException, InterruptedException, Refused {
        Listing snapshot = pools.all();
        Optional<LocatedMachine> found = machines(snapshot)
                .filter(located -> located.machine().id().equals(id))
                .findFirst();
        if (found.isEmpty() && snapshot.incompleteReason().isPresent()) throw unavailable(snapshot);
        return found;
    }

    /// Returns the IDs of all assigned machines. Pools on unreachable nodes are omitted.
    /// @throws Refused if a pool's manager is still starting. Startup is brief, so the client should retry
    private List<String> assignedMachineIds() throws IOException, InterruptedException, Refused {
        Listing snapshot = pools.all();
        if (!snapshot.pools().stream().allMatch(Pool::isListed)) throw unavailable(snapshot);
        return machines(snapshot)
                .filter(located -> located.user().isPresent())
                .map(located -> located.machine().id())
                .toList();
    }

    private static Refused unavailable(Listing snapshot) {
        return new Refused(503, snapshot.incompleteReason().orElse("") + "; try again in a moment");
    }

    private static Stream<LocatedMachine> machines(Listing snapshot) {
        return snapshot.pools().stream()
                .flatMap(pool -> pool.slots().stream()
                        .flatMap(slot ->
                                slot.machine().stream().map(machine -> new LocatedMachine(pool, slot, machine))));
    }

    private static Answer.Whole json(int status, Map<String, Object> value) {
        return Answer.json(status, Json.bytes(value)).with("Cache-Control", "no-store");
    }

    private static Answer.Whole error(int status, String message) {
        return json(status, Map.of("error", message));
    }
}
