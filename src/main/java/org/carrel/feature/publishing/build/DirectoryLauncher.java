package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.ForeignFields;
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.config.catalog.ShinyFiles;
import org.carrel.config.detection.DirectoryManifest;
import org.carrel.config.detection.UnpublishableException;
import org.carrel.domain.app.App;
import org.carrel.domain.app.FrameworkHints;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Runs an app directly from a directory. It uses the same framework detection and start scripts as published apps, but
/// has no build step. The app uses the packages that are installed on the node. A document is rendered when its session
/// starts.
public final class DirectoryLauncher implements FrameworkLauncher {
    private static final List<String> VIRTUAL_ENVIRONMENTS = List.of(".venv", "venv");

    private final MachineTools machine;
    private final PackageCheck packages;

    public DirectoryLauncher() {
        this(MachineTools.ofThisMachine());
    }

    DirectoryLauncher(MachineTools machine) {
        this.machine = machine;
        this.packages = new PackageCheck(machine);
    }

    @Override
    public Result prepare(App app, Path directory, Path sessionDirectory) {
        if (!Files.isDirectory(directory)) return new Unavailable("directory not found: " + directory);
        try {
            if (!Files.isReadable(directory)) throw new AccessDeniedException(directory.toString());
            return prepare(app, manifest(app, directory), new BundleFiles(directory), sessionDirectory);
        } catch (UnpublishableException unclear) {
            return new Unavailable(String.valueOf(unclear.getMessage()));
        } catch (PublishRefusal refusal) {
            return new Unavailable(refusal.reason());
        } catch (AccessDeniedException denied) {
            return new Unavailable(denied.getFile() + " is not readable by Carrel; run: chmod -R o+rX "
                    + InstallAdvice.quoted(directory));
        } catch (IOException failed) {
            return new Unavailable("could not read the app's files: " + failed.getMessage());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return new Unavailable("Carrel is shutting down");
        }
    }

    @Override
    public List<MissingPackages> missingPackages(App app, Path directory) {
        if (PackageCheck.mayHaveOwnLibrary(app, directory)) return List.of();
        BundleFiles files = new BundleFiles(directory);
        try {
            ShinyFiles shiny = ShinyFiles.in(directory);
            FrameworkHints hints = FrameworkHints.of(app);
            if (shiny.kind() == ShinyFiles.Kind.CODE
                    && hints.framework().isEmpty()
                    && hints.entrypoint().isEmpty()) return packages.ofShiny(files, shiny.files());
            ClientManifest manifest = manifest(app, directory);
            String entry = files.entry(manifest.mode(), manifest.entry());
            List<MissingPackages> missing = new ArrayList<>();
            for (Tool tool : manifest.tools().keySet())
                missing.addAll(packages.ofEntry(choose(tool, manifest, files), files, entry));
            return missing;
        } catch (IOException | UncheckedIOException | UnpublishableException | PublishRefusal reportedByPrepare) {
            return List.of();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    @Override
    public List<String> ignoredRestrictions(App app, Path directory) {
        BundleFiles files = new BundleFiles(directory);
        if (!files.has(ClientManifest.NAME)) return List.of();
        try {
            return ManifestReview.notes(manifest(app, directory), files).stream()
                    .filter(ForeignFields.Note::isWarning)
                    .map(note -> note.text(ClientManifest.NAME))
                    .toList();
        } catch (IOException | UncheckedIOException | UnpublishableException | PublishRefusal reportedByPrepare) {
            return List.of();
        }
    }

    private static ClientManifest manifest(App app, Path directory)
            throws IOException, UnpublishableException, PublishRefusal {
        FrameworkHints hints = FrameworkHints.of(app);
        return ClientManifest.read(
                DirectoryManifest.of(directory, hints.framework(), hints.entrypoint()), new BundleFiles(directory));
    }

    private Result prepare(App app, ClientManifest manifest, BundleFiles files, Path scripts)
            throws IOException, PublishRefusal, InterruptedException {
        PublishedKind kind = manifest.mode();
        if (kind.serving().equals(PublishedKind.Serving.SHINY))
            return new Unavailable("this is a Shiny app for R; set `kind: shiny`, without `framework` or `entrypoint`");
        if (kind.hasFixedPrefix() && app.launching().seats() > 1)
            return new Unavailable("users cannot share a session of this framework; remove the setting `seats`");
        Map<String, String> environment = new HashMap<>(Map.of("PYTHONUNBUFFERED", "1"));
        environment.put("R_PROFILE_USER", scripts.resolve("profile.R").toString());
        if (!app.environment().containsKey("PATH")) environment.put("PATH", searchPath(manifest, files));
        environment.putAll(app.environment());
        environment.putAll(manifest.scriptVariables(files.entry(kind, manifest.entry())));
        List<String> command = new ArrayList<>();
        if (kind.rendering() != PublishedKind.Rendering.NONE)
            command.addAll(List.of(
                    "sh",
                    scripts.resolve("render-first.sh").toString(),
                    kind.rendering().word()));
        command.addAll(kind.serving().command(scripts));
        return new Ready(command, environment, ToolDirectory.sessionScripts());
    }

    private String searchPath(ClientManifest manifest, BundleFiles files)
            throws IOException, PublishRefusal, InterruptedException {
        if (manifest.mode().isStatic()) machine.require("perl");
        if (manifest.mode().needsPandoc()) machine.require("pandoc");
        List<String> path = new ArrayList<>();
        for (Tool tool : manifest.tools().keySet())
            path.add(String.valueOf(program(tool, manifest, files).getParent()));
        // Put the system directories last, so that selecting R in /usr/bin does not hide a selected Python elsewhere.
        path.sort(Comparator.comparing(MachineTools.PATH::contains));
        path.addAll(MachineTools.PATH);
        return path.stream().distinct().collect(Collectors.joining(":"));
    }

    private InstalledTool choose(Tool tool, ClientManifest manifest, BundleFiles files)
            throws IOException, PublishRefusal, InterruptedException {
        List<String> required = manifest.mode().packages(tool);
        return machine.choose(
                tool,
                VersionRequirement.ANY,
                Comparator.comparing((InstalledTool it) -> it.missing(required).size())
                        .thenComparing(PythonPreference.of(tool, manifest, files)));
    }

    private Path program(Tool tool, ClientManifest manifest, BundleFiles files)
            throws IOException, PublishRefusal, InterruptedException {
        // A virtual environment belongs to the app's author, so only sessions may run its Python.
        if (tool == Tool.PYTHON)
            for (String name : VIRTUAL_ENVIRONMENTS) {
                Path python = files.root().resolve(name).resolve("bin/python3");
                if (Files.isExecutable(python)) return python;
            }
        InstalledTool chosen = choose(tool, manifest, files);
        List<String> missing = chosen.missing(manifest.mode().packages(tool));
        if (missing.isEmpty()) return chosen.program();
        throw PublishRefusal.badRequest(tool + " on this node is missing " + String.join(", ", missing) + "; run: "
                + InstallAdvice.ofThisMachine().command(chosen, missing, files));
    }
}
