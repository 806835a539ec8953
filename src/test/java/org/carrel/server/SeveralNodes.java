package org.carrel.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;

/// Runs several nodes in one JVM. Each node has the same components, sockets, files and starter as with `carrel up
/// --config FILE`, but does not support hot restarts.
///
/// This class is for benchmarks of many nodes on a machine with few cores, where JIT compilation in separate JVMs would
/// use all the CPU time.
public final class SeveralNodes {
    private SeveralNodes() {}

    private record Node(
            Settings settings, Configuration configuration, Launchers launchers, Optional<ClusterKey> clusterKey) {}

    /// Runs until the process receives a signal. Sessions keep running afterward.
    /// @param files the settings file of each node
    public static void main(String[] files) throws Exception {
        KindRegistry plugIns = KindRegistry.ofThisMachine();
        List<Node> nodes = new ArrayList<>();
        for (String file : files) nodes.add(asRoot(Path.of(file), plugIns));
        // Dropping root privileges affects the whole process.
        nodes.getLast().launchers().dropRootPrivileges(nodes.getLast().settings());
        for (Node node : nodes)
            Server.open(node.settings(), node.configuration(), plugIns, node.launchers(), node.clusterKey(), List.of())
                    .gateway()
                    .accept();
        new CountDownLatch(1).await();
    }

    private static Node asRoot(Path file, KindRegistry plugIns) throws Exception {
        Configuration configuration = Configuration.forThisProcess(Optional.of(file), Map.of(), plugIns.traits());
        if (!(configuration.load() instanceof Configuration.Loaded.Usable(var settings, var _)))
            throw new StartException("not usable: " + file);
        Launchers launchers =
                Launchers.start(RootPreloader.start(), settings, Launchers.uids(settings.stateDirectory()));
        launchers.transferOwnership(settings);
        return new Node(settings, configuration, launchers, ClusterServices.loadKey(settings));
    }
}
