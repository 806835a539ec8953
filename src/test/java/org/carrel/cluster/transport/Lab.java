package org.carrel.cluster.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.carrel.session.access.Admission;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;

/// A cluster's key and its nodes, on this machine.
public class Lab implements AutoCloseable {
    public static final Set<Role> BOTH = Set.of(Role.AGENT, Role.GATEWAY);

    protected final Path directory;
    private final Path key;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    public Lab(Path directory) throws IOException {
        this.directory = directory;
        this.key = directory.resolve("key");
        ClusterKey.make(key, new ClusterName("lab"), InstantSource.system().instant());
    }

    public Trust node(String name, Set<Role> roles) throws IOException {
        return keep(Trust.open(key, directory.resolve(name), roles, InstantSource.system()));
    }

    public Door door(Trust node, DoorLimits limits, Admission admission, Views views, Calls calls) throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return keep(Door.open(any, limits, node, admission, views, calls));
    }

    public ScheduledExecutorService lookout() {
        return keep(Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().factory()));
    }

    public <T extends AutoCloseable> T keep(T part) {
        opened.push(part);
        return part;
    }

    @Override
    public void close() throws Exception {
        while (!opened.isEmpty()) opened.pop().close();
    }
}
