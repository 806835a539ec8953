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

/// The locations of homes as the earlier versions store and exchange them. Each of those nodes announces a digest of
/// its locations, and asks a node for the whole list whenever that node announces another digest.
public final class LegacyHomes implements LegacyState {
    public static final String PATH = "/v1/home/book";
    public static final NodeCall<Request, Book> CALL =
            NodeCall.legacy(PATH, NodeCall.ANY, NodeCall.ANY, Request.class, Book.class);

    /// The call returns at once and has the whole list, so it is not repeated at the usual rate.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final HomeRegistry registry;
    private final Accounts accounts;
    private long digestVersion = -1;
    private String digest = "";

    public record Request() {}

    public record Book(List<Line> homes) {
        public Book {
            require(
                    homes != null && homes.size() <= HomeLocations.MOST,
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

    /// The locations in a state directory of an earlier version; empty for any other.
    public static HomeLocations storedIn(Path stateDirectory) throws IOException {
        return HomeBookFile.read(stateDirectory).locations();
    }

    @Override
    public List<Path> files() {
        return List.of(HomeBookFile.PATH);
    }

    @Override
    public void importFiles(Path stateDirectory) throws IOException {
        HomeBookFile book = HomeBookFile.read(stateDirectory);
        accounts.noteUsed(book.locations().entries().keySet().stream()
                .filter(UserId.class::isInstance)
                .map(UserId.class::cast)
                .toList());
        registry.learn(book.locations());
        Path nameFile = stateDirectory.resolve(HomeBookFile.PATH).resolveSibling(HomeRegistry.NAME_FILE);
        if (book.node().isPresent() && Files.notExists(nameFile))
            AtomicFile.replace(nameFile, (book.node().get() + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// For this node's announcements. Nodes with the same locations compute the same 16 hex digits.
    public synchronized String digest() {
        long version = registry.version();
        if (version == digestVersion) return digest;
        long sum = 0;
        for (Line line : book().homes())
            sum += StableHash.of(List.of(line.user(), line.node(), Long.toString(line.version())));
        digestVersion = version;
        digest = "%016x".formatted(sum);
        return digest;
    }

    /// Includes the locations of accounts that are gone, because a newcomer's version must be higher than theirs.
    private Book book() {
        return new Book(registry.stored().entries().entrySet().stream()
                .map(home -> new Line(
                        home.getKey().value(),
                        home.getValue().node().value(),
                        home.getValue().version()))
                .toList());
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(new BookCall());
    }

    private final class BookCall implements LegacyCall<Request, Book> {
        @Override
        public String path() {
            return PATH;
        }

        @Override
        public Book answer(Caller caller, Request question) {
            return book();
        }

        @Override
        public Optional<Poll<Request, Book>> poll() {
            return Optional.of(new BookPoll());
        }

        @Override
        public boolean isNeededToServe() {
            return true;
        }
    }

    private final class BookPoll implements LegacyCall.Poll<Request, Book> {
        private Book previous = new Book(List.of());

        @Override
        public Request nextQuestion() {
            return new Request();
        }

        @Override
        public boolean receive(Book answer) {
            if (answer.equals(previous)) return false;
            Map<Owner, Entry> entries = new HashMap<>();
            for (Line line : answer.homes())
                entries.put(Owner.parse(line.user()), new Entry(new NodeName(line.node()), line.version()));
            registry.learn(new HomeLocations(entries));
            previous = answer;
            return false;
        }

        @Override
        public Duration pause() {
            return POLL_INTERVAL;
        }
    }
}
