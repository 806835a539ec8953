package org.carrel.server.health;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.file.UsersFileContent.Fault;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.SizeWarning;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.SettingsReader;

/// Collects all of this node's alerts for administrators: rejected settings, invalid lines in the users file, and the
/// alerts of other components.
public record NodeAlerts(LiveAppCatalog catalog, UsersFile users, List<AlertSource> sources) implements AlertSource {
    private static final AlertType INVALID_SETTINGS = AlertType.error(
            "settings.invalid",
            "{cause}",
            "fix the settings file; `carrel check` shows which line is wrong. Until the"
                    + " file is fixed, Carrel keeps the previous list of apps");
    private static final AlertType UNREADABLE_APP = AlertType.warning(
            "settings.app-unreadable",
            "Carrel cannot read the directory {directory}, so its app is missing",
            "run: chmod -R o+rX {directory}");
    private static final AlertType INVALID_USERS_FILE = AlertType.error(
            "users.file-invalid", "{file}: {cause}", "fix the users file; Carrel reloads it automatically");
    private static final AlertType INVALID_USERS_LINE = AlertType.warning(
                    "users.line-invalid",
                    "{file}:{line}: {cause}",
                    "fix this line; until then, Carrel ignores it. Carrel reloads the users file automatically")
            .clusterWide();

    @Override
    public List<Alert> activeAlerts() {
        return allSources().stream().flatMap(it -> it.activeAlerts().stream()).toList();
    }

    public List<AlertSource> allSources() {
        List<AlertSource> all = new ArrayList<>();
        all.add(() -> settings(catalog.lastProblem()));
        all.add(() -> catalog.unreadableDirectories().stream()
                .limit(MAX_ALERTS)
                .map(directory -> UNREADABLE_APP.with("directory", directory))
                .toList());
        all.add(() -> users(users.file(), users.faults()));
        all.add(() -> SizeWarning.ofNode("apps", catalog.ids().size(), SettingsReader.MAX_APPS));
        all.addAll(sources);
        return all;
    }

    static List<Alert> settings(Optional<SettingsReport> problem) {
        return problem.map(SettingsReport::lines).orElse(List.of()).stream()
                .limit(MAX_ALERTS)
                .map(line -> INVALID_SETTINGS.with("cause", line))
                .toList();
    }

    static List<Alert> users(Path file, List<Fault> faults) {
        return faults.stream()
                .limit(MAX_ALERTS)
                .map(fault -> fault.line() == 0
                        ? INVALID_USERS_FILE.with("file", file, "cause", fault.what())
                        : INVALID_USERS_LINE.with("file", file, "line", fault.line(), "cause", fault.what()))
                .toList();
    }
}
