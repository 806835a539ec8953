package org.carrel.feature.files.service;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import org.carrel.base.BytePipe;
import org.carrel.cluster.Node;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.feature.homes.api.ReplicaLocator;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.support.FakeNode;
import org.carrel.support.FakeUsers;

/// One node's files, with the real worker and rsync in a temporary directory. It needs no root privileges.
public final class FilesFixture implements AutoCloseable {
    private static final NodeName NODE = new NodeName("n1");

    public final FakeUsers users = new FakeUsers();
    private final ViewPublisher views = new ViewPublisher();
    private final ProcessLauncher launcher;
    private final LocalNodeFiles local;
    private volatile WriteLimits limits = WriteLimits.NONE;
    private final ClusterFiles files = new ClusterFiles(() -> limits);

    /// A test can replace the real worker.
    volatile FileWorkers workers;
    volatile boolean isBusy;

    /// A test can let the home move.
    volatile HomeGuard guard = HomeGuard.SHARED;

    /// A test can limit what the node writes.
    volatile DiskWrites disk = DiskWrites.NONE;

    /// A test can claim that the homes are on another node, which never responds.
    volatile HomeLocations locations = HomeLocations.EMPTY;

    private volatile Optional<ReplicaLocator.Location> replica = Optional.empty();

    public FilesFixture(Path directory) throws IOException {
        this(directory, LocalNodeFiles.QUEUE_TIMEOUT);
    }

    FilesFixture(Path directory, Duration queueTimeout) throws IOException {
        launcher = ProcessLauncher.withoutLimits(Directories.below(directory, directory.resolve("r")));
        launcher.identifyUsersWith(users);
        workers = launcher.fileWorkers();
        local = new LocalNodeFiles(new LocalNodeFiles.Parts(
                (spec, from, to) -> workers.runWorker(spec, from, to),
                launcher.homes(),
                (user, isChange) -> guard.use(user, isChange),
                () -> locations,
                users,
                GroupFolders.NONE,
                WriteLimits.NONE,
                (user, isUrgent) -> disk.startWrite(user, isUrgent),
                () -> 0,
                queueTimeout));
        Node node = new FakeNode() {
            @Override
            public <T> T api(Class<T> type) {
                return type.cast(isBusy ? refusingHomes() : local);
            }
        };
        OtherNode listed = new OtherNode(
                new NodeId("0000000000000001"), NODE, "", OtherNode.State.UP, Optional.empty(), Optional.empty());
        views.publish(new View(1, Map.of(), Map.of(), List.of(), Map.of(NODE, listed)));
        files.start(new FileRouter(
                users,
                () -> locations,
                _ -> replica,
                views,
                name -> {
                    if (!name.equals(NODE)) throw new IOException(name + " is not responding");
                    return node;
                },
                Optional.empty(),
                NodeFiles.Purpose.TRANSFER,
                GroupFolders.NONE,
                Optional.empty()));
    }

    /// The replica is on the same node here, so that node must refuse only operations in homes.
    private Object refusingHomes() {
        return Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {NodeFiles.class},
                (_, method, arguments) -> arguments[0] instanceof NodeFiles.Start start
                                && start.access().usesHome()
                        ? NodeFiles.Started.refused("too many file operations")
                        : method.invoke(local, arguments));
    }

    void addAbsentNode(String name) {
        views.publish(new View(2, Map.of(), Map.of(), List.of(), views.current().others(), Set.of(new NodeName(name))));
    }

    public AccountFiles files() {
        return files;
    }

    public FileManager manager() {
        return new ClusterFileManager(files);
    }

    public AccountId account(String name) {
        return users.idOf(new UserId(name));
    }

    /// Returns the user's home, after creating it.
    public Path home(String name) throws Exception {
        launcher.awaitHome(new UserId(name));
        return launcher.home(new UserId(name));
    }

    public void limitWith(WriteLimits newLimits) {
        limits = newLimits;
    }

    /// Saves the current files as a version, and returns its time.
    public Instant snapshot(String name) throws Exception {
        UserId user = new UserId(name);
        StoredCopy home = launcher.copies().find(user, StoredCopy.Kind.HOME);
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        try (var threads = Executors.newSingleThreadExecutor();
                BytePipe data = new BytePipe();
                BytePipe requests = new BytePipe()) {
            var _ = threads.submit(() -> {
                try (data) {
                    launcher.replicas().serve(home, user, requests.input(), data.output());
                }
                return true;
            });
            launcher.replicas()
                    .receive(
                            user,
                            home.label().with(new HomeLabel.Transfer(NODE, now, now, "")),
                            1 << 30,
                            data.input(),
                            requests.output());
        }
        replica = Optional.of(new ReplicaLocator.Location(NODE, now));
        return now;
    }

    void retireReplica(String name, Instant now) throws Exception {
        launcher.replicas().prune(new UserId(name), true, now);
    }

    @Override
    public void close() throws IOException {
        local.close();
        launcher.close();
        views.close();
    }
}
