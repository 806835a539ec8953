package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.Digest;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.BuildContext;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.Renderer;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.Launcher;
import org.carrel.server.host.MachineSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repeats the rendering step of a build on this machine.
record LocalRenderer(
        LocalToolchain toolchain,
        MachineTools machine,
        BackgroundWorkloads workloads,
        PublishingRules rules,
        InstantSource time)
        implements Renderer {
    /// The prefix of the runtime properties that only rendering needs. COMPAT(c597d6f5): Releases from earlier Carrel
    /// versions lack them.
    private static final String PREFIX = "render-";
    private static final String SYSTEM = PREFIX + "system";
    private static final Logger log = LoggerFactory.getLogger(LocalRenderer.class);

    /// Returns the runtime properties that record what the packages were installed for.
    static Map<String, String> properties(Map<Tool, DottedVersion> tools, String system) {
        Map<String, String> properties = new HashMap<>(Map.of(SYSTEM, system));
        tools.forEach((tool, version) -> {
            if (tool != Tool.QUARTO) properties.put(PREFIX + tool.word(), version.text());
        });
        return properties;
    }

    @Override
    public Optional<String> problem(AppVersion version) throws InterruptedException {
        Release release = version.release().orElseThrow();
        try {
            String builtFor = release.runtime().getOrDefault(SYSTEM, "");
            String system = MachineSystem.ofThisMachine().name();
            if (!builtFor.isEmpty() && !builtFor.equals(system))
                return Optional.of("the packages were built for " + builtFor + ", but this node runs " + system);
            for (Tool tool : Tool.values()) {
                Optional<VersionRequirement> used = usedByBuild(release, tool);
                if (used.isPresent()) machine.choose(tool, used.get());
            }
            return toolchain.buildProblem(version.requirements());
        } catch (PublishRefusal | IOException lacking) {
            return Optional.of(String.valueOf(lacking.getMessage()));
        }
    }

    private static Optional<VersionRequirement> usedByBuild(Release release, Tool tool) {
        return Optional.ofNullable(release.runtime().get(PREFIX + tool.word()))
                .map(text -> new VersionRequirement(text, new DottedVersion(text).minor()));
    }

    @Override
    public Handle start(
            SessionId id, AppVersion version, Map<String, String> environment, BuildContext context, Path outputFile)
            throws PublishRefusal, IOException, InterruptedException {
        Release release = version.release().orElseThrow();
        BundleFiles files = new BundleFiles(context.files().tree(version.bundle()));
        ClientManifest manifest = ClientManifest.of(files);
        Map<Tool, InstalledTool> tools = new EnumMap<>(Tool.class);
        for (Map.Entry<Tool, VersionRequirement> wish : manifest.tools().entrySet()) {
            Tool tool = wish.getKey();
            tools.put(
                    tool,
                    machine.choose(
                            tool,
                            usedByBuild(release, tool).orElse(wish.getValue()),
                            PythonPreference.of(tool, manifest, files)));
        }
        List<Digest> packages = context.files().packages(release).stream()
                .flatMap(it -> it.archive().stream())
                .toList();
        BuildStep step =
                BuildStep.render(manifest, version.bundle(), files.entry(manifest.mode(), manifest.entry()), packages);
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(step.environment());
        return toolchain
                .builder(context, manifest, tools)
                .stepRunner()
                .startResumable(id, step.withEnvironment(variables), outputFile);
    }

    @Override
    public void await(SessionId id, Handle handle, BuildContext context, StopCheck stopCheck)
            throws PublishRefusal, IOException, InterruptedException {
        BackgroundWorkloads.RunningWorkload workload = workloads.resume(id, handle);
        if (workload.status() instanceof Launcher.WorkloadStatus.Vanished)
            throw new PublishRefusal(503, "the run's process is gone; the server may have rebooted");
        try {
            new BuildStepMonitor("the run", "", context, rules, time).follow(workload, stopCheck);
        } catch (StepFailure failed) {
            throw failed.refusal();
        }
    }

    @Override
    public void remove(SessionId id, Optional<Handle> handle) throws IOException {
        workloads.remove(id, handle);
    }

    @Override
    public void removeAllExcept(Set<SessionId> kept) throws IOException {
        workloads.removeResumableExcept(kept);
    }

    /// COMPAT(0.10.0): New versions are checked too, because an older node may have executed the run.
    @Override
    public void removeHiddenCode(AppVersion version, Path output, ReleaseFiles files)
            throws PublishRefusal, IOException, InterruptedException {
        if (NotebookPage.removeInputOnce(
                output.resolve(startPage(output)), version.id(), () -> hiddenInput(version, files)))
            log.info("removed hidden code from a notebook's page bundle_id={}", version.id());
    }

    private static Optional<HiddenInput> hiddenInput(AppVersion version, ReleaseFiles files)
            throws PublishRefusal, InterruptedException {
        String recorded = version.release().orElseThrow().runtime().get(HiddenInput.PROPERTY);
        if (recorded != null) return Optional.of(HiddenInput.valueOf(recorded));
        try {
            return Optional.of(
                    ClientManifest.read(files.manifest(version.bundle())).hiddenInput());
        } catch (IOException lost) {
            // Early versions kept a bundle on one node only.
            log.warn("could not check a notebook for hidden code bundle_id={}", version.id());
            return Optional.empty();
        }
    }

    @Override
    public String startPage(Path output) throws PublishRefusal, IOException {
        return ReleaseBuilder.firstPage(new BundleFiles(output));
    }
}
