package org.carrel.feature.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;

/// Provides `carrel setup`, and the REST route with which that command tests an app.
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
        return running -> running.web().addRoutes(new TestSessionResources(running.placements()).routes());
    }
}
