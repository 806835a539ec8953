package org.carrel.feature.publishing.build;

import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.kind.KindId;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.Requirements;
import org.carrel.feature.publishing.service.BuildContext;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Renderer;
import org.carrel.feature.publishing.service.Toolchain;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.LocalLauncher;
import org.carrel.server.host.MachineSystem;

/// Builds and runs published apps with the R and Python installations on this machine. The installations are not
/// examined until the first app is published or started.
public final class LocalToolchain implements Toolchain {
    /// The memory reserved for the static file server, which is enough for a few dozen connections.
    private static final long STATIC_SERVER_MEMORY = 32L << 20;

    private final LocalLauncher launcher;
    private final BackgroundWorkloads errands;
    private final MachineTools machine = MachineTools.ofThisMachine();
    private final ToolDirectory directory;
    private final PublishingRules rules;
    private final InstantSource time;

    private LocalToolchain(
            LocalLauncher launcher,
            BackgroundWorkloads errands,
            Path published,
            PublishingRules rules,
            InstantSource time) {
        this.launcher = launcher;
        this.errands = errands;
        this.directory = new ToolDirectory(published);
        this.rules = rules;
        this.time = time;
    }

    /// Opens the toolchain. Do this before starting the agent, which would not recognize build steps left by an
    /// earlier process.
    /// @param markerDirectory the directory in which running steps are recorded
    /// @param published a directory owned by Carrel, which other users can traverse but not list
    public static LocalToolchain open(
            LocalLauncher launcher, Path markerDirectory, Path published, PublishingRules rules, InstantSource time)
            throws IOException {
        return new LocalToolchain(
                launcher, BackgroundWorkloads.open(launcher, markerDirectory), published, rules, time);
    }

    public Renderer renderer() {
        return new LocalRenderer(this, machine, errands, rules, time);
    }

    @Override
    public List<String> toolVersions(String tool) throws InterruptedException {
        for (Tool known : Tool.values())
            if (known.word().equals(tool))
                return machine.all(known).stream()
                        .map(it -> it.version().text())
                        .toList();
        return List.of();
    }

    @Override
    public Requirements inspect(byte[] manifest) throws PublishRefusal {
        return ClientManifest.read(manifest).summary();
    }

    @Override
    public boolean isPin(byte[] manifest) throws PublishRefusal {
        return ClientManifest.read(manifest).isPin();
    }

    @Override
    public Optional<String> buildProblem(Requirements requirements) throws InterruptedException {
        try {
            PublishedKind mode = PublishedKind.of(requirements.mode());
            Map<Tool, String> requested = Map.of(Tool.R, requirements.r(), Tool.PYTHON, requirements.python());
            for (Tool tool : Tool.values()) {
                String wish = requested.getOrDefault(tool, "");
                if (mode.needs(tool) || !wish.isEmpty()) machine.choose(tool, VersionRequirement.parse(wish));
            }
            if (mode.needsPandoc()) machine.require("pandoc");
            return Optional.empty();
        } catch (PublishRefusal lacking) {
            return Optional.of(lacking.reason());
        }
    }

    @Override
    public Release build(BuildContext context) throws PublishRefusal, IOException, InterruptedException {
        BundleFiles files = new BundleFiles(context.files().tree(context.bundle()));
        ClientManifest manifest = ClientManifest.of(files);
        ManifestReview.of(manifest, files).forEach(context.log()::info);
        Map<Tool, InstalledTool> tools = new EnumMap<>(Tool.class);
        for (Map.Entry<Tool, VersionRequirement> wish : manifest.tools().entrySet())
            tools.put(
                    wish.getKey(),
                    machine.choose(
                            wish.getKey(), wish.getValue(), PythonPreference.of(wish.getKey(), manifest, files)));
        return builder(context, manifest, tools).run();
    }

    @Override
    public Optional<String> environmentProblem(Language language, Optional<String> version)
            throws InterruptedException {
        try {
            choose(language, version);
            return Optional.empty();
        } catch (PublishRefusal lacking) {
            return Optional.of(lacking.reason());
        }
    }

    @Override
    public Release buildEnvironment(BuildContext context, Language language, Optional<String> version)
            throws PublishRefusal, IOException, InterruptedException {
        ManifestReview.requireSupportedList(
                new BundleFiles(context.files().tree(context.bundle())), language.fileName());
        InstalledTool tool = choose(language, version);
        // Static pages are the kind that adds no packages of its own.
        ClientManifest manifest = new ClientManifest(
                PublishedKind.PAGES,
                Map.of(),
                "",
                Language.PYTHON.fileName(),
                MissingNode.getInstance(),
                false,
                HiddenInput.NONE);
        return builder(context, manifest, Map.of(tool.tool(), tool)).installEnvironment(tool);
    }

    private InstalledTool choose(Language language, Optional<String> version)
            throws PublishRefusal, InterruptedException {
        Tool tool = switch (language) {
            case R -> Tool.R;
            case PYTHON -> Tool.PYTHON;
        };
        return machine.choose(tool, VersionRequirement.of("", version.orElse("")));
    }

    ReleaseBuilder builder(BuildContext context, ClientManifest manifest, Map<Tool, InstalledTool> tools)
            throws IOException {
        Map<Tool, DottedVersion> versions = new EnumMap<>(Tool.class);
        for (InstalledTool chosen : tools.values()) {
            versions.put(chosen.tool(), chosen.version());
            context.log()
                    .info(using(
                            chosen,
                            manifest.tools()
                                    .getOrDefault(chosen.tool(), VersionRequirement.ANY)
                                    .madeWith()));
        }
        directory.install(versions, tools);
        BuildStepRunner stepRunner = new BuildStepRunner(errands, launcher, directory, versions, context, rules, time);
        return new ReleaseBuilder(manifest, tools, MachineSystem.ofThisMachine(), stepRunner);
    }

    private static String using(InstalledTool chosen, String madeWith) {
        boolean isSameMinor = madeWith.isEmpty() || chosen.version().hasSamePrefix(2, new DottedVersion(madeWith));
        return "Using " + chosen.tool() + " " + chosen.version()
                + (isSameMinor
                        ? "."
                        : ". The app was developed with " + madeWith
                                + "; that version is not available, so the server uses another one.");
    }

    /// Returns why this node cannot run the release, or empty if it can. In the latter case, also creates the
    /// scripts and links that `command` needs.
    @Override
    public Optional<String> runProblem(Release release, List<InstalledPackage> packages) throws InterruptedException {
        Optional<ReleaseRuntime> known = ReleaseRuntime.of(release);
        if (known.isEmpty())
            return Optional.of("this kind of app requires a newer version of Carrel; upgrade this node");
        ReleaseRuntime runtime = known.get();
        try {
            String system = MachineSystem.ofThisMachine().name();
            if (!runtime.system().isEmpty() && !runtime.system().equals(system))
                return Optional.of(
                        "the app's packages were built for " + runtime.system() + ", but this node runs " + system);
            if (runtime.mode().isStatic()) machine.require("perl");
            else if (runtime.mode().needsPandoc()) machine.require("pandoc");
            Map<Tool, InstalledTool> tools = new EnumMap<>(Tool.class);
            for (Map.Entry<Tool, DottedVersion> built : runtime.tools().entrySet()) {
                DottedVersion version = built.getValue();
                InstalledTool tool =
                        machine.choose(built.getKey(), new VersionRequirement(version.text(), version.minor()));
                requireSystemPackages(packages, tool);
                tools.put(tool.tool(), tool);
            }
            directory.install(runtime.tools(), tools);
            return Optional.empty();
        } catch (PublishRefusal lacking) {
            return Optional.of(lacking.reason());
        } catch (IOException broken) {
            return Optional.of("could not write the app's startup scripts: " + broken.getMessage());
        }
    }

    /// Checks that this node has the system-wide packages that the release needs. Any version is accepted, so that
    /// a system update does not break published apps.
    private static void requireSystemPackages(List<InstalledPackage> packages, InstalledTool tool)
            throws PublishRefusal {
        boolean isR = tool.tool() == Tool.R;
        List<String> lacking = tool.missing(packages.stream()
                .filter(it -> it.archive().isEmpty() && it.name().startsWith(PythonPackages.PREFIX) != isR)
                .map(it -> it.name().replace(PythonPackages.PREFIX, ""))
                .toList());
        if (lacking.isEmpty()) return;
        throw PublishRefusal.badRequest(tool.tool() + " on this node is missing " + String.join(", ", lacking)
                + ", which the app was built with; "
                + InstallAdvice.ofThisMachine().instruction(tool, lacking));
    }

    @Override
    public Command command(Release release, Path app, Path library) {
        // The fallback is never started, because `runProblem` rejects a release of an unknown kind.
        ReleaseRuntime runtime =
                ReleaseRuntime.of(release).orElseGet(() -> new ReleaseRuntime(PublishedKind.PAGES, "", Map.of(), ""));
        Map<String, String> environment = new HashMap<>(directory.environment(runtime.tools(), library));
        environment.put("CARREL_ENTRY", runtime.entry());
        PublishedKind.Serving serving = runtime.mode().serving();
        if (serving.equals(PublishedKind.Serving.SHINY))
            return new Command(new KindId("shiny"), List.of(), environment, OptionalLong.empty());
        return new Command(
                new KindId("web"),
                serving.command(directory.scripts()),
                environment,
                runtime.mode().isStatic() ? OptionalLong.of(STATIC_SERVER_MEMORY) : OptionalLong.empty());
    }
}
