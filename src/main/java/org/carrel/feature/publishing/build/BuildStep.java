package org.carrel.feature.publishing.build;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.feature.publishing.model.Digest;

/// What one job of a build does, and all that it is given.
/// @param what      for messages: `installing here 1.0.1`
/// @param script    of `resources/publish/`, which `program` runs with `words`
/// @param packages  archives that make up its library
/// @param bundle    whose files it works in
/// @param only      of those: one file, or `.` for all
/// @param isTrusted with the app's secrets; then its result must be nobody else's
record BuildStep(
        String what,
        String program,
        String script,
        List<String> words,
        Map<String, String> environment,
        List<Digest> packages,
        Optional<Digest> bundle,
        String only,
        boolean isTrusted) {

    static BuildStep of(String what, String program, String script, String... words) {
        return new BuildStep(what, program, script, List.of(words), Map.of(), List.of(), Optional.empty(), "", false);
    }

    BuildStep with(Map<String, String> variables) {
        return new BuildStep(what, program, script, words, variables, packages, bundle, only, isTrusted);
    }

    BuildStep seeing(List<Digest> archives) {
        return new BuildStep(what, program, script, words, environment, archives, bundle, only, isTrusted);
    }

    BuildStep in(Digest archive, String files) {
        return new BuildStep(
                what, program, script, words, environment, packages, Optional.of(archive), files, isTrusted);
    }

    BuildStep withSecrets() {
        return new BuildStep(what, program, script, words, environment, packages, bundle, only, true);
    }
}
