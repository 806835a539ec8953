package org.carrel.session.kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Job;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Site;

/// Decides which apps run jobs, and plans a job's launch (docs/adr/0122).
public final class JobPlan {

    private static final String SCRIPT = "job.sh";
    /// The line that the script prints before it stops the command.
    private static final String TIME_LIMIT_LINE = "carrel: the job has reached its time limit";
    private static final Map<String, String> FILES = BundledFiles.read("/session/kind/editor/", List.of(SCRIPT));

    private JobPlan() {}

    /// Returns whether the app gives each user a personal shell, so that a job grants no new right.
    public static boolean isAllowed(KindDriver driver, App app) {
        return app.launching().allowsJobs()
                && app.service().isEmpty()
                && app.storage().isEmpty()
                && app.attachment().isEmpty()
                && app.launching().published().isEmpty()
                && driver.terminal(app).isPresent();
    }

    /// The command is passed in a file, so that no wrapper or engine interprets it.
    public static Plan of(Job job, KindDriver driver, App app, Site site) {
        EditorTerminal terminal = driver.terminal(app).orElseThrow();
        List<String> argv = new ArrayList<>(List.of("/bin/sh", site.baseDirectory() + "/" + SCRIPT));
        argv.addAll(terminal.wrapper());
        Map<String, String> files = new HashMap<>(FILES);
        files.put("job-editor", setArguments(app.kind().value(), terminal.editor()));
        List<String> command = new ArrayList<>(List.of(job.directory()));
        command.addAll(job.command());
        files.put("job-command", setArguments(Long.toString(job.timeLimit().toSeconds()), command));
        return new Plan(argv, terminal.environment(), AppLocation.directory(app), files, List.of(), new Probe.None());
    }

    /// Returns whether the end of a job's log shows that the job's script has stopped the command.
    public static boolean reportsTimeLimit(List<String> lastLines) {
        return lastLines.stream().anyMatch(line -> line.contains(TIME_LIMIT_LINE));
    }

    private static String setArguments(String first, List<String> rest) {
        return Stream.concat(Stream.of(first), rest.stream())
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "set -- ", "\n"));
    }
}
