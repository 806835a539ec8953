package org.carrel.launch.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.SystemAccounts.Account;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One start: a chain of programs that become one another, `[systemd-run] -> sh -> setsid -> [PAM] -> [unshare] ->
/// [names] -> [nice] -> [setpriv] -> env -> [login shell -> env] -> sh`, so that the pid stays the same all along. The
/// last one is the shim.
///
/// Standard error is a pipe to us until the shim says that it is there; so whatever fails before that is told in
/// its own words, and a start that came through needs no guessing by time.
///
/// @param account as whom it runs, with the session's home
/// @param names   as `SessionNames.before`
/// @param pam     of a person's account, where the settings want one
record Spawn(
        Job job,
        SessionDirectory box,
        Account account,
        boolean apart,
        List<String> names,
        Optional<PamSession> pam,
        Cgroups.Way way) {
    static final String PATH = "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin";

    private static final Logger log = LoggerFactory.getLogger(Spawn.class);

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /// a start must not slow the sessions that run; taken back once it answers
    private static final String NICENESS = "10";

    /// Those that understand `-l` and what `Shim.LOGIN` says to them.
    private static final Set<String> LOGIN_SHELLS = Set.of("sh", "bash", "dash", "ksh", "zsh");

    /// Who is started in the background by a shell is deaf to INT and QUIT, and so would be all that it starts.
    private static final String HEARD = "HUP,INT,QUIT,TERM";

    /// Brings up loopback, the only thing in a new network. `perl` where there is no `ip`: Debian always has it.
    private static final String LOOPBACK_UP = """
            ip link set lo up 2>/dev/null || perl -MSocket -e 'socket(S,AF_INET,SOCK_DGRAM,0) or die $!;
              my $up=pack("a16 s x14","lo",0x41); ioctl(S,0x8914,$up) or die $!' || exit 96
            exec "$@"
            """;

    /// With no group but the first of whoever has this uid.
    static List<String> dropTo(int uid) {
        int gid = Uids.isOurs(uid)
                ? uid
                : SystemAccounts.of(uid).map(Account::gid).orElse(uid);
        return dropTo(uid, gid);
    }

    static List<String> dropTo(int uid, int gid) {
        return dropTo(uid, gid, "--clear-groups");
    }

    static List<String> dropTo(int uid, int gid, String groups) {
        return List.of(
                "/usr/bin/setpriv",
                "--reuid=" + uid,
                "--regid=" + gid,
                groups,
                "--no-new-privs",
                "--inh-caps=-all",
                "--bounding-set=-all");
    }

    /// Without limits where the way to them doesn't lead on, or not in time: who waits for a session is worse off
    /// without one.
    Identity run(String boot) throws IOException, LaunchException, InterruptedException {
        if (job.ownNetwork() && !apart)
            throw new LaunchException("the session needs a private network, which is available only if Carrel"
                    + " is started as root; make the app listen on `{socket}` instead");
        Attempt attempt = attempt(way.through(), boot);
        if (!way.through().isEmpty() && !attempt.said().contains(Shim.BEGAN)) {
            String why = attempt.said().isEmpty()
                    ? "no response within " + way.patience().toSeconds() + " s"
                    : plain(attempt.said());
            log.warn(
                    "could not apply resource limits; starting the session without limits session={} because={}",
                    job.id(),
                    why);
            attempt = attempt(List.of(), boot);
        }
        if (attempt.said().endsWith(Shim.READY)) return attempt.identity();
        throw new LaunchException(sentence(attempt.said()));
    }

    /// @param said what came on standard error until the shim was there, or until it had failed
    private record Attempt(Identity identity, String said) {}

    private Attempt attempt(List<String> through, String boot) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(through);
        command.addAll(outside());
        File input = new File("/dev/null");
        if (pam.isPresent()) {
            command.addAll(pam.get().words(way.joins()));
            input = box.input(PamSession.input(inside())).toFile();
        } else command.addAll(inside());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.redirectInput(input);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(box.log().toFile()));
        builder.directory(new File("/"));
        // nothing that was asked for comes into the environment before the rights are dropped
        Map<String, String> before = builder.environment();
        before.clear();
        before.put("PATH", PATH);
        before.put(Shim.MARKER, job.id().value());
        Process process = builder.start();
        if (pam.isPresent()) SessionDirectory.deleteFile(input.toPath());
        long start = Proc.stat(process.pid()).map(ProcStat::start).orElse(0L);
        Identity identity = new Identity(job.id(), process.pid(), start, boot, account.uid());
        StartErrors words = StartErrors.of(process.getErrorStream());
        boolean ready = false;
        try {
            // should it begin at this very moment, it says so, and there is no second one
            if (!through.isEmpty() && !words.beginWithin(way.patience())) process.destroyForcibly();
            String said = words.all(PATIENCE);
            ready = said.endsWith(Shim.READY);
            return new Attempt(identity, said);
        } finally {
            // still our own child, not reaped before this program has seen it: the pid can't have been given away
            if (!ready) process.destroyForcibly();
        }
    }

    private List<String> outside() {
        return List.of(
                "/bin/sh",
                "-c",
                Shim.BEFORE,
                "carrel-start",
                box.exit().toString(),
                way.joins().stream().map(Path::toString).collect(Collectors.joining(":")),
                "setsid");
    }

    private List<String> inside() {
        List<String> command = new ArrayList<>();
        if (job.ownNetwork()) command.addAll(List.of("unshare", "-n", "/bin/sh", "-c", LOOPBACK_UP, "carrel-network"));
        command.addAll(names);
        if (apart) {
            command.addAll(List.of("nice", "-n", NICENESS));
            command.addAll(dropTo(account.uid(), account.gid(), groups()));
        }
        command.addAll(List.of("/usr/bin/env", "-i", "--default-signal=" + HEARD));
        command.addAll(words(usual()));
        if (pam.isPresent()) command.add(PamSession.VARIABLES);
        if (isPersons())
            command.addAll(List.of("/bin/sh", "-c", Shim.LOGIN, "carrel-login", loginShell(), "/usr/bin/env"));
        command.addAll(words(own()));
        String directory = job.directory().isEmpty() ? box.tmp().toString() : job.directory();
        command.addAll(List.of("/bin/sh", "-c", Shim.AROUND, "carrel-session", umask(), directory));
        command.add(isPersons() ? box.sockets().toString() : "");
        command.addAll(job.argv());
        return command;
    }

    private String groups() {
        if (pam.isPresent()) return "--keep-groups"; // as PAM's modules have left them
        return isPersons() ? "--init-groups" : "--clear-groups";
    }

    /// Apart, the group of what it makes is its own, or the gateway's for a socket. A person's first group may be
    /// shared
    /// with others, so their own umask counts.
    private String umask() {
        if (isPersons()) return "";
        return apart ? "007" : "077";
    }

    private boolean isPersons() {
        return apart && !Uids.isOurs(account.uid());
    }

    private String loginShell() {
        String shell = account.shell();
        return LOGIN_SHELLS.contains(shell.substring(shell.lastIndexOf('/') + 1)) ? shell : SystemAccounts.USUAL_SHELL;
    }

    private static List<String> words(Map<String, String> environment) {
        return environment.entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .toList();
    }

    /// What a login may change.
    private Map<String, String> usual() {
        Map<String, String> environment = new TreeMap<>();
        environment.put("PATH", PATH);
        environment.put("HOME", account.home().toString());
        environment.put("USER", account.name());
        environment.put("LOGNAME", account.name());
        environment.put("SHELL", account.shell());
        environment.put("LANG", "C.UTF-8");
        Optional.ofNullable(System.getenv("TZ")).ifPresent(zone -> environment.put("TZ", zone));
        return environment;
    }

    private Map<String, String> own() {
        Map<String, String> environment = new TreeMap<>(job.environment());
        environment.put("TMPDIR", box.tmp().toString());
        environment.put(Shim.MARKER, job.id().value());
        return environment;
    }

    private String sentence(String said) {
        String last = said.lines()
                .filter(line -> !line.equals(Shim.BEGAN))
                .reduce((first, second) -> second)
                .orElse("the process exited without an error message");
        if (last.contains("can't cd to") || last.contains("cd:"))
            return "the session's user cannot enter the directory " + job.directory()
                    + "; check that the directory exists and is readable";
        return last.startsWith("PAM refuses") ? plain(last) : "could not start the session's process: " + plain(last);
    }

    private static String plain(String said) {
        return said.replaceAll("\\p{Cntrl}", "?");
    }
}
