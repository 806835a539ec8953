package org.carrel.feature.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;

/// Provides `carrel setup`. The feature does nothing in a running server.
public final class SetupFeature implements Feature {
    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand(
                "setup",
                CommandGroup.SERVER,
                5,
                () -> new SetupCommand(features, () -> features.configuration(Optional.empty()), Path.of("/"))));
    }

    @Override
    public Startup open(NodeContext node) {
        return _ -> {};
    }
}
