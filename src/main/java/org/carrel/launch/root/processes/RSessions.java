package org.carrel.launch.root.processes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.LocalProcesses.Activity;
import org.carrel.launch.RSessionProperties;
import org.carrel.launch.Signal;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.protocol.RSession;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds, measures and signals the `rsession` processes on this machine. This class is thread-safe.
///
/// Any process can call itself `rsession`, so this class verifies each one. The process must belong to a personal
/// system account. Its executable must be in the same directory as the system's `rserver`. That directory stays trusted
/// after `rserver` exits, because `rserver` may be restarting.
///
/// R records its activity in files in the user's home (`RSessionProperties`). The user controls those files, so this
/// class reads them through a shell that has only the user's privileges.
public final class RSessions {
    private static final Logger log = LoggerFactory.getLogger(RSessions.class);

    static final int MAX_PROCESSES = 2_000;
    /// The maximum length of a reported working directory. With this limit, the directories of all `rsession`
    /// processes fit into one response from the privileged starter.
    static final int MAX_PATH_BYTES = 1_500;
    private static final String SERVER = "rserver";
    private static final String SESSION = "rsession";
    private static final Path DEFAULT_INSTALLATION = Path.of("/usr/lib/rstudio-server/bin");
    private static final int MAX_INSTALLATIONS = 16;
    private static final int MAX_TREE_SIZE = 1_000;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    /// A session starts without the protection after this time, so it must leave enough of the start timeout.
    private static final Duration PROTECT_TIMEOUT = Duration.ofSeconds(30);
    /// Discarding a workspace can delete gigabytes. This must be less than `Starter.IDLE_TIMEOUT`.
    private static final Duration DISCARD_TIMEOUT = Duration.ofMinutes(2);
    private static final String DATA_HOME = ".local/share/rstudio";
    private static final String FILES = DATA_HOME + "/sessions/active";
    private static final String READ_PROPERTIES_SCRIPT =
            """
            cd "$1" 2>/dev/null || exit 0
            n=0
            for d in session-*/properites; do
              [ -d "$d" ] || continue
              n=$((n+1)); [ $n -le 100 ] || break
              for p in FILES ""; do
                v=
                if [ -z "$p" ]; then v=$(stat -c %Y "$d/executing" 2>/dev/null)
                elif [ -f "$d/$p" ]; then read -r v < "$d/$p"; fi
                printf '%s\\t' "$v"
              done
              printf '\\n'
            done
            """.replace("FILES", String.join(" ", RSessionProperties.FILES));
    /// How far a timestamp may be in the future, for example because of a file server's clock.
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    private final boolean separateUids;
    private final int self;
    private final String boot;
    private final Set<Path> installations = ConcurrentHashMap.newKeySet();

    /// @param separateUids true if Carrel runs as root and sees the processes of all accounts. If false, Carrel
    ///     sees only processes with its own uid.
    public RSessions(boolean separateUids, int self, String boot) {
        this.separateUids = separateUids;
        this.self = self;
        this.boot = boot;
        installations.add(DEFAULT_INSTALLATION);
    }

    /// Returns false if root would certainly find no process. This check needs no privileges.
    public static boolean mayExist() {
        // The mount option `hidepid` hides the processes of other users.
        if (Proc.stat(1).isEmpty()) return true;
        try {
            for (long pid : Proc.userSpacePids())
                if (Proc.hasName(pid, SESSION) && Proc.uid(pid).stream().anyMatch(SystemAccounts::isInPersonalRange))
                    return true;
            return false;
        } catch (IOException unknown) {
            return true;
        }
    }

    /// Returns up to `MAX_PROCESSES` verified processes, ordered by pid.
    public List<RSession> all() throws IOException {
        List<Long> candidates = new ArrayList<>();
        List<Long> pids = Proc.pids();
        pids.sort(null);
        for (long pid : pids) {
            Optional<ProcStat> stat = Proc.stat(pid).filter(it -> !it.isDead());
            if (stat.isEmpty()) continue;
            if (stat.get().name().equals(SERVER)) recordInstallation(pid);
            else if (stat.get().name().equals(SESSION) && candidates.size() < MAX_PROCESSES) candidates.add(pid);
        }
        List<RSession> verified = new ArrayList<>();
        for (long pid : candidates) verify(pid).ifPresent(verified::add);
        return verified;
    }

    public List<RSession.Location> locations() throws IOException {
        List<RSession.Location> all = new ArrayList<>();
        for (RSession session : all()) {
            Optional<String> directory = Proc.link(session.pid(), "cwd")
                    .filter(it -> it.getBytes(StandardCharsets.UTF_8).length <= MAX_PATH_BYTES);
            Optional<String> program = Proc.link(session.pid(), "exe");
            if (directory.isPresent() && program.isPresent())
                all.add(new RSession.Location(session, directory.get(), program.get()));
        }
        return all;
    }

    /// If the process is the system's `rserver`, remembers the directory of its executable. The genuine `rsession`
    /// executable is in the same directory.
    private void recordInstallation(long pid) {
        var uid = Proc.uid(pid);
        if (uid.isEmpty()
                || uid.getAsInt() != self
                        && SystemAccounts.of(uid.getAsInt())
                                .filter(Account::isPersonal)
                                .isPresent()) return;
        Proc.link(pid, "exe")
                .map(Path::of)
                .filter(program -> program.endsWith(SERVER) && installations.size() < MAX_INSTALLATIONS)
                .ifPresent(
                        program -> installations.add(program.resolveSibling("").normalize()));
    }

    private Optional<RSession> verify(long pid) {
        Optional<ProcStat> stat =
                Proc.stat(pid).filter(it -> !it.isDead() && it.name().equals(SESSION));
        var uid = Proc.uid(pid);
        if (stat.isEmpty() || uid.isEmpty() || !isAllowed(uid.getAsInt())) return Optional.empty();
        boolean installed = Proc.link(pid, "exe")
                .map(Path::of)
                .filter(program -> program.endsWith(SESSION) && isInstalled(program))
                .isPresent();
        return installed ? Optional.of(new RSession(pid, stat.get().start(), boot, uid.getAsInt())) : Optional.empty();
    }

    private boolean isInstalled(Path program) {
        Path directory = program.getParent();
        return directory != null && installations.stream().anyMatch(known -> known.equals(directory));
    }

    private boolean isAllowed(int uid) {
        return separateUids ? SystemAccounts.of(uid).filter(Account::isPersonal).isPresent() : uid == self;
    }

    boolean isStillRunning(RSession session) {
        return session.boot().equals(boot)
                && verify(session.pid()).filter(session::equals).isPresent();
    }

    /// Sends a signal to the R process. Only SIGKILL and SIGSTOP also go to all descendants, because R
    /// manages its own children. If R has exited, nothing happens.
    public void signal(RSession session, Signal signal) throws IOException {
        if (!session.boot().equals(boot)) return;
        List<ProcStat> processTree = signal == Signal.KILL || signal == Signal.STOP ? processTree(session) : List.of();
        NativeCalls.signal(session.pid(), SessionSignals.number(signal), () -> isStillRunning(session));
        for (ProcStat child : processTree)
            if (child.pid() != session.pid())
                NativeCalls.signal(child.pid(), SessionSignals.number(signal), () -> isSame(child, session.uid()));
    }

    private static boolean isSame(ProcStat process, int uid) {
        return Proc.runsAs(process.pid(), uid)
                && Proc.stat(process.pid())
                        .filter(now -> now.start() == process.start())
                        .isPresent();
    }

    public RSession.Use use(RSession session) throws IOException {
        List<ProcStat> processTree = processTree(session);
        if (processTree.isEmpty()) throw new IOException("the rsession process " + session.pid() + " no longer exists");
        return new RSession.Use(Proc.usage(processTree), activity(session.uid()));
    }

    /// Returns the process and its descendants with the same uid, or an empty list if the process has exited.
    private List<ProcStat> processTree(RSession session) throws IOException {
        if (!isStillRunning(session)) return List.of();
        Map<Long, List<ProcStat>> children = new HashMap<>();
        List<ProcStat> processTree = new ArrayList<>();
        for (long pid : Proc.pids())
            Proc.stat(pid).filter(it -> !it.isDead()).ifPresent(stat -> {
                if (pid == session.pid()) processTree.add(stat);
                children.computeIfAbsent(stat.parent(), any -> new ArrayList<>())
                        .add(stat);
            });
        Set<Long> seen = new HashSet<>(Set.of(session.pid()));
        for (int i = 0; i < processTree.size() && processTree.size() < MAX_TREE_SIZE; i++)
            for (ProcStat child : children.getOrDefault(processTree.get(i).pid(), List.of()))
                if (Proc.runsAs(child.pid(), session.uid()) && seen.add(child.pid())) processTree.add(child);
        return processTree;
    }

    public String runWorkspaceScript(int uid, WorkspaceScript.Action action) throws IOException {
        Account account = SystemAccounts.of(uid)
                .filter(_ -> isAllowed(uid))
                .orElseThrow(() -> new IOException("uid " + uid + " is not a personal system account"));
        return runWorkspaceScript(account, action);
    }

    String runWorkspaceScript(Account account, WorkspaceScript.Action action) throws IOException {
        String directory = account.home().resolve(DATA_HOME).toString();
        Duration timeout = switch (action) {
            case PROTECT -> PROTECT_TIMEOUT;
            case DISCARD -> DISCARD_TIMEOUT;
            // A report must not hold up Carrel's startup, and the next session repeats its repairs.
            case REPORT -> READ_TIMEOUT;
        };
        return runAs(account, timeout, WorkspaceScript.TEXT, action.argument(), directory).stream()
                .findFirst()
                .orElse("");
    }

    // ---- Activity

    private Optional<Activity> activity(int uid) {
        Optional<Account> account = SystemAccounts.of(uid);
        if (account.isEmpty()) return Optional.empty();
        try {
            return newest(readProperties(account.get()), Instant.now());
        } catch (IOException unreadable) {
            log.debug("could not read the files of an rsession process uid={} cause={}", uid, unreadable.toString());
            return Optional.empty();
        }
    }

    private List<String> readProperties(Account account) throws IOException {
        Path directory = account.home().resolve(FILES);
        if (!separateUids && !Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return List.of();
        return runAs(account, READ_TIMEOUT, READ_PROPERTIES_SCRIPT, directory.toString());
    }

    private List<String> runAs(Account account, Duration timeout, String script, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>();
        if (separateUids) command.addAll(Setpriv.dropTo(account.uid(), account.gid()));
        command.addAll(List.of("/bin/sh", "-c", script, "carrel-look"));
        command.addAll(List.of(arguments));
        // The timeout prevents a hang if the user has replaced a file with a named pipe.
        return ChildProgram.isolated(command)
                .named("accessing RStudio's files")
                .runAsIo(timeout)
                .output()
                .lines()
                .toList();
    }

    /// Returns the activity of an account's most recently used R session. Only sessions whose status files say that
    /// they are running count.
    /// @param now the current time. Timestamps in the future are ignored.
    static Optional<Activity> newest(List<String> lines, Instant now) {
        Optional<Activity> newest = Optional.empty();
        Instant last = Instant.MIN;
        for (String line : lines) {
            String[] fields = line.split("\t", -1);
            // The properties are followed by the modification time of `executing`, and by a final tab.
            int count = RSessionProperties.FILES.size();
            if (fields.length != count + 2) continue;
            RSessionProperties properties = RSessionProperties.of(List.of(fields));
            if (!properties.isRunning()) continue;
            Optional<Instant> used = Stream.concat(properties.startedAt().stream(), seconds(fields[count]))
                    .filter(time -> !time.isAfter(now.plus(MAX_CLOCK_SKEW)))
                    .max(Comparator.naturalOrder());
            if (used.orElse(Instant.EPOCH).isBefore(last)) continue;
            last = used.orElse(Instant.EPOCH);
            newest = Optional.of(
                    new Activity(properties.isExecuting(), properties.isSaving(), used, properties.openProject()));
        }
        return newest;
    }

    private static Stream<Instant> seconds(String text) {
        return text.matches("[0-9]{1,11}") ? Stream.of(Instant.ofEpochSecond(Long.parseLong(text))) : Stream.empty();
    }
}
