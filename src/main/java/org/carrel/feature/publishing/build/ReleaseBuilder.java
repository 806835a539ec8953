package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.config.HostingReader;
import org.carrel.config.catalog.ShinyFiles;
import org.carrel.domain.Digest;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.metadata.ReportMetadata;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.server.host.MachineSystem;

/// Builds a release from a bundle, by installing its packages and then rendering any documents.
/// @param tools the tool versions selected for the build
record ReleaseBuilder(
        ClientManifest manifest, Map<Tool, InstalledTool> tools, MachineSystem system, BuildStepRunner stepRunner) {
    /// The file in the rendered output that contains the name of the start page.
    private static final String ENTRY = ".entry";

    Release run() throws PublishRefusal, IOException, InterruptedException {
        PublishedKind mode = manifest.mode();
        Digest files = stepRunner.context().bundle();
        String entry = stepRunner.filesOf(files).entry(mode, manifest.entry());
        requireShinyFiles(stepRunner.filesOf(files));
        Hosting hosting = mode.isStatic() ? Hosting.DEFAULT : hosting(stepRunner.filesOf(files));
        List<InstalledPackage> packages = new ArrayList<>();
        for (InstalledTool tool : tools.values()) packages.addAll(packages(tool));
        List<Digest> archives =
                packages.stream().flatMap(it -> it.archive().stream()).toList();
        PublishedKind.Rendering rendering = mode.rendering();
        if (rendering != PublishedKind.Rendering.NONE) {
            stepRunner.log().info(rendering.verb() + " " + entry + ".");
            files = stepRunner.runRequired(BuildStep.render(manifest, files, entry, archives));
            entry = firstPage(stepRunner.filesOf(files));
            ReportMetadata.read(stepRunner.filesOf(files).root(), entry).notes().forEach(stepRunner.log()::info);
        }
        // Static pages need no packages at run time. The packages are still listed, so that other nodes add them to
        // their caches.
        Map<Tool, DottedVersion> needed = new EnumMap<>(Tool.class);
        if (!mode.isStatic()) needed.putAll(stepRunner.tools());
        needed.remove(Tool.QUARTO);
        String compiledFor = archives.isEmpty() ? "" : system.name();
        Map<String, String> runtime = new HashMap<>(
                new ReleaseRuntime(mode, entry, needed, mode.isStatic() ? "" : compiledFor).toProperties());
        if (manifest.summary().canRunAgain()) runtime.putAll(LocalRenderer.properties(stepRunner.tools(), compiledFor));
        if (mode == PublishedKind.NOTEBOOK)
            runtime.put(HiddenInput.PROPERTY, manifest.hiddenInput().name());
        if (manifest.isPin()) runtime.put(Release.PIN, "true");
        if (manifest.summary().runsCode()) runtime.put(Release.CALLS_CARREL, "true");
        return new Release(files, stepRunner.files().storePackageList(packages), hosting.addedTo(runtime));
    }

    /// Builds a release that has packages but no app.
    Release installEnvironment(InstalledTool tool) throws PublishRefusal, IOException, InterruptedException {
        Map<String, String> runtime = new HashMap<>(
                new ReleaseRuntime(manifest.mode(), "", stepRunner.tools(), system.name()).toProperties());
        runtime.put(
                Release.LIBRARY_LINK, tool.tool().word() + "-" + tool.version().minor());
        return new Release(stepRunner.context().bundle(), stepRunner.files().storePackageList(packages(tool)), runtime);
    }

    private Hosting hosting(BundleFiles files) throws PublishRefusal {
        try {
            Hosting hosting = HostingReader.ofBundle(files.root());
            if (hosting.storage())
                stepRunner.log().info("The app has storage: its sessions share the directory CARREL_DATA_DIR.");
            return hosting;
        } catch (IllegalArgumentException invalid) {
            throw PublishRefusal.badRequest(Message.from(invalid));
        }
    }

    /// Checks for the app's main file before spending time on installing packages.
    private void requireShinyFiles(BundleFiles files) throws PublishRefusal {
        if (!manifest.mode().serving().equals(PublishedKind.Serving.SHINY)) return;
        ShinyFiles.Kind found = ShinyFiles.in(files.root()).kind();
        if (found != ShinyFiles.Kind.CODE && found != ShinyFiles.Kind.DOCUMENT)
            throw PublishRefusal.badRequest("the bundle's top-level directory contains neither "
                    + ShinyFiles.EXPECTED_FILES + "; add the app's main file");
    }

    private List<InstalledPackage> packages(InstalledTool tool)
            throws PublishRefusal, IOException, InterruptedException {
        String builtFor =
                system.name() + ", " + tool.tool() + " " + tool.version().minor();
        List<String> extraPackages = manifest.mode().packages(tool.tool());
        Digest bundle = stepRunner.context().bundle();
        PublishingRules rules = stepRunner.rules();
        return switch (tool.tool()) {
            case R -> {
                RRepositories repositories = new RRepositories(rules.builds().cran(), system.codename());
                RLock lock = RLock.read(manifest, stepRunner.filesOf(bundle), repositories);
                yield new RPackageResolver(lock, new RSteps(tool, stepRunner), builtFor, stepRunner.log())
                        .provide(extraPackages);
            }
            case PYTHON ->
                new PythonPackages(
                                PythonLibrary.of(tool),
                                stepRunner,
                                builtFor,
                                rules.builds().pypi())
                        .provide(bundle, manifest.requirements(), extraPackages);
            case QUARTO -> List.of();
        };
    }

    static String firstPage(BundleFiles rendered) throws PublishRefusal, IOException {
        return rendered.bytes(ENTRY)
                .map(bytes -> BundleFiles.text(bytes).strip())
                .filter(rendered::has)
                .orElseThrow(() ->
                        PublishRefusal.badRequest("rendering did not produce an index page, which every site needs"));
    }
}
