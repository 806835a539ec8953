package org.carrel.server;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.cli.Subcommand;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.host.ServiceAccount;

/// An optional part of Carrel, such as courses or pools. Each feature is one folder in `org.carrel.feature` and one
/// line in `main.Features`. The core never imports a feature.
///
/// A feature object has no state, because one process can open several servers.
public interface Feature {
    /// Declares the feature's sections of the settings file.
    default List<SettingsSection<?>> settings() {
        return List.of();
    }

    /// Declares the feature's commands. Carrel calls this method whenever any command runs, so the method must do
    /// no other work.
    /// @param features all features, which a command needs in order to read the settings file
    default List<Subcommand> commands(FeatureSet features) {
        return List.of();
    }

    /// Provides the launcher for web apps that have a directory but no command. Both the server and `carrel check`
    /// use this launcher.
    default Optional<FrameworkLauncher> frameworkLauncher() {
        return Optional.empty();
    }

    /// Provides an engine that runs sessions on other machines.
    default Optional<EngineProvider> engine() {
        return Optional.empty();
    }

    /// Creates directories, makes secrets readable and opens optional libraries before root privileges are dropped.
    /// This does not run if Carrel was started without root.
    default void prepareAsRoot(Settings settings, ServiceAccount account) throws IOException {}

    /// Declares the feature's calls between nodes.
    default void addCalls(NodeProtocol protocol) {}

    /// Opens the feature's storage, and provides whatever the agent needs from the feature. This runs before the agent
    /// adopts sessions and before replication starts.
    /// @return the remaining steps of the feature's startup
    Startup open(NodeContext node) throws IOException;

    @FunctionalInterface
    interface Startup {
        /// Runs after the agent has opened, and before other nodes can call this node.
        default void attach(SessionServices sessions) throws IOException {}

        /// Starts background work and adds routes. This runs after the peer port has opened, and before users
        /// are served.
        void start(RunningNode running) throws IOException;
    }
}
