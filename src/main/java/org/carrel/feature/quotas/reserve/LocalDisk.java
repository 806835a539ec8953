package org.carrel.feature.quotas.reserve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.FreeSpace;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.quotas.disk.HomeMeter;
import org.carrel.feature.quotas.disk.HomeWriters;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.server.NodeContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and measures the places on one of this node's disks.
final class LocalDisk implements GuardedDisk {
    private static final Logger log = LoggerFactory.getLogger(LocalDisk.class);

    /// Says whether the disk stores the homes, the state directory or both.
    enum Content {
        HOMES,
        STATE,
        BOTH
    }

    private record Writer(SessionId id, Owner owner, int uid) {}

    private final NodeContext node;
    private final ProcessLauncher launcher;
    private final Views agent;
    private final HomeMeter meter;
    private final Content content;
    private final HomeWriters homeWriters;
    private final Optional<AttachedHomes> folders;

    /// @param agent provides only this node's sessions
    LocalDisk(NodeContext node, Views agent, HomeMeter meter, Content content) {
        this.node = node;
        this.launcher = node.apps.processLauncher;
        this.agent = agent;
        this.meter = meter;
        this.content = content;
        this.homeWriters = new HomeWriters(
                node.settings.node().name(), agent, node.apps.catalog(), node.extensions.require(HomeLocator.class));
        this.folders = node.extensions.find(AttachedHomes.class);
    }

    @Override
    public Path directory() {
        return content == Content.HOMES ? launcher.homesDirectory() : node.settings.stateDirectory();
    }

    @Override
    public FreeSpace space() {
        return FreeSpace.of(directory(), node.settings.http().limits().diskReserveBytes());
    }

    @Override
    public Map<Place, Set<SessionId>> writers() {
        Map<Place, Set<SessionId>> places = new HashMap<>();
        Map<SessionId, Writer> writers = localSessions();
        if (content != Content.STATE)
            homeWriters.find().forEach((user, ids) -> places.put(new Place.Home(user, launcher.home(user)), ids));
        if (content != Content.HOMES)
            for (Writer writer : writers.values())
                add(places, new Place.SessionTmp(writer.owner(), tmpOf(writer.id()), writer.id()), writer);
        if (launcher.hasSeparateUids()) addShared(places, withOwnUid(writers));
        return places;
    }

    private void addShared(Map<Place, Set<SessionId>> places, Map<SessionId, Writer> writers) {
        for (Writer writer : writers.values()) {
            add(places, new Place.Deleted(writer.owner(), writer.uid()), writer);
            for (SharedTmp tmp : SharedTmp.values())
                add(places, new Place.InSharedTmp(writer.owner(), tmp, writer.uid()), writer);
        }
        if (folders.isEmpty()) return;
        for (var folder : folders.get().writers().entrySet()) {
            Optional<Path> directory = folders.get().directoryOf(folder.getKey());
            for (SessionId id : folder.getValue()) {
                Writer writer = writers.get(id);
                if (writer != null && directory.isPresent())
                    add(
                            places,
                            new Place.InFolder(writer.owner(), directory.get(), folder.getKey(), writer.uid()),
                            writer);
            }
        }
    }

    private static void add(Map<Place, Set<SessionId>> places, Place place, Writer writer) {
        places.computeIfAbsent(place, _ -> new HashSet<>()).add(writer.id());
    }

    /// A session's uid is the owner of its temporary directory.
    private Map<SessionId, Writer> localSessions() {
        Map<SessionId, Writer> writers = new HashMap<>();
        for (Session session : agent.current().sessions().values()) {
            if (!session.state().isLive()) continue;
            try {
                int uid = (int) Files.getAttribute(tmpOf(session.id()), "unix:uid");
                writers.put(session.id(), new Writer(session.id(), session.owner(), uid));
            } catch (IOException _) {
                // The session has not started yet, or has no process of its own on this machine.
            }
        }
        return writers;
    }

    /// Omits the sessions whose uid serves several owners, because the uid does not say who wrote a file.
    private static Map<SessionId, Writer> withOwnUid(Map<SessionId, Writer> writers) {
        Map<Integer, Set<Owner>> owners = new HashMap<>();
        for (Writer writer : writers.values())
            owners.computeIfAbsent(writer.uid(), _ -> new HashSet<>()).add(writer.owner());
        Map<SessionId, Writer> result = new HashMap<>(writers);
        result.values().removeIf(it -> owners.getOrDefault(it.uid(), Set.of()).size() > 1);
        return result;
    }

    private Path tmpOf(SessionId id) {
        return launcher.directory(id).resolve("tmp");
    }

    @Override
    public Map<Place, Long> measure(List<Place> places) throws IOException, InterruptedException {
        Place first = places.getFirst();
        return switch (first) {
            case Place.Home home -> Map.of(first, meter.measure(home.owner()).bytes());
            case Place.SessionTmp own -> Map.of(first, launcher.measureTemporaryFiles(own.session()));
            case Place.Deleted _ ->
                divide(launcher.measureDeletedFilesByUid((long) Files.getAttribute(directory(), "unix:dev")), places);
            case Place.Shared shared when !isCounted(shared.directory()) -> Map.of();
            case Place.InSharedTmp shared -> divide(launcher.measureTmpByUid(shared.tmp()), places);
            case Place.InFolder shared -> divide(folders.orElseThrow().measureByUid(shared.folder()), places);
        };
    }

    /// A directory that contains the homes or the state directory would count their files twice.
    private boolean isCounted(Path shared) throws IOException {
        return !launcher.homesDirectory().startsWith(shared)
                && !node.settings.stateDirectory().startsWith(shared)
                && FreeSpace.isSameDisk(shared, directory());
    }

    private static Map<Place, Long> divide(Map<Integer, Long> bytesByUid, List<Place> places) {
        Map<Place, Long> sizes = new HashMap<>();
        for (Place place : places)
            if (place instanceof Place.Shared shared) sizes.put(place, bytesByUid.getOrDefault(shared.uid(), 0L));
        return sizes;
    }

    @Override
    public Map<Integer, Long> writtenBytesByUid() {
        try {
            return folders.isEmpty() || folders.get().writers().isEmpty() ? Map.of() : launcher.writtenBytesByUid();
        } catch (IOException e) {
            log.debug("could not read the write counters cause={}", e.toString());
            return Map.of();
        }
    }
}
