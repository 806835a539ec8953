package org.carrel.launch.root.processes;

/// The shell scripts that wrap a session's program. They use POSIX sh, which every machine has and which needs only
/// about 1 MB.
final class Shim {
    /// The first line that the shim writes to standard error.
    static final String STARTED = "carrel-shim-began";

    /// The shim writes this line before it runs a login shell. If no line follows, a login script has exited.
    static final String LOGIN = "carrel-shim-login";

    /// The last line that the shim writes to standard error before redirecting it to the session's log.
    static final String READY = "carrel-shim-ready";

    /// A script that prepares a session's process with the launcher's privileges. The script opens the exit status
    /// file, joins the cgroups, sets limits and executes the command. It also raises the process's out-of-memory
    /// (OOM) score, which works without root.
    ///
    /// The arguments are the exit status file, the colon-separated cgroup files, the OOM score and the command.
    static final String SETUP_SCRIPT = """
            echo %s >&2
            exec 3>>"$1" || exit 97
            old=$IFS; IFS=:
            for group in $2; do { echo $$ >"$group"; } 2>/dev/null; done
            IFS=$old
            { echo "$3" >/proc/self/oom_score_adj; } 2>/dev/null
            umask 022
            ulimit -c 0 2>/dev/null
            ulimit -n 8192 2>/dev/null || ulimit -n "$(ulimit -H -n)" 2>/dev/null
            shift 3
            exec "$@"
            """.formatted(STARTED);

    /// A script that executes a command in the environment of a personal system account's login shell. The
    /// arguments are the shell and the command.
    ///
    /// Carrel reads the progress of the launch from standard error. The script discards the login shell's own
    /// output, which would interfere with those messages.
    static final String LOGIN_SCRIPT = """
            echo %s >&2
            shell=$1
            shift
            exec 4>&1 5>&2 >/dev/null 2>&1
            exec "$shell" -l -c 'exec "$@" >&4 2>&5 4>&- 5>&-' carrel-login "$@"
            """.formatted(LOGIN);

    /// Like `LOGIN_SCRIPT`, but reads only the machine's profile (ADR 148).
    static final String SAFE_LOGIN_SCRIPT = """
            echo "carrel: skipped the user's login script"
            shell=$1
            shift
            exec 4>&1 5>&2 >/dev/null 2>&1
            exec "$shell" -c '[ ! -r /etc/profile ] || . /etc/profile
            exec "$@" >&4 2>&5 4>&- 5>&-' carrel-login "$@"
            """;

    /// A script that runs the session's program as the session's user, and records the exit status. The arguments
    /// are the umask (may be empty), the working directory, the socket directory (may be empty) and the command.
    ///
    /// The program runs in the foreground, because background jobs ignore SIGINT. With `trap :`, the script
    /// survives signals to its process group, and the program still gets the default signal handlers.
    ///
    /// A user's own umask may deny the gateway's group access to the program's socket. If a socket directory is
    /// given, the script therefore waits for the socket and makes it group-writable.
    ///
    /// The cgroup's counters may vanish with this script, because systemd removes an empty scope. If the kernel
    /// has killed a process, the script therefore writes them after the status; see `SessionCgroups`.
    static final String SUPERVISE_SCRIPT = """
            [ -z "$1" ] || umask "$1"
            cd -- "$2" || exit 98
            unset OLDPWD
            sockets=$3
            shift 3
            open_socket() {
              tries=0
              while [ $tries -lt 3000 ]; do
                for socket in "$sockets"/*; do [ ! -S "$socket" ] || { chmod g+w "$socket"; return; }; done
                tries=$((tries + 1))
                sleep 0.2
              done
            }
            command -v -- "$1" >/dev/null || { echo "the program $1 was not found or is not executable" >&2; exit 99; }
            trap : INT TERM HUP QUIT USR1 USR2
            echo %s >&2
            exec 2>&1
            [ -z "$sockets" ] || open_socket 3>&- &
            "$@" 3>&-
            status=$?
            group= limit=0 hits=0 kills=0
            {
              while IFS=: read -r number controller path; do
                case $controller:$path in
                :*/carrel[/-]"$CARREL_SESSION"* | memory:*/carrel[/-]"$CARREL_SESSION") group=/sys/fs/cgroup/$controller$path ;;
                esac
              done </proc/self/cgroup
              for file in memory.events memory.oom_control; do
                while read -r name count; do
                  case $name in oom) hits=$count ;; oom_kill) kills=$count ;; esac
                done <"$group/$file"
              done
              read -r limit <"$group/memory.max"
            } 2>/dev/null
            [ "$kills" = 0 ] || status="$status $kills $hits $limit $group"
            printf '%%s\\n' "$status" >&3
            """.formatted(READY);

    private Shim() {}
}
