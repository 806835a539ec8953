package org.carrel.feature.homes.legacy;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.legacy.LegacyCall;
import org.carrel.cluster.legacy.LegacyState;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.placement.StableHash;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeRegistry;

/// Imports and exchanges home directory locations in the format of earlier versions. Each older node announces a digest
/// of its locations, and fetches the whole list from any node whose digest differs.
public final class LegacyHomes implements LegacyState {
    public static final String PATH = "/v1/home/book";
    public static final NodeCall<Request, LocationList> CALL =
            NodeCall.legacy(PATH, NodeCall.ANY, NodeCall.ANY, Request.class, LocationList.class);

    /// The delay between polls, which is needed because the call returns the whole list immediately.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final HomeRegistry registry;
    private final Accounts accounts;
    private long digestVersion = -1;
    private String digest = "";

    public record Request() {}

    public record LocationList(List<Line> homes) {
        public LocationList {
            require(
                    homes != null && homes.size() <= HomeLocations.MAX_ENTRIES,
                    "the list of home directories is missing or too long");
        }
    }

    public record Line(String user, String node, long version) {
        public Line {
            require(user != null && node != null, "the location of a home directory is incomplete");
        }
    }

    public LegacyHomes(HomeRegistry registry, Accounts accounts) {
        this.registry = registry;
        this.accounts = accounts;
    }

    /// Reads the locations from an earlier version's state directory. The result is empty for any other directory.
    public static HomeLocations storedIn(Path stateDirectory) throws IOException {
        return LegacyHomeLocationFile.read(stateDirectory).locations();
    }

    @Override
    public List<Path> files() {
        return List.of(LegacyHomeLocationFile.PATH);
    }

    @Override
    public void importFiles(Path stateDirectory) throws IOException {
        LegacyHomeLocationFile legacyFile = LegacyHomeLocationFile.read(stateDirectory);
        accounts.noteUsed(legacyFile.locations().entries().keySet().stream()
                .filter(UserId.class::isInstance)
                .map(UserId.class::cast)
                .toList());
        registry.merge(legacyFile.locations());
        Path nameFile = stateDirectory.resolve(LegacyHomeLocationFile.PATH).resolveSibling(HomeRegistry.NAME_FILE);
        if (legacyFile.node().isPresent() && Files.notExists(nameFile))
            AtomicFile.replace(nameFile, (legacyFile.node().get() + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the digest that this node announces. Nodes with the same locations compute the same 16 hex digits.
    public synchronized String digest() {
        long version = registry.version();
        if (version == digestVersion) return digest;
        long sum = 0;
        for (Line line : exportLocations().homes())
            sum += StableHash.of(List.of(line.user(), line.node(), Long.toString(line.version())));
        digestVersion = version;
        digest = "%016x".formatted(sum);
        return digest;
    }

    /// Exports all locations. Those of removed accounts are included, because a new user with the same name needs a
    /// higher version.
    private LocationList exportLocations() {
        return new LocationList(registry.stored().entries().entrySet().stream()
                .map(home -> new Line(
                        home.getKey().value(),
                        home.getValue().node().value(),
                        home.getValue().version()))
                .toList());
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(new LocationsCall());
    }

    private final class LocationsCall implements LegacyCall<Request, LocationList> {
        @Override
        public String path() {
            return PATH;
        }

        @Override
        public LocationList handle(Caller caller, Request request) {
            return exportLocations();
        }

        @Override
        public Optional<Poll<Request, LocationList>> poll() {
            return Optional.of(new LocationsPoll());
        }

        @Override
        public boolean isNeededToServe() {
            return true;
        }
    }

    private final class LocationsPoll implements LegacyCall.Poll<Request, LocationList> {
        private LocationList previous = new LocationList(List.of());

        @Override
        public Request nextRequest() {
            return new Request();
        }

        @Override
        public boolean receive(LocationList answer) {
            if (answer.equals(previous)) return false;
            Map<Owner, Entry> entries = new HashMap<>();
            for (Line line : answer.homes())
                entries.put(Owner.parse(line.user()), new Entry(new NodeName(line.node()), line.version()));
            registry.merge(new HomeLocations(entries));
            previous = answer;
            return false;
        }

        @Override
        public Duration pause() {
            return POLL_INTERVAL;
        }
    }
}
