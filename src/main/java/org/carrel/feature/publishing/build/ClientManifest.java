package org.carrel.feature.publishing.build;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.feature.publishing.model.Requirements;
import org.carrel.feature.publishing.service.PublishRefusal;

/// A bundle's `manifest.json`, as Posit Connect clients write it. Most fields may be missing or null, and unknown
/// fields are ignored.
/// @param tools the required tools and their versions
/// @param entry the declared main file, which may be empty
/// @param requirements the name of the Python requirements file
/// @param packages the R packages, by name
record ClientManifest(
        PublishedKind mode,
        Map<Tool, VersionRequirement> tools,
        String entry,
        String requirements,
        JsonNode packages,
        boolean isPin,
        HiddenInput hiddenInput) {
    static final String NAME = "manifest.json";

    static ClientManifest of(BundleFiles files) throws PublishRefusal, IOException {
        return read(files.bytes(NAME).orElse(new byte[0]), files);
    }

    /// Also requires R if the main file is a notebook in that language.
    static ClientManifest read(byte[] bytes, BundleFiles files) throws PublishRefusal, IOException {
        ClientManifest declared = read(bytes);
        boolean hasRKernel = declared.mode == PublishedKind.NOTEBOOK
                && NotebookLanguage.isR(files.root().resolve(files.entry(declared.mode, declared.entry)));
        return hasRKernel ? parse(json(NAME, bytes), true) : declared;
    }

    static ClientManifest read(byte[] bytes) throws PublishRefusal {
        return parse(json(NAME, bytes), false);
    }

    private static ClientManifest parse(JsonNode all, boolean hasRKernel) throws PublishRefusal {
        PublishedKind mode = PublishedKind.of(text(all.at("/metadata/appmode")));
        Map<Tool, VersionRequirement> tools = new EnumMap<>(Tool.class);
        List<String> engines = new ArrayList<>();
        all.at("/quarto/engines").forEach(engine -> engines.add(text(engine)));
        if (!all.has("quarto")) {
            if (all.hasNonNull("platform")) engines.add("knitr");
            if (all.hasNonNull("python")) engines.add("jupyter");
        }
        if (mode == PublishedKind.QUARTO_SHINY && engines.equals(List.of("jupyter")))
            mode = PublishedKind.QUARTO_PYTHON_SHINY;
        boolean isQuarto = mode.needs(Tool.QUARTO);
        if (isQuarto) tools.put(Tool.QUARTO, VersionRequirement.ANY);
        if (mode.needs(Tool.R)
                || hasRKernel
                || isQuarto
                        && (engines.contains("knitr") || !all.path("packages").isEmpty()))
            tools.put(
                    Tool.R, VersionRequirement.of(text(all.path("platform")), text(all.at("/environment/r/requires"))));
        // R can call Python through reticulate. The `python` field alone does not show that Python is needed, because
        // rsconnect-python sets it even for documents without code.
        boolean callsPython = tools.containsKey(Tool.R) && all.path("python").isObject();
        if (mode.needs(Tool.PYTHON) || callsPython || isQuarto && engines.contains("jupyter"))
            tools.put(
                    Tool.PYTHON,
                    VersionRequirement.of(
                            text(all.at("/python/version")), text(all.at("/environment/python/requires"))));
        String list = text(all.at("/python/package_manager/package_file"));
        String requirements = list.isEmpty() ? "requirements.txt" : list;
        boolean isPin = mode == PublishedKind.PAGES
                && text(all.at("/metadata/content_category")).equals("pin");
        return new ClientManifest(
                mode,
                tools,
                entry(mode, all.path("metadata")),
                requirements,
                all.path("packages"),
                isPin,
                HiddenInput.read(all.path("jupyter")));
    }

    private static String entry(PublishedKind mode, JsonNode metadata) {
        return Stream.of(mode == PublishedKind.PAGES ? "primary_html" : "primary_rmd", "entrypoint")
                .map(field -> text(metadata.path(field)))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                // Positron's Publisher declares a site's YAML configuration as the entry point.
                .filter(name -> !name.matches(".*\\.ya?ml"))
                .findFirst()
                .orElse("");
    }

    static JsonNode json(String name, byte[] bytes) throws PublishRefusal {
        try {
            JsonNode all = Json.readTree(bytes);
            if (all.isObject()) return all;
        } catch (IOException _) {
            // The error is reported below.
        }
        throw PublishRefusal.badRequest(name + " is not a valid JSON object; regenerate the file and publish again");
    }

    /// Returns the trimmed string, or an empty string if the value is not a string.
    static String text(JsonNode value) {
        return value.isTextual() ? value.asText().strip() : "";
    }

    /// Returns the variables that tell the scripts what to render or serve.
    Map<String, String> scriptVariables(String entryFile) {
        return Map.of("CARREL_ENTRY", entryFile, "CARREL_HIDDEN_INPUT", hiddenInput.name());
    }

    Requirements summary() {
        return new Requirements(
                mode.word(),
                tools.getOrDefault(Tool.R, VersionRequirement.ANY).toString(),
                tools.getOrDefault(Tool.PYTHON, VersionRequirement.ANY).toString());
    }
}
