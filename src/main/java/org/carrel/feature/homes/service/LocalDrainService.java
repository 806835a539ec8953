package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.api.DrainInfo;
import org.carrel.api.DrainItem;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GroupFolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs this node's evacuation. Only the order is saved: what is left always follows from the recorded locations
/// and from the disk, so a restart loses nothing.
public final class LocalDrainService implements DrainService, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalDrainService.class);
    private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

    /// A drain suspends RStudio and stops warm sessions, so a session is not an obstacle at first.
    private static final Duration SETTLE_TIME = Duration.ofSeconds(30);

    /// A node that has just started may not have rejoined the cluster, and then takes the other nodes for lost.
    private static final Duration REJOIN_TIME = Duration.ofMinutes(1);

    private final Parts parts;
    private final Optional<Storage> storage;
    private final Loop rounds = Loop.of("evacuation", IDLE_INTERVAL, this::runRound);

    /// Keeps the file and `isEvacuating` in step.
    private final ReentrantLock lock = new ReentrantLock();

    private volatile boolean isEvacuating;
    private volatile Instant orderedAt = Instant.EPOCH;
    private volatile Instant rejoinDeadline = Instant.MIN;

    /// @param file exists while the node is being evacuated
    /// @param folders supplies the writable group folders on this node
    public record Parts(
            NodeName me,
            Path file,
            BooleanSupplier isDrained,
            Supplier<List<GroupFolder>> folders,
            Views views,
            InstantSource time) {}

    public record Storage(EvacuationMoves moves, RemainingCopies copies, WaitingUsers users) {}

    /// @param storage empty if the homes are on a shared file system
    public LocalDrainService(Parts parts, Optional<Storage> storage) {
        this.parts = parts;
        this.storage = storage;
    }

    /// Continues an evacuation that a restart has interrupted.
    public void start() {
        rejoinDeadline = parts.time().instant().plus(REJOIN_TIME);
        if (Files.exists(parts.file())) set(true);
        rounds.start();
    }

    @Override
    public DrainInfo evacuate() throws IOException, InterruptedException {
        storage.ifPresent(it -> it.moves().forgetFailures());
        orderedAt = parts.time().instant();
        set(true);
        return status();
    }

    /// Call this method after the node has been undrained. Moves that are under way finish.
    public void end() {
        set(false);
    }

    private void set(boolean isWanted) {
        lock.lock();
        try {
            boolean isOn = isWanted && parts.isDrained().getAsBoolean();
            if (isOn != isEvacuating) log.info("changed this node's evacuation state evacuating={}", isOn);
            isEvacuating = isOn;
            storage.flatMap(it -> it.copies().local()).ifPresent(replicas -> replicas.setEvacuating(isOn));
            if (isOn) {
                Files.createDirectories(parts.file().resolveSibling(""));
                AtomicFile.replace(parts.file(), new byte[0]);
            } else Files.deleteIfExists(parts.file());
        } catch (IOException failed) {
            // An evacuation is also the remedy for a full disk.
            log.error("could not save this node's evacuation state cause={}", failed.toString());
        } finally {
            lock.unlock();
        }
        rounds.request();
    }

    private Trigger runRound() throws InterruptedException {
        if (!isEvacuating || storage.isEmpty()) return Trigger.REQUEST;
        boolean isBusy = storage.get().moves().runRound(ownersOf(parts.folders().get()));
        return Trigger.after(isBusy ? BUSY_INTERVAL : IDLE_INTERVAL);
    }

    private static Set<Owner> ownersOf(List<GroupFolder> folders) {
        return folders.stream().map(GroupFolder::owner).collect(Collectors.toSet());
    }

    @Override
    public DrainInfo status() throws IOException, InterruptedException {
        return isEvacuating ? progress() : outlookOf(parts.me());
    }

    /// Returns what a drain without an evacuation means for the users of a node.
    public DrainInfo outlookOf(NodeName node) {
        return storage.map(it -> it.users().of(node))
                .orElseGet(() -> DrainInfo.ofDrain(node.value(), List.of(), List.of()));
    }

    /// The parts are read in the order in which files pass through them, so that a home that is just becoming a
    /// replica is not missed.
    private DrainInfo progress() throws IOException, InterruptedException {
        List<DrainItem> left = new ArrayList<>(sessions());
        boolean isSettling = parts.time().instant().isBefore(orderedAt.plus(SETTLE_TIME));
        boolean isBusy = isSettling && !left.isEmpty();
        List<GroupFolder> folders = parts.folders().get();
        for (GroupFolder folder : folders) left.add(itemOf(folder));
        EvacuationProgress homes = EvacuationProgress.DONE;
        EvacuationProgress setAside = EvacuationProgress.DONE;
        EvacuationProgress replicas = EvacuationProgress.DONE;
        List<String> notes = new ArrayList<>();
        if (storage.isEmpty()) notes.add("The homes are on a shared file system, so there is nothing to move.");
        else {
            homes = storage.get().moves().progress(ownersOf(folders));
            // Reading the disk is expensive, and cannot change the verdict while homes are moving.
            if (!homes.isBusy()) setAside = storage.get().copies().setAside();
            replicas = storage.get().copies().replicas(storage.get().moves().departed());
            // A replica may have become a home while the other nodes were asked.
            if (homes.count() == 0) homes = storage.get().moves().progress(ownersOf(folders));
        }
        for (EvacuationProgress part : List.of(homes, replicas, setAside)) {
            left.addAll(part.left());
            notes.addAll(part.notes());
        }
        isBusy |= homes.isBusy() || replicas.isBusy() || setAside.isBusy() || isSettling && setAside.count() > 0;
        isBusy |= !left.isEmpty() && parts.time().instant().isBefore(rejoinDeadline);
        boolean isRemovable = left.isEmpty() && homes.count() == 0 && replicas.count() == 0;
        return new DrainInfo(
                parts.me().value(), true, isBusy, isRemovable, homes.count(), replicas.count(), List.of(), left, notes);
    }

    private DrainItem itemOf(GroupFolder folder) {
        String key = "`folders." + folder.name();
        String protect = storage.isEmpty() ? "" : " If the folder is not protected, first set " + key + ".protect`.";
        return DrainItem.of(
                "folders",
                List.of(folder.name()),
                "the settings decide the node of a writable group folder",
                "Set " + key + ".node` to another node." + protect);
    }

    private List<DrainItem> sessions() {
        List<String> sessions = new ArrayList<>();
        List<String> services = new ArrayList<>();
        for (Session session : parts.views().current().sessions().values()) {
            if (!session.node().equals(parts.me()) || !session.state().isLive()) continue;
            String app = session.key().app().value();
            if (session.owner().is(Owner.Role.SERVICE)) services.add(app);
            else
                sessions.add(session.id() + " (" + app + " of "
                        + session.owner().value() + (session.isAsleep() ? ", asleep)" : ")"));
        }
        List<DrainItem> items = new ArrayList<>();
        items.add(DrainItem.of(
                "sessions", sessions, "still running", "Wait until they end, or stop each with `carrel stop ID`."));
        items.add(DrainItem.of(
                "services",
                services,
                "a drain does not stop services",
                "Run `carrel meta " + parts.me() + " service.NAME=off`. The service's storage then moves, if it has"
                        + " any. Afterward, run `carrel launch COUNT NAME`."));
        items.removeIf(item -> item.count() == 0);
        return items;
    }

    @Override
    public void close() {
        rounds.close(Loop.SHORT_CLOSE_TIMEOUT);
    }
}
