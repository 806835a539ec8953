package org.carrel.launch.process;

/// The shell scripts that wrap a session's program. They use POSIX sh, which every machine has and which needs only
/// about 1 MB.
final class Shim {
    /// The environment variable that contains the session ID in each of the session's processes. It is trusted only
    /// together with the uid.
    static final String MARKER = "CARREL_SESSION";

    /// The first line that the shim writes to standard error.
    static final String STARTED = "carrel-shim-began";

    /// The last line that the shim writes to standard error before redirecting it to the session's log.
    static final String READY = "carrel-shim-ready";

    /// A script that runs with the launcher's privileges. It opens the exit status file, joins the cgroups, sets
    /// limits and executes the command. Raising its own OOM score needs no privileges. The arguments are the exit
    /// status file, the colon-separated cgroup files and the command.
    static final String SETUP_SCRIPT = """
            echo %s >&2
            exec 3>>"$1" || exit 97
            old=$IFS; IFS=:
            for group in $2; do { echo $$ >"$group"; } 2>/dev/null; done
            IFS=$old
            { echo 500 >/proc/self/oom_score_adj; } 2>/dev/null
            umask 022
            ulimit -c 0 2>/dev/null
            ulimit -n 8192 2>/dev/null || ulimit -n "$(ulimit -H -n)" 2>/dev/null
            shift 2
            exec "$@"
            """.formatted(STARTED);

    /// A script for personal accounts that executes the command with the environment of the user's login shell. The
    /// login shell's output is discarded, because standard error reports the progress of the launch. The arguments
    /// are the shell and the command.
    static final String LOGIN_SCRIPT = """
            shell=$1
            shift
            exec 4>&1 5>&2 >/dev/null 2>&1
            exec "$shell" -l -c 'exec "$@" >&4 2>&5 4>&- 5>&-' carrel-login "$@"
            """;

    /// A script that runs the program with the session's privileges and records its exit status. The program runs
    /// in the foreground, because background jobs ignore SIGINT. `trap :` keeps the shim alive when its process
    /// group is signaled, while the program gets the default handlers.
    ///
    /// If a socket directory is given, the socket is made writable for the gateway's group as soon as it exists,
    /// because a personal umask may prevent that. The arguments are the umask (may be empty), the working
    /// directory, the socket directory (may be empty) and the command.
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
            echo $? >&3
            """.formatted(READY);

    private Shim() {}
}
