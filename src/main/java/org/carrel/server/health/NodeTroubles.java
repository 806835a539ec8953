package org.carrel.server.health;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.file.UserLines.Fault;
import org.carrel.auth.file.UsersFile;
import org.carrel.config.LiveAppCatalog;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.Troubles;

/// All that an administrator should look at on this node: settings that weren't taken over, lines of the users file
/// that don't count, and what sources, agent and ledger tell.
public record NodeTroubles(LiveAppCatalog catalogue, UsersFile users, List<Troubles> more) implements Troubles {
    @Override
    public List<Trouble> present() {
        List<Trouble> all = new ArrayList<>();
        all.addAll(settings(catalogue.lastProblem()));
        all.addAll(users(users.file(), users.faults()));
        for (Troubles each : more) all.addAll(each.present());
        return all;
    }

    static List<Trouble> settings(Optional<SettingsReport> problem) {
        return problem.map(SettingsReport::lines).orElse(List.of()).stream()
                .limit(MOST)
                .map(line -> new Trouble(
                        "settings",
                        line,
                        "fix the settings file; `carrel check` shows which line is wrong."
                                + " Until the file is fixed, Carrel keeps the previous list of apps"))
                .toList();
    }

    static List<Trouble> users(Path file, List<Fault> faults) {
        return faults.stream()
                .limit(MOST)
                .map(
                        fault -> fault.line() == 0
                                ? new Trouble(
                                        "users",
                                        file + ": " + fault.what(),
                                        "fix the users file; Carrel reloads it automatically")
                                : new Trouble(
                                        "users",
                                        file + ":" + fault.line() + ": " + fault.what(),
                                        "fix this line; until then, Carrel ignores it. Carrel reloads the users file automatically"))
                .toList();
    }
}
