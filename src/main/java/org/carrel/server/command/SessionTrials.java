package org.carrel.server.command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Closer;
import org.carrel.base.DelayedExit;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.WriteFault;
import org.carrel.base.logging.Logging;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.App;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.admin.LaunchTrial;
import org.carrel.launch.admin.TrialHost;
import org.carrel.server.KindRegistry;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.Privileges;

/// Decides which sessions `carrel check` tries on this node, and how serious each failure is (ADR 126).
record SessionTrials(Settings settings, KindRegistry kinds, SourcePosition where, SettingsReport.Collector findings) {
    private static final int MAX_REASON_LENGTH = 2000;

    private interface Step {
        void run() throws IOException, LaunchException, InterruptedException;
    }

    /// @param appId the value of `--start`
    /// @return the lines for the summary
    List<String> run(List<App> apps, Optional<String> appId) {
        Optional<App> app = appId.flatMap(id -> findStartable(id, apps));
        if (!runsSessions()) return List.of();
        try (Closer closer = new Closer()) {
            closer.add(Logging.hideInfo());
            DelayedExit exit = closer.add(new DelayedExit(Duration.ofMinutes(1)));
            TrialHost host = closer.add(TrialHost.open(PrivilegedStartup.directories(settings)));
            boolean hasLaunched = tryMachine(new LaunchTrial(host, closer.add(host.openControl())), apps);
            if (app.isPresent()) return tryApp(new AppTrial(settings, kinds, host, exit), app.get());
            return hasLaunched ? List.of("ran a trial session") : List.of();
        } catch (IOException | IllegalArgumentException failed) {
            String reason = failed instanceof IOException io ? WriteFault.describe(io) : failed.getMessage();
            report(app.isPresent(), "could not try a session: " + reason);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            findings.error(where, "the check was interrupted");
        }
        return List.of();
    }

    private boolean runsSessions() {
        return settings.node().roles().contains(Role.AGENT)
                && settings.node().engine().isEmpty();
    }

    private Optional<App> findStartable(String id, List<App> apps) {
        Optional<App> app =
                apps.stream().filter(it -> it.id().value().equals(id)).findAny();
        if (app.isEmpty()) {
            report(
                    true,
                    "--start cannot try " + id + ", because this settings file and its apps directory have"
                            + " no valid app of that name; check the name, and fix any errors in the app's settings."
                            + " Start a published app or an app from a revision in the portal");
            return app;
        }
        Optional<String> obstacle = runsSessions()
                ? AppTrial.obstacle(app.get())
                : Optional.of("this node runs no sessions on its own machine");
        String command = app.flatMap(App::service).isPresent() ? "launch" : "start";
        obstacle.ifPresent(reason -> report(
                true,
                "--start cannot try " + id + ", because " + reason
                        + "; to start it through a running Carrel, run: carrel " + command + " " + id));
        return app.filter(_ -> obstacle.isEmpty());
    }

    /// @return whether a session has run
    private boolean tryMachine(LaunchTrial trial, List<App> apps) throws IOException, InterruptedException {
        // Containers and attached servers do not need the launch chain.
        boolean needsChain = apps.stream()
                .noneMatch(it -> it.runsInContainer() || it.attachment().isPresent());
        if (!passes(() -> trial.runSession(newId(), false), needsChain, "sessions cannot start as local processes"))
            return false;
        if (Privileges.isRoot() && apps.stream().anyMatch(SessionTrials::listensOnLocalPort))
            passes(
                    () -> trial.runSession(newId(), true),
                    false,
                    "apps that listen on `{port}` cannot get a private network");
        if (Privileges.isRoot())
            passes(() -> trial.lookUpUser(newId()), false, "sessions have no user name, which RStudio and ssh need");
        passes(trial::runFileWorker, false, "My files does not work on this node");
        passes(trial::packHome, false, "home directories cannot be moved or backed up");
        return true;
    }

    private static boolean listensOnLocalPort(App app) {
        return !app.runsInContainer()
                && !app.runsOnEngine()
                && app.command().stream().anyMatch(it -> it.contains("{port}"));
    }

    private List<String> tryApp(AppTrial trial, App app) throws IOException, InterruptedException {
        Optional<String> failure = trial.run(app);
        failure.ifPresent(reason -> findings.error(where, "apps." + app.id() + " did not start: " + reason));
        return failure.isPresent() ? List.of() : List.of("started and stopped " + app.id());
    }

    private boolean passes(Step step, boolean isRequired, String consequence) throws InterruptedException {
        try {
            step.run();
            return true;
        } catch (IOException | LaunchException failed) {
            report(isRequired, consequence + ": " + failed.getMessage());
            return false;
        }
    }

    private void report(boolean isError, String message) {
        String printable = Excerpts.printable(message, MAX_REASON_LENGTH);
        if (isError) findings.error(where, printable);
        else findings.warning(where, printable);
    }

    private static SessionId newId() {
        return SessionId.of(RandomBytes.next(10));
    }
}
