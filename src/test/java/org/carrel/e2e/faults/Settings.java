package org.carrel.e2e.faults;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.support.Await;

/// The actions that change the settings: at first in every node's own file, and later with `carrel apply`.
final class Settings {
    static final String EDITOR_APP = "editor";
    static final String OPEN_APP = "shell";
    /// The start of the name of the app that only the staff can open.
    static final String RESTRICTED_APP = "payroll";

    private static final Pattern CREATED = Pattern.compile("Created revision (\\d+)");
    private static final Duration REWRITE_TIME = Duration.ofSeconds(3);

    /// @param suffix ends the names of the apps that are renamed
    /// @param admitsStaff whether the staff is in the audience of the restricted app
    record State(String suffix, boolean admitsStaff) {
        String restrictedApp() {
            return RESTRICTED_APP + suffix;
        }

        String notesApp() {
            return "notes" + suffix;
        }

        String text() {
            return sleepingApp(notesApp(), "files: true")
                    + app(Resident.AWAKE_APP, "files: true")
                    + sleepingApp(Resident.SLEEPING_APP, "files: true")
                    + sleepingApp(OPEN_APP, "files: false")
                    + "  %s: {kind: vscode, command: [/bin/true], groups: [admin]}\n".formatted(EDITOR_APP)
                    + Jobs.APP
                    + sleepingApp(restrictedApp(), "groups: [" + (admitsStaff ? Account.STAFF : "board") + "]")
                    + Cluster.MAIL_SETTINGS
                    + """
                    teaching: {groups: [publishers]}
                    limits: {body-silence: 10m}
                    folders:
                      %s: {groups: [%3$s]}
                      %s: {groups: [%3$s], writable: true, node: %4$s}
                    """.formatted(Folders.READ_ONLY, Folders.WRITABLE, Account.TEAM, Folders.WRITABLE_NODE);
        }
    }

    State state = new State("", true);
    boolean usesRevisions;

    private final Cluster cluster;
    private final Model model;
    private final TreeMap<Integer, State> revisions = new TreeMap<>();
    private int lastAppliedRound = -1;

    Settings(Cluster cluster, Model model) {
        this.cluster = cluster;
        this.model = model;
    }

    static String app(String name, String more) {
        return "  " + name + ": " + AppSession.appSettings(more) + "\n";
    }

    private static String sleepingApp(String name, String more) {
        return app(name, more + SleepingSessions.SETTING);
    }

    String renameApps(Gateway at) throws Exception {
        return change(at, new State("-" + model.nextNumber(), state.admitsStaff));
    }

    String changeAudience(Gateway at, boolean admitsStaff) throws Exception {
        Picker.onlyIf(admitsStaff != state.admitsStaff);
        return change(at, new State(state.suffix, admitsStaff));
    }

    String rollBack(Gateway at) throws Exception {
        Picker.onlyIf(revisions.size() > 1 && mayApply());
        var previous = revisions.lowerEntry(revisions.lastKey());
        return apply(at, previous.getValue(), "--rollback=" + previous.getKey());
    }

    /// Leaves a file empty or cut short for a moment, as `generate > carrel.yaml` does.
    String rewriteInPlace(Gateway at, Picker pick) throws Exception {
        Path file = at.node().state().resolve(pick.oneIn(3) ? "users" : "carrel.yaml");
        List<String> lines = Files.readAllLines(file);
        int kept = pick.oneIn(2) ? 0 : pick.random().nextInt(lines.size());
        Files.write(file, lines.subList(0, kept));
        Thread.sleep(REWRITE_TIME);
        Files.write(file, lines);
        Await.until(
                "the administrator is admitted again",
                Duration.ofMinutes(2),
                () -> at.get(at.adminToken(), "users").isOk());
        return "left only " + kept + " lines in " + file.getFileName() + " for a moment";
    }

    private String change(Gateway at, State next) throws Exception {
        if (usesRevisions) {
            Picker.onlyIf(mayApply());
            // Until the first revision exists, a node follows its own file even if the command fails.
            State applied = revisions.isEmpty() ? state : next;
            cluster.writeSettings(at.number(), applied.text());
            return apply(at, applied, "--force");
        }
        for (Gateway node : cluster.gateways) cluster.writeSettings(node.number(), next.text());
        adopt(next);
        return "changed every settings file to " + next;
    }

    /// With one revision in each round, the two sides of a partition never compete.
    private boolean mayApply() {
        return lastAppliedRound < model.round;
    }

    private String apply(Gateway at, State next, String option) throws Exception {
        lastAppliedRound = model.round;
        String output = cluster.command(at, "apply", "--yes", option).output();
        Matcher created = CREATED.matcher(output);
        if (!created.find()) throw new Refused(output);
        revisions.put(Integer.valueOf(created.group(1)), next);
        adopt(next);
        return "applied " + next + ": " + output.substring(created.start()).strip();
    }

    private void adopt(State next) {
        state = next;
        model.notesApp = next.notesApp();
    }

    List<String> wrongApps() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways)
            for (Account user : model.activeAccounts()) {
                if (user.member(Account.ADMIN).isGranted()) continue;
                List<String> offered = at.get(user, "apps").require().json().findValuesAsText("id").stream()
                        .filter(id -> id.startsWith(RESTRICTED_APP))
                        .toList();
                List<String> expected =
                        state.admitsStaff && user.member(Account.STAFF).isGranted()
                                ? List.of(state.restrictedApp())
                                : List.of();
                if (!offered.equals(expected))
                    violations.add(at + " offers " + offered + " instead of " + expected + "\nto " + user);
            }
        return violations;
    }
}
