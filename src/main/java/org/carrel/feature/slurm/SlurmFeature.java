package org.carrel.feature.slurm;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.carrel.config.EngineSchema;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.App;
import org.carrel.launch.engine.Engine;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.processes.SlurmProcess;
import org.carrel.server.EngineProvider;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;

/// Runs sessions as Slurm jobs, on a node that has `node.engine: slurm`.
public final class SlurmFeature implements Feature, EngineProvider {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(SlurmSettings.SECTION);
    }

    @Override
    public Optional<EngineProvider> engine() {
        return Optional.of(this);
    }

    @Override
    public EngineSchema schema() {
        return new SlurmOptions();
    }

    @Override
    public Startup open(NodeContext node) {
        return _ -> {};
    }

    @Override
    public Engine open(Settings settings, String installation, ProcessLauncher processes) {
        SlurmJobNames names =
                new SlurmJobNames(installation, settings.sessions().accounts());
        return new SlurmEngine(settings.of(SlurmSettings.SECTION), names, processes.slurm(), InstantSource.system());
    }

    @Override
    public Report check(Settings settings, List<App> apps) throws InterruptedException {
        return SlurmCheck.run(
                settings.of(SlurmSettings.SECTION),
                settings.sessions().accounts(),
                apps,
                query -> SlurmProcess.run(query).textOrThrow());
    }
}
