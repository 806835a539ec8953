package org.carrel.feature.publishing.build;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.Digest;

/// The command and the inputs of one step in a build.
/// @param description a description for messages, such as "installing here 1.0.1"
/// @param script the script in `resources/feature/publishing/build/` that `program` runs with `arguments`
/// @param packages the archives that form the step's package library
/// @param bundle the archive whose files the step works on
/// @param only the single file of the bundle that the step gets, or `.` for all files
/// @param hasSecrets whether the step gets the app's secrets, in which case its result must not be shared with other
///     apps
record BuildStep(
        String description,
        String program,
        String script,
        List<String> arguments,
        Map<String, String> environment,
        List<Digest> packages,
        Optional<Digest> bundle,
        String only,
        boolean hasSecrets) {
    static BuildStep of(String description, String program, String script, String... arguments) {
        return new BuildStep(
                description, program, script, List.of(arguments), Map.of(), List.of(), Optional.empty(), "", false);
    }

    /// Returns the step that renders a document or runs a script.
    static BuildStep render(ClientManifest manifest, Digest bundle, String entry, List<Digest> packages) {
        PublishedKind.Rendering rendering = manifest.mode().rendering();
        return of(rendering.verb().toLowerCase(Locale.ROOT) + " " + entry, "sh", "render.sh", rendering.word())
                .withEnvironment(manifest.scriptVariables(entry))
                .withPackages(packages)
                .withBundle(bundle, ".")
                .withSecrets();
    }

    BuildStep withEnvironment(Map<String, String> variables) {
        return new BuildStep(description, program, script, arguments, variables, packages, bundle, only, hasSecrets);
    }

    BuildStep withPackages(List<Digest> archives) {
        return new BuildStep(description, program, script, arguments, environment, archives, bundle, only, hasSecrets);
    }

    BuildStep withBundle(Digest archive, String files) {
        Optional<Digest> source = Optional.of(archive);
        return new BuildStep(description, program, script, arguments, environment, packages, source, files, hasSecrets);
    }

    BuildStep withSecrets() {
        return new BuildStep(description, program, script, arguments, environment, packages, bundle, only, true);
    }
}
