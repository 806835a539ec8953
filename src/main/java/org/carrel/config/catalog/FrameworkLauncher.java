package org.carrel.config.catalog;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.carrel.domain.app.App;

/// Starts an app from its directory in the same way as a published app (ADR 63).
public interface FrameworkLauncher {
    FrameworkLauncher NONE =
            (_, _, _) -> new Unavailable("this build of Carrel cannot detect frameworks; set `command`");

    /// Reads the app's directory, and may block for a moment.
    /// @param sessionDirectory where the scripts will be stored
    Result prepare(App app, Path directory, Path sessionDirectory);

    /// Guesses from the source code which packages an app needs and this node lacks. May block for a moment.
    default List<MissingPackages> missingPackages(App app, Path directory) {
        return List.of();
    }

    /// Describes the restrictions in the directory's manifest that have no effect under Carrel.
    default List<String> ignoredRestrictions(App app, Path directory) {
        return List.of();
    }

    /// @param language `R` or `Python`
    /// @param command supplies the command that installs the packages, which may take seconds to find
    record MissingPackages(String language, List<String> names, Supplier<String> command) {
        public String message() {
            return "missing " + language + " packages: " + String.join(", ", names) + "; run: " + command.get();
        }
    }

    sealed interface Result {}

    /// @param command the command, with the same placeholders as `App.command`
    /// @param scripts the contents of the scripts, by file name
    record Ready(List<String> command, Map<String, String> environment, Map<String, String> scripts)
            implements Result {}

    /// @param reason why the app cannot run on this node, and what to do
    record Unavailable(String reason) implements Result {}
}
