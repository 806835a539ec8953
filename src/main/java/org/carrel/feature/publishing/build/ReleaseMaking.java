package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.HostingReader;
import org.carrel.domain.app.Hosting;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.config.catalog.ShinyFiles;

/// From a bundle to its release: its packages, and then what is rendered with them.
/// @param tools that were chosen for it
record ReleaseMaking(ClientManifest manifest, Map<Tool, InstalledTool> tools, MachineSystem system, Workshop workshop) {
    /// in what is rendered: the name of its first page
    private static final String ENTRY = ".entry";

    Release run() throws PublishRefusal, IOException, InterruptedException {
        PublishedKind mode = manifest.mode();
        Digest files = workshop.site().bundle();
        String entry = filesOf(files).entry(mode, manifest.entry());
        requireShinyFiles(filesOf(files));
        Hosting hosting = mode.isPages() ? Hosting.DEFAULT : hosting(filesOf(files));
        List<InstalledPackage> packages = new ArrayList<>();
        for (InstalledTool tool : tools.values()) packages.addAll(packages(tool));
        List<Digest> archives =
                packages.stream().flatMap(it -> it.archive().stream()).toList();
        Optional<BuildStep> rendering = rendering(entry);
        if (rendering.isPresent()) {
            workshop.log().say("Rendering " + entry + ".");
            files = render(rendering
                    .get()
                    .with(Map.of("CARREL_ENTRY", entry))
                    .seeing(archives)
                    .in(files, "."));
            entry = firstPage(filesOf(files));
        }
        // pages need none of their packages, but other machines' caches get them by the list
        Map<Tool, Dotted> needed = new EnumMap<>(Tool.class);
        if (!mode.isPages()) needed.putAll(workshop.tools());
        needed.remove(Tool.QUARTO);
        String builtFor = mode.isPages() || archives.isEmpty() ? "" : system.name();
        return new Release(
                files,
                workshop.files().list(packages),
                hosting.addedTo(new ReleaseRuntime(mode, entry, needed, builtFor).words()));
    }

    private Hosting hosting(BundleFiles files) throws PublishRefusal {
        try {
            Hosting hosting = HostingReader.ofBundle(files.top());
            if (hosting.storage())
                workshop.log().say("The app has storage: its sessions share the directory CARREL_DATA_DIR.");
            return hosting;
        } catch (IllegalArgumentException invalid) {
            throw new PublishRefusal(400, String.valueOf(invalid.getMessage()));
        }
    }

    /// Before an hour goes into packages.
    private void requireShinyFiles(BundleFiles files) throws PublishRefusal {
        if (!manifest.mode().serving().equals(PublishedKind.Serving.SHINY)) return;
        ShinyFiles.Kind found = ShinyFiles.in(files.top()).kind();
        if (found != ShinyFiles.Kind.CODE && found != ShinyFiles.Kind.DOCUMENT)
            throw new PublishRefusal(
                    400,
                    "the bundle's top-level directory contains neither " + ShinyFiles.WANTED
                            + "; add the app's main file");
    }

    private List<InstalledPackage> packages(InstalledTool tool)
            throws PublishRefusal, IOException, InterruptedException {
        String builtFor =
                system.name() + ", " + tool.tool() + " " + tool.version().minor();
        List<String> also = manifest.mode().packages(tool.tool());
        Digest bundle = workshop.site().bundle();
        return switch (tool.tool()) {
            case R -> {
                RRepositories repositories = new RRepositories(workshop.rules().cran(), system.codename());
                RLock lock = RLock.read(manifest, filesOf(bundle), repositories);
                yield new RPackages(lock, new RJobs(new RLibrary(tool), workshop), builtFor, workshop.log())
                        .provide(also);
            }
            case PYTHON ->
                new PythonPackages(
                                PythonLibrary.of(tool),
                                workshop,
                                builtFor,
                                workshop.rules().pypi())
                        .provide(bundle, manifest.requirements(), also);
            case QUARTO -> List.of();
        };
    }

    private Optional<BuildStep> rendering(String entry) {
        return Optional.of(manifest.mode().rendering())
                .filter(rendering -> rendering != PublishedKind.Rendering.NONE)
                .map(rendering -> BuildStep.of("rendering " + entry, "sh", "render.sh", rendering.word()));
    }

    private Digest render(BuildStep step) throws PublishRefusal, IOException, InterruptedException {
        try {
            return workshop.run(step.withSecrets());
        } catch (JobFailure failed) {
            throw failed.refusal();
        }
    }

    private static String firstPage(BundleFiles rendered) throws PublishRefusal, IOException {
        return rendered.bytes(ENTRY)
                .map(bytes -> BundleFiles.text(bytes).strip())
                .filter(rendered::has)
                .orElseThrow(() ->
                        new PublishRefusal(400, "rendering did not produce an index page, which every site needs"));
    }

    private BundleFiles filesOf(Digest archive) throws IOException {
        return new BundleFiles(workshop.files().tree(archive));
    }
}
