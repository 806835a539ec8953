package org.carrel.feature.publishing.build;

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
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.Requirements;
import org.carrel.launch.Errands;
import org.carrel.launch.Launcher;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.BuildSite;
import org.carrel.feature.publishing.service.Toolchain;

/// R and Python as this machine has them. Nothing is looked at before the first app is published or started.
public final class LocalToolchain implements Toolchain {
    /// with some dozens of connections
    private static final long MEMORY_OF_PAGES = 32L << 20;

    private final Launcher launcher;
    private final Errands errands;
    private final MachineTools machine;
    private final ToolDirectory directory;
    private final PublishingRules rules;
    private final InstantSource time;

    LocalToolchain(
            Launcher launcher,
            Errands errands,
            MachineTools machine,
            Path published,
            PublishingRules rules,
            InstantSource time) {
        this.launcher = launcher;
        this.errands = errands;
        this.machine = machine;
        this.directory = new ToolDirectory(published);
        this.rules = rules;
        this.time = time;
    }

    /// To be opened before the agent, which would wonder at jobs that an earlier program has left.
    /// @param notes     where is noted what is under way
    /// @param run       below which sockets lie
    /// @param published Carrel's own, where others get to what they know the name of
    public static LocalToolchain open(
            Launcher launcher, Path notes, Path run, Path published, PublishingRules rules, InstantSource time)
            throws IOException {
        return new LocalToolchain(
                launcher, Errands.open(launcher, notes, run), MachineTools.ofThisMachine(), published, rules, time);
    }

    @Override
    public Requirements inspect(byte[] manifest) throws PublishRefusal {
        return ClientManifest.read(manifest).summary();
    }

    @Override
    public Optional<String> objection(Requirements requirements) throws InterruptedException {
        try {
            PublishedKind mode = PublishedKind.of(requirements.mode());
            Map<Tool, String> said = Map.of(Tool.R, requirements.r(), Tool.PYTHON, requirements.python());
            for (Tool tool : Tool.values()) {
                String wish = said.getOrDefault(tool, "");
                if (mode.needs(tool) || !wish.isEmpty()) machine.choose(tool, VersionWish.parse(wish));
            }
            if (mode.needsPandoc()) machine.require("pandoc");
            return Optional.empty();
        } catch (PublishRefusal lacking) {
            return Optional.of(lacking.sentence());
        }
    }

    @Override
    public Release build(BuildSite site) throws PublishRefusal, IOException, InterruptedException {
        BundleFiles files = new BundleFiles(site.files().tree(site.bundle()));
        ClientManifest manifest =
                ClientManifest.read(files.bytes(ClientManifest.NAME).orElse(new byte[0]));
        Map<Tool, InstalledTool> tools = new EnumMap<>(Tool.class);
        Map<Tool, Dotted> versions = new EnumMap<>(Tool.class);
        for (Map.Entry<Tool, VersionWish> wish : manifest.tools().entrySet()) {
            InstalledTool chosen =
                    machine.choose(wish.getKey(), wish.getValue(), PythonPreference.of(wish.getKey(), manifest, files));
            tools.put(chosen.tool(), chosen);
            versions.put(chosen.tool(), chosen.version());
            site.log().say(using(chosen, wish.getValue().madeWith()));
        }
        directory.furnish(versions, tools);
        Workshop workshop = new Workshop(errands, launcher, directory, versions, site, rules, time);
        return new ReleaseMaking(manifest, tools, MachineSystem.ofThisMachine(), workshop).run();
    }

    private static String using(InstalledTool chosen, String madeWith) {
        boolean isNear = madeWith.isEmpty() || chosen.version().shares(2, new Dotted(madeWith));
        return "Using " + chosen.tool() + " " + chosen.version()
                + (isNear
                        ? "."
                        : ". The app was developed with " + madeWith
                                + "; that version is not available, so the server uses another one.");
    }

    /// Where there is none, what `command` names is there afterwards.
    @Override
    public Optional<String> obstacle(Release release, List<InstalledPackage> packages) throws InterruptedException {
        Optional<ReleaseRuntime> known = ReleaseRuntime.of(release);
        if (known.isEmpty())
            return Optional.of("this kind of app requires a newer version of Carrel; upgrade this node");
        ReleaseRuntime runtime = known.get();
        try {
            String system = MachineSystem.ofThisMachine().name();
            if (!runtime.system().isEmpty() && !runtime.system().equals(system))
                return Optional.of(
                        "the app's packages were built for " + runtime.system() + ", but this node runs " + system);
            if (runtime.mode().isPages()) machine.require("perl");
            else if (runtime.mode().needsPandoc()) machine.require("pandoc");
            Map<Tool, InstalledTool> tools = new EnumMap<>(Tool.class);
            for (Map.Entry<Tool, Dotted> built : runtime.tools().entrySet()) {
                Dotted version = built.getValue();
                InstalledTool tool = machine.choose(built.getKey(), new VersionWish(version.text(), version.minor()));
                requireOwn(packages, tool);
                tools.put(tool.tool(), tool);
            }
            directory.furnish(runtime.tools(), tools);
            return Optional.empty();
        } catch (PublishRefusal lacking) {
            return Optional.of(lacking.sentence());
        } catch (IOException broken) {
            return Optional.of("could not write the app's startup scripts: " + broken.getMessage());
        }
    }

    /// In any version: an update of the machine must not end its apps.
    private static void requireOwn(List<InstalledPackage> packages, InstalledTool tool) throws PublishRefusal {
        boolean isR = tool.tool() == Tool.R;
        List<String> lacking = tool.missing(packages.stream()
                .filter(it -> it.archive().isEmpty() && it.name().startsWith(PythonPackages.PREFIX) != isR)
                .map(it -> it.name().replace(PythonPackages.PREFIX, ""))
                .toList());
        if (lacking.isEmpty()) return;
        throw new PublishRefusal(
                400,
                tool.tool() + " on this node is missing " + String.join(", ", lacking)
                        + ", which the app was built with; "
                        + InstallAdvice.ofThisMachine().instruction(tool, lacking));
    }

    @Override
    public Command command(Release release, Path app, Path library) {
        // `obstacle` keeps what isn't known from starting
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
                runtime.mode().isPages() ? OptionalLong.of(MEMORY_OF_PAGES) : OptionalLong.empty());
    }
}
