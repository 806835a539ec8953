package org.carrel.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.main.Features;
import org.carrel.server.host.Privileges;
import org.carrel.server.lifecycle.StartException;

/// Runs several nodes in one JVM. Each node has the same components, sockets, files and starter as with `carrel up
/// --config FILE`, but does not support hot restarts.
///
/// This class is for benchmarks of many nodes on a machine with few cores, where JIT compilation in separate JVMs would
/// use all the CPU time.
public final class SeveralNodes {
    private SeveralNodes() {}

    private record Node(
            Settings settings,
            Configuration configuration,
            PrivilegedStartup launchers,
            Optional<ClusterKey> clusterKey) {}

    /// Runs until the process receives a signal. Sessions keep running afterward.
    /// @param files the settings file of each node
    public static void main(String[] files) throws Exception {
        KindRegistry plugIns = Features.ALL.kinds(Privileges.isRoot());
        List<Node> nodes = new ArrayList<>();
        for (String file : files) nodes.add(asRoot(Path.of(file)));
        // Dropping root privileges affects the whole process.
        nodes.getLast().launchers().dropRootPrivileges(nodes.getLast().settings(), Features.ALL);
        for (Node node : nodes)
            new Server(
                            Features.ALL,
                            node.settings(),
                            node.configuration(),
                            plugIns,
                            node.launchers(),
                            node.clusterKey(),
                            List.of())
                    .gateway()
                    .accept();
        new CountDownLatch(1).await();
    }

    private static Node asRoot(Path file) throws Exception {
        Configuration configuration = Features.ALL.configuration(Optional.of(file));
        if (!(configuration.load() instanceof Configuration.Loaded.Usable(var settings, var _)))
            throw new StartException("not usable: " + file);
        PrivilegedStartup launchers = PrivilegedStartup.start(
                RootPreloader.start(), settings, PrivilegedStartup.uids(settings.stateDirectory()));
        launchers.transferOwnership(settings, Features.ALL);
        return new Node(settings, configuration, launchers, ClusterServices.loadKey(settings));
    }
}
