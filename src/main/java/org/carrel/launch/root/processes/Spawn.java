package org.carrel.launch.root.processes;

import static org.carrel.launch.ShellScript.quote;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.LaunchException;
import org.carrel.launch.MemoryRules;
import org.carrel.launch.PortRelay;
import org.carrel.launch.ShellScript;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.AccountGroups;
import org.carrel.launch.root.accounts.PamSession;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.root.host.SessionDirectory.LaunchFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a session's process through a chain of programs. Each program execs the next, so the pid stays the same.
/// Brackets mark optional steps:
///
/// `[systemd-run] -> sh (setup script) -> sh -> setsid -> [PAM] -> [unshare] -> [mounts] -> [nice] -> [setpriv] ->
/// env -> [login shell] -> sh (app script) -> sh`
///
/// The two scripts are private files (ADR 124). Any user can read a program's arguments, and `systemd-run` expands
/// variables in them since version 258. Only the app script has the app's variables and command, and it runs after
/// privileges have been dropped.
///
/// Carrel reads the chain's standard error until the last shell (`Shim`) writes a ready line. That line proves success
/// without relying on timing. If an earlier step fails, Carrel reports that step's own error message.
/// @param account the account that runs the process, with its home set to the session's home
/// @param mountPrefix the command prefix from `PasswdOverlay` and `TmpfsMounts`
/// @param pam the PAM session for a personal system account, if the settings require one
/// @param folderGids the gids of the session's group folders
public record Spawn(
        ProcessSpec spec,
        SessionDirectory sessionDirectory,
        Account account,
        boolean separateUids,
        List<String> mountPrefix,
        Optional<PamSession> pam,
        Cgroups.Enrollment enrollment,
        List<Integer> folderGids) {
    private static final Logger log = LoggerFactory.getLogger(Spawn.class);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    /// The nice value of a session while it starts. The low priority avoids slowing down other sessions. Once the
    /// session is ready, it gets the normal priority.
    private static final String NICENESS = "10";

    /// The shells that support `-l` and the syntax in `Shim.LOGIN_SCRIPT`.
    private static final Set<String> LOGIN_SHELLS = Set.of("sh", "bash", "dash", "ksh", "zsh");

    /// Starts the session's process. If the wrapper that applies resource limits fails or times out, the method
    /// tries again without limits. For the user, a session without limits is better than no session.
    public SessionLeader run(String boot) throws IOException, LaunchException, InterruptedException {
        if (spec.ownNetwork() && !separateUids)
            throw new LaunchException("the session needs a private network, which is available only if Carrel"
                    + " is started as root; make the app listen on `{socket}` instead");
        IgnoredSignals.hideFromChildren();
        Path setupScript = writeLaunchFiles(sessionEnvironment());
        List<String> commandPrefix = enrollment.commandPrefix();
        Attempt attempt = attempt(commandPrefix, setupScript, boot);
        if (!commandPrefix.isEmpty() && !attempt.errorOutput().contains(Shim.STARTED)) {
            String reason = attempt.errorOutput().isEmpty()
                    ? "no response within " + enrollment.timeout().toSeconds() + " s"
                    : sanitize(attempt.errorOutput());
            log.warn(
                    "could not apply resource limits; starting the session without limits session={} reason={}",
                    spec.id(),
                    reason);
            commandPrefix = List.of();
            attempt = attempt(commandPrefix, setupScript, boot);
        }
        sessionDirectory.deleteLaunchFiles();
        if (attempt.errorOutput().endsWith(Shim.LOGIN)) return runWithoutLoginScript(commandPrefix, boot);
        if (attempt.errorOutput().endsWith(Shim.READY)) return attempt.identity();
        throw new LaunchException(failureMessage(attempt.errorOutput()));
    }

    /// This attempt never drops the limits, because a user could then avoid them with a login script.
    private SessionLeader runWithoutLoginScript(List<String> commandPrefix, String boot)
            throws IOException, LaunchException, InterruptedException {
        Map<String, String> environment = sessionEnvironment();
        environment.put(WorkspaceScript.SAFE_VARIABLE, "1");
        environment.put("CARREL_LOGIN_FAILED", "1");
        Attempt attempt = attempt(commandPrefix, writeLaunchFiles(environment), boot);
        sessionDirectory.deleteLaunchFiles();
        if (attempt.errorOutput().endsWith(Shim.READY)) return attempt.identity();
        throw new LaunchException("the login shell exited before it ran the app; check ~/.bash_profile, ~/.profile"
                + " and /etc/profile for `exec` or `exit`");
    }

    /// @param errorOutput the standard error output until the shim was ready or the launch failed
    private record Attempt(SessionLeader identity, String errorOutput) {}

    private Attempt attempt(List<String> commandPrefix, Path setupScript, String boot)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(commandPrefix);
        command.add("/bin/sh");
        Process process = ChildProgram.isolated(command)
                .variable(ProcessSpec.MARKER, spec.id().value())
                .input(Redirect.from(setupScript.toFile()))
                .output(Redirect.appendTo(sessionDirectory.log().toFile()))
                .start();
        long start = Proc.stat(process.pid()).map(ProcStat::start).orElse(0L);
        SessionLeader identity = new SessionLeader(spec.id(), process.pid(), start, boot, account.uid());
        StartErrors errors = StartErrors.of(process.getErrorStream());
        boolean ready = false;
        try {
            // If the shim starts just as the timeout expires, its output shows that, and no second attempt is made.
            if (!commandPrefix.isEmpty() && !errors.awaitStart(enrollment.timeout())) process.destroyForcibly();
            String errorOutput = errors.awaitOutput(START_TIMEOUT);
            ready = errorOutput.endsWith(Shim.READY);
            return new Attempt(identity, errorOutput);
        } finally {
            // Killing is safe, because the process is a direct child whose pid cannot be reused until this JVM reaps
            // it.
            if (!ready) process.destroyForcibly();
        }
    }

    /// @return the setup script
    private Path writeLaunchFiles(Map<String, String> environment) throws IOException {
        FileOwner launcher = FileOwner.self();
        Path appScript = sessionDirectory.writeLaunchFile(LaunchFile.APP, account.owner(), appScript(environment));
        List<String> session = sessionCommand(appScript, environment.containsKey(WorkspaceScript.SAFE_VARIABLE));
        List<String> command = new ArrayList<>(setupCommand());
        Path input = Path.of("/dev/null");
        if (pam.isPresent()) {
            command.addAll(pam.get().command(enrollment.procsFiles()));
            input = sessionDirectory.writeLaunchFile(LaunchFile.PAM, launcher, PamSession.input(session));
        } else command.addAll(session);
        String script = "exec " + quote(command) + " <" + quote(input.toString()) + "\n";
        return sessionDirectory.writeLaunchFile(LaunchFile.SETUP, launcher, script);
    }

    private List<String> setupCommand() {
        return List.of(
                "/bin/sh",
                "-c",
                Shim.SETUP_SCRIPT,
                "carrel-start",
                sessionDirectory.exit().toString(),
                enrollment.procsFiles().stream().map(Path::toString).collect(Collectors.joining(":")),
                Integer.toString(MemoryRules.oomScore(spec.limits())),
                "setsid");
    }

    private List<String> sessionCommand(Path appScript, boolean isSafe) {
        List<String> command = new ArrayList<>();
        if (spec.ownNetwork())
            command.addAll(List.of("unshare", "-n", "/bin/sh", "-c", PortRelay.LOOPBACK_UP, "carrel-network"));
        command.addAll(mountPrefix);
        if (separateUids) {
            command.addAll(List.of("nice", "-n", NICENESS));
            command.addAll(Setpriv.dropTo(account.uid(), account.gid(), groups()));
        }
        command.addAll(List.of("/usr/bin/env", "-i"));
        command.addAll(assignments(defaultEnvironment()));
        if (pam.isPresent()) command.add(PamSession.VARIABLES_PLACEHOLDER);
        if (isPersonalAccount()) command.addAll(loginCommand(isSafe));
        command.addAll(List.of("/bin/sh", appScript.toString()));
        return command;
    }

    private List<String> loginCommand(boolean isSafe) {
        String shell = loginShell();
        if (!isSafe) return List.of("/bin/sh", "-c", Shim.LOGIN_SCRIPT, "carrel-login", shell);
        // zsh always reads ~/.zshenv.
        return List.of(
                "/bin/sh", "-c", Shim.SAFE_LOGIN_SCRIPT, "carrel-login", shell.endsWith("/zsh") ? "/bin/sh" : shell);
    }

    private String appScript(Map<String, String> environment) {
        String directory = spec.directory().isEmpty() ? sessionDirectory.tmp().toString() : spec.directory();
        String sockets = isPersonalAccount() ? sessionDirectory.sockets().toString() : "";
        List<String> command = new ArrayList<>(
                List.of("/bin/sh", "-c", Shim.SUPERVISE_SCRIPT, "carrel-session", umask(), directory, sockets));
        command.addAll(spec.argv());
        return ShellScript.exports(environment) + "exec " + quote(command) + "\n";
    }

    private String groups() {
        if (!folderGids.isEmpty()) {
            List<Integer> gids = new ArrayList<>(isPersonalAccount() ? AccountGroups.of(account) : List.of());
            gids.addAll(folderGids);
            return gids.stream().map(String::valueOf).collect(Collectors.joining(",", "--groups=", ""));
        }
        if (pam.isPresent()) return "--keep-groups"; // Keep the groups that the PAM modules have set.
        return isPersonalAccount() ? "--init-groups" : "--clear-groups";
    }

    /// Returns the session's umask, or an empty string to keep the account's own umask.
    ///
    /// A uid that Carrel assigned allows group access. This is safe, because its files belong to a private group
    /// and its sockets belong to the gateway's group. A personal system account keeps its own umask, because other
    /// users may share its primary group.
    private String umask() {
        if (isPersonalAccount()) return "";
        return separateUids ? "007" : "077";
    }

    private boolean isPersonalAccount() {
        return separateUids && !Uids.isInCarrelRange(account.uid());
    }

    private String loginShell() {
        String shell = account.shell();
        return LOGIN_SHELLS.contains(shell.substring(shell.lastIndexOf('/') + 1))
                ? shell
                : SystemAccounts.DEFAULT_SHELL;
    }

    private static List<String> assignments(Map<String, String> environment) {
        return environment.entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .toList();
    }

    /// Returns the default environment, which PAM and the login shell may change.
    private Map<String, String> defaultEnvironment() {
        Map<String, String> environment = new TreeMap<>();
        environment.put("PATH", ChildProgram.SYSTEM_PATH);
        environment.put("HOME", account.home().toString());
        environment.put("USER", account.name());
        environment.put("LOGNAME", account.name());
        environment.put("SHELL", account.shell());
        environment.put("LANG", "C.UTF-8");
        environment.put(ProcessSpec.MARKER, spec.id().value());
        Optional.ofNullable(System.getenv("TZ")).ifPresent(zone -> environment.put("TZ", zone));
        return environment;
    }

    private Map<String, String> sessionEnvironment() {
        Map<String, String> environment = new TreeMap<>(spec.environment());
        environment.put("TMPDIR", sessionDirectory.tmp().toString());
        environment.put(ProcessSpec.MARKER, spec.id().value());
        return environment;
    }

    private String failureMessage(String errorOutput) {
        String last = errorOutput
                .lines()
                .filter(line -> !line.equals(Shim.STARTED) && !line.equals(Shim.LOGIN))
                .reduce((first, second) -> second)
                .orElse("the process exited without an error message");
        if (last.contains("can't cd to") || last.contains("cd:"))
            return "the session's user cannot enter the directory " + spec.directory()
                    + "; check that the directory exists and is readable";
        return last.startsWith("PAM refuses")
                ? sanitize(last)
                : "could not start the session's process: " + sanitize(last);
    }

    private static String sanitize(String errorOutput) {
        return errorOutput.replaceAll("\\p{Cntrl}", "?");
    }
}
