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
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.placement.StableHash;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeRegistry;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.peer.legacy.LegacyState;
import org.carrel.peer.rpc.NodeCall;

/// COMPAT(c597d6f5): Imports and exchanges home directory locations in the format of earlier Carrel versions. In those
/// versions, each node announces a digest of its list of locations. If another node's digest differs, the node fetches
/// that node's whole list.
public final class LegacyHomes implements LegacyState {
    public static final String PATH = "/v1/home/book";
    public static final NodeCall<Request, LocationList> CALL =
            NodeCall.legacy(PATH, NodeCall.ANY, NodeCall.ANY, Request.class, LocationList.class);

    /// The pause between two requests for the list of home directory locations. The other node answers immediately
    /// instead of waiting for a change.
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

    /// Reads the home directory locations that an earlier Carrel version wrote to the state directory. The result
    /// is empty if there is no such file.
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

    /// Returns a 16-digit hex digest of the home directory locations that this node knows. Nodes with the same
    /// locations announce the same digest.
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

    /// Exports all home directory locations, even those of removed accounts. If a user name is reused, the new
    /// location must get a higher version number than the old one. The receiver needs the old entry for that.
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
