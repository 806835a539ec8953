package org.carrel.config.detection;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.base.file.TextFile;
import org.carrel.base.json.Json;

/// The `manifest.json` of a bundle, either written by a publishing client or generated from the app's files.
record Manifest(JsonNode json) {
    static final String FILE = "manifest.json";

    private static final String R_LOCK = "renv.lock";
    private static final String REQUIREMENTS = "requirements.txt";
    private static final String PYPROJECT = "pyproject.toml";
    /// The maximum size of a manifest or lock file that a server reads.
    private static final int MAX_FILE_BYTES = 8 << 20;

    static Manifest read(Path file) throws IOException, UnpublishableException {
        Manifest manifest = new Manifest(readJson(file));
        if (manifest.mode().isEmpty())
            throw new UnpublishableException(
                    file + " is not a publishing manifest, because it has no metadata.appmode field. Rename the"
                            + " file; the name manifest.json is reserved for publishing.");
        return manifest;
    }

    static Manifest of(AppFiles files, Entrypoint entrypoint) throws IOException, UnpublishableException {
        BundleKind mode = entrypoint.mode();
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("version", 1);
        ObjectNode metadata = json.putObject("metadata").put("appmode", mode.appMode());
        switch (mode) {
            case STATIC -> metadata.put("primary_html", entrypoint.file());
            case RMD, RMD_SHINY, QUARTO, QUARTO_SHINY -> metadata.put("primary_rmd", entrypoint.file());
            case SHINY, PLUMBER, NOTEBOOK, VOILA, R_SCRIPT, PYTHON_SCRIPT ->
                metadata.put("entrypoint", entrypoint.file());
            case PYTHON_SHINY, STREAMLIT, DASH, FASTAPI, FLASK, GRADIO, PANEL, BOKEH, MARIMO ->
                metadata.put("entrypoint", new PythonSource(files.readHead(entrypoint.file())).entrypoint(entrypoint));
        }
        if (mode == BundleKind.QUARTO || mode == BundleKind.QUARTO_SHINY)
            engines(files).forEach(json.putObject("quarto").putArray("engines")::add);
        if (mode.mayUseR() && files.has(R_LOCK)) {
            JsonNode version = readJson(files.file(R_LOCK)).at("/R/Version");
            if (version.isTextual()) json.set("platform", version);
        }
        if (mode.mayUsePython() && files.has(REQUIREMENTS))
            json.putObject("python")
                    .putObject("package_manager")
                    .put("name", "pip")
                    .put("package_file", REQUIREMENTS);
        return new Manifest(json);
    }

    /// Returns the Quarto engines that the files use. The server uses them to decide whether R or Python is needed.
    private static Set<String> engines(AppFiles files) throws IOException {
        Set<String> engines = new TreeSet<>();
        for (String path : files.sizes().keySet()) {
            if (path.endsWith(".ipynb")) engines.add("jupyter");
            // Quarto also renders scripts that start with a header in comments.
            if (path.matches("(?i).*\\.r") && files.readHead(path).startsWith("#' ---")) engines.add("knitr");
            if (path.endsWith(".py") && files.readHead(path).startsWith("# %% [")) engines.add("jupyter");
            if (!path.matches("(?i).*\\.[rq]md")) continue;
            String text = files.readHead(path);
            if (text.contains("```{r")) engines.add("knitr");
            else if (text.contains("```{python")) engines.add("jupyter");
        }
        return engines;
    }

    /// Returns a copy that hides the same notebook cells as the other manifest.
    Manifest hidingCodeLike(Manifest other) {
        return new Manifest(json.<ObjectNode>deepCopy().set("jupyter", other.json.get("jupyter")));
    }

    String mode() {
        return json.at("/metadata/appmode").asText("");
    }

    Optional<String> entrypoint() {
        return Stream.of("entrypoint", "primary_rmd", "primary_html")
                .map(json.path("metadata")::path)
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .findFirst();
    }

    /// Returns the files that the manifest lists, excluding the manifest itself.
    NavigableSet<String> listedFiles() {
        NavigableSet<String> paths = new TreeSet<>();
        json.path("files").fieldNames().forEachRemaining(path -> paths.add(path.replaceAll("^\\./", "")));
        paths.remove(FILE);
        return paths;
    }

    /// Returns human-readable descriptions of the packages that the app will get. The list is empty for static
    /// content.
    List<String> packages(AppFiles files) throws IOException, UnpublishableException {
        Optional<BundleKind> mode = BundleKind.fromName(mode());
        List<String> descriptions = new ArrayList<>();
        if (!json.path("packages").isEmpty())
            descriptions.add(json.path("packages").size() + " for R, from " + FILE);
        else if (files.has(R_LOCK) && mode.filter(BundleKind::mayUseR).isPresent())
            descriptions.add(readJson(files.file(R_LOCK)).path("Packages").size() + " for R, from " + R_LOCK);
        String requirements = json.at("/python/package_manager/package_file").asText("");
        if (files.has(requirements))
            descriptions.add(countRequirements(files.file(requirements)) + " for Python, from " + requirements);
        else if (files.has(PYPROJECT) && mode.filter(BundleKind::mayUsePython).isPresent())
            descriptions.add("the Python dependencies in " + PYPROJECT);
        if (descriptions.isEmpty() && mode.filter(it -> it != BundleKind.STATIC).isPresent())
            descriptions.add("only the packages installed on the server, because the app has no "
                    + (mode.get().needsPython() ? REQUIREMENTS + " or " + PYPROJECT : R_LOCK));
        return descriptions;
    }

    List<String> unreadPackageFiles(AppFiles files) {
        if (mode().equals(BundleKind.STATIC.appMode())) return List.of();
        String requirements = json.at("/python/package_manager/package_file").asText("");
        return UnreadPackageFiles.in(path -> Files.isRegularFile(files.file(path)) && !path.equals(requirements));
    }

    private static long countRequirements(Path requirements) throws IOException {
        return TextFile.decodeUtf8OrUtf16(TextFile.readBytes(requirements, MAX_FILE_BYTES))
                .lines()
                .filter(line -> line.matches("\\s*[^\\s#-].*"))
                .count();
    }

    private static JsonNode readJson(Path file) throws IOException, UnpublishableException {
        try {
            return Json.readTree(TextFile.readBytes(file, MAX_FILE_BYTES));
        } catch (JsonProcessingException malformed) {
            String where = malformed.getLocation() == null
                    ? ""
                    : ":" + malformed.getLocation().getLineNr();
            throw new UnpublishableException(file + where + " is not valid JSON. Regenerate or remove the file.");
        }
    }
}
