package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;

/// Provides the scripts and programs that start build steps and sessions. Their paths can be computed without disk
/// access, and all users can read them.
///
/// | Path | Content |
/// |---|---|
/// | `scripts-<digest>/` | a copy of the bundled scripts; other Carrel versions' copies are kept for their sessions |
/// | `<tool>-<version>/` | links to the programs that provide this version on this machine |
final class ToolDirectory {
    private final Path published;

    /// Loads the scripts lazily, when the first app is published or started.
    private static final class Scripts {
        static final List<String> FOR_BUILDS =
                List.of("job.sh", "repository.R", "look.R", "install.R", "install.py", "read_pyproject.py");
        static final List<String> FOR_SESSIONS = List.of(
                "profile.R",
                "render.R",
                "render.sh",
                "render_notebook.py",
                "keep-output.pl",
                "ReportText.pm",
                "render-first.sh",
                "serve.R",
                "serve.py",
                "carrel_dash.py",
                "index.pl",
                "pages.pl");
        static final SortedMap<String, String> TEXTS =
                read(Stream.concat(FOR_BUILDS.stream(), FOR_SESSIONS.stream()).toList());
        static final String NAME =
                "scripts-" + ArchiveStore.digest(TEXTS.toString()).value().substring(0, 16);

        /// The profile belongs to the core, because Shiny apps from the settings use it too.
        private static String resourceOf(String name) {
            return (name.equals("profile.R") ? "/session/kind/shiny/" : "/feature/publishing/build/") + name;
        }

        private static SortedMap<String, String> read(List<String> names) {
            SortedMap<String, String> texts = new TreeMap<>();
            for (String name : names)
                try (InputStream file = ToolDirectory.class.getResourceAsStream(resourceOf(name))) {
                    if (file == null)
                        throw new IllegalStateException("a resource is missing from this Carrel installation: " + name);
                    texts.put(name, new String(file.readAllBytes(), StandardCharsets.UTF_8));
                } catch (IOException broken) {
                    throw new UncheckedIOException(broken);
                }
            return texts;
        }
    }

    ToolDirectory(Path published) {
        this.published = published;
    }

    /// The text of the scripts that render and serve apps, by file name.
    static Map<String, String> sessionScripts() {
        Map<String, String> scripts = new TreeMap<>(Scripts.TEXTS);
        scripts.keySet().retainAll(Scripts.FOR_SESSIONS);
        return scripts;
    }

    Path scripts() {
        return published.resolve("tools").resolve(Scripts.NAME);
    }

    private Path programs(Tool tool, DottedVersion version) {
        return published.resolve("tools").resolve(tool.word() + "-" + version);
    }

    /// Creates any missing scripts and links.
    /// @param tools the installations that provide the requested `versions`
    synchronized void install(Map<Tool, DottedVersion> versions, Map<Tool, InstalledTool> tools) throws IOException {
        PrivateDirectory.makeTraversable(published);
        PrivateDirectory.makeTraversable(published.resolve("tools"));
        PrivateDirectory.makeReadable(scripts());
        for (Map.Entry<String, String> script : Scripts.TEXTS.entrySet()) {
            Path file = scripts().resolve(script.getKey());
            if (Files.notExists(file))
                AtomicFile.replace(file, script.getValue().getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        }
        for (InstalledTool found : tools.values()) {
            Path directory = PrivateDirectory.makeReadable(
                    programs(found.tool(), versions.getOrDefault(found.tool(), found.version())));
            for (String name : found.tool().programs())
                link(directory.resolve(name), found.program().resolveSibling(name));
        }
    }

    private static void link(Path link, Path target) throws IOException {
        if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(target)) return;
        Path fresh = link.resolveSibling(link.getFileName() + AtomicFile.TEMP_SUFFIX);
        Files.deleteIfExists(fresh);
        Files.move(Files.createSymbolicLink(fresh, target), link, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Returns the environment variables that select the given tool versions. The variables also give the packages
    /// in `library` precedence over system packages.
    Map<String, String> environment(Map<Tool, DottedVersion> tools, Path library) {
        Map<String, String> environment = new HashMap<>();
        List<String> path = new ArrayList<>();
        tools.forEach((tool, version) -> path.add(programs(tool, version).toString()));
        path.addAll(MachineTools.PATH);
        environment.put("PATH", String.join(":", path));
        if (tools.containsKey(Tool.R)) {
            environment.put("R_LIBS", library.toString());
            environment.put("R_PROFILE_USER", scripts().resolve("profile.R").toString());
        }
        DottedVersion python = tools.get(Tool.PYTHON);
        if (python != null) {
            String program = programs(Tool.PYTHON, python).resolve("python3").toString();
            environment.put(
                    "PYTHONPATH", library.resolve(PythonPackages.DIRECTORY).toString());
            Path data = library.resolve(PythonPackages.DIRECTORY).resolve(PythonPackages.DATA_DIRECTORY);
            environment.put("JUPYTER_PATH", data.resolve("share/jupyter").toString());
            environment.put("JUPYTER_CONFIG_PATH", data.resolve("etc/jupyter").toString());
            environment.put("PYTHONUNBUFFERED", "1");
            environment.put("RETICULATE_PYTHON", program);
            environment.put("QUARTO_PYTHON", program);
        }
        return environment;
    }
}
