package org.carrel.server.command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.DefaultPaths;
import org.carrel.config.InstallationDefaults;
import org.carrel.domain.Defaults;
import org.carrel.server.FeatureSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel init`, which creates a cluster key.
@Command(
        name = "init",
        description = {
            "Create the key for a new cluster. The key is stored in a directory, which you copy to each node.",
            "Anyone who has the key can act as any node. An existing key is never overwritten."
        },
        footer = {"", "Example:", "  sudo carrel init --name lab"})
public final class InitCommand implements Callable<Integer> {
    @Option(
            names = "--key",
            paramLabel = "DIR",
            description = "Directory to create (default: `key`, next to the default carrel.yaml).")
    private @Nullable Path key;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            defaultValue = "carrel",
            description = "Name of the cluster (default: ${DEFAULT-VALUE}).")
    private String name = "carrel";

    private final FeatureSet features;

    public InitCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws IOException {
        Path directory = Optional.ofNullable(key)
                .orElseGet(() -> DefaultPaths.forCurrentUser().settings().resolve("key"))
                .toAbsolutePath();
        // A server that grows into a cluster passes its defaults on to the other nodes.
        Defaults defaults = features.configuration(Optional.empty()).loadToJoin() instanceof Loaded.Usable usable
                ? usable.settings().defaults()
                : InstallationDefaults.detect(DefaultPaths.forCurrentUser().state(), directory);
        ClusterKey.create(directory, new ClusterName(name), defaults, Instant.now());
        System.out.println("Created the key for cluster " + name + " in " + directory + " (fingerprint "
                + ClusterKey.open(directory).fingerprint() + ").");
        System.out.println("Next: copy the key to each node, preserving the key's"
                + " file permissions. Then start Carrel on each node:");
        System.out.println("  sudo rsync -a " + directory + "/ root@OTHER:" + directory + "/");
        System.out.println("Keep the key secret. Anyone who has it can act as any node and as any user.");
        return 0;
    }
}
