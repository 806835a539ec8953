package org.carrel.feature.publishing.build;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.ForeignFields;
import org.carrel.config.detection.UnreadPackageFiles;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Tells the publisher which parts of a bundle have no effect (ADR 113). Source of the fields: the manifests of
/// rsconnect, rsconnect-python and Posit Publisher.
final class ManifestReview {
    private static final String[] HIDING = {"jupyter.hide_all_input", "jupyter.hide_tagged_input"};
    private static final String MANAGEMENT = "environment.environment_management";
    private static final String INSTALLER = "python.package_manager.name";

    private static final ForeignFields FIELDS = ForeignFields.honoring(
                    "version",
                    "files",
                    "platform",
                    "packages",
                    "metadata.appmode",
                    "metadata.entrypoint",
                    "metadata.primary_rmd",
                    "metadata.primary_html",
                    "metadata.content_category",
                    "metadata.has_parameters",
                    "quarto.engines",
                    "python.version",
                    "python.requires",
                    "python.package_manager.package_file",
                    "environment.r.requires",
                    "environment.python.requires",
                    "jupyter.hide_all_input",
                    "jupyter.hide_tagged_input",
                    MANAGEMENT,
                    INSTALLER)
            .warningAbout("These passwords do not protect the app. Choose who can open the app in Carrel.", "users")
            .ignoring(
                    "The server uses its own locale and tools.",
                    "locale",
                    "quarto.version",
                    "python.package_manager.version",
                    "python.package_manager.allow_uv")
            .ignoring(
                    "The app is built and run on the server, without a container image.",
                    "environment.image",
                    "environment.prebuilt",
                    "environment.identity")
            .ignoring(
                    "The choice of R repositories cannot be changed for one app.",
                    "environment.r.package_repository_resolution")
            .ignoring("Store credentials in the app's secrets.", "integration_requests")
            .ignoring("Node.js is not supported.", "node", "nodejs", "environment.nodejs");

    private ManifestReview() {}

    /// Returns lines for the build log.
    static List<String> of(ClientManifest manifest, BundleFiles files) throws IOException, PublishRefusal {
        if (manifest.tools().containsKey(Tool.PYTHON)) requireSupportedList(files, manifest.requirements());
        List<String> lines = new ArrayList<>();
        // The pins packages fill their manifests with placeholders.
        notes(manifest, files).stream()
                .filter(note -> note.isWarning() || !manifest.isPin())
                .forEach(note -> lines.add(note.line(ClientManifest.NAME)));
        if (!manifest.tools().isEmpty())
            UnreadPackageFiles.in(path -> files.has(path) && !path.equals(manifest.requirements()))
                    .forEach(message -> lines.add("Note: " + message));
        return lines;
    }

    /// Refuses another tool's list of packages, which would otherwise fail with a syntax error.
    static void requireSupportedList(BundleFiles files, String name) throws IOException, PublishRefusal {
        Optional<String> advice = UnreadPackageFiles.byContent(files.readHead(name));
        if (advice.isPresent()) throw PublishRefusal.badRequest(advice.get());
    }

    static List<ForeignFields.Note> notes(ClientManifest manifest, BundleFiles files)
            throws IOException, PublishRefusal {
        JsonNode json = ClientManifest.json(
                ClientManifest.NAME, files.bytes(ClientManifest.NAME).orElse(new byte[0]));
        ForeignFields fields = FIELDS;
        // Voilà never shows code.
        if (manifest.mode() != PublishedKind.NOTEBOOK && manifest.mode() != PublishedKind.VOILA)
            fields = fields.warningAbout(
                    "Code is hidden only in Jupyter notebooks that the server renders."
                            + " In Quarto and R Markdown, set `echo: false`.",
                    HIDING);
        if (!manifest.tools().containsKey(Tool.R))
            fields = fields.ignoring("This app does not run R.", "packages", "environment.r.requires");
        if (!manifest.tools().containsKey(Tool.PYTHON))
            fields = fields.ignoring(
                    "This app does not run Python.",
                    "python.package_manager.package_file",
                    "environment.python.requires");
        if (!json.at("/python/package_manager/name").asText().equals("pip"))
            fields = fields.ignoring("Python packages are installed with pip.", INSTALLER);
        if (json.at("/environment/environment_management").properties().stream()
                .anyMatch(it -> !it.getValue().asBoolean(true)))
            fields = fields.warningAbout(
                    "The listed packages are installed. To use only the server's packages, list none.", MANAGEMENT);
        if (json.path("version").asInt() != 1) fields = fields.ignoring("The file is read as version 1.", "version");
        return fields.review(json);
    }
}
