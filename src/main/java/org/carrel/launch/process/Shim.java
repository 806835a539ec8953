package org.carrel.launch.process;

/// The shell that stands between Carrel and a program. POSIX sh, because every machine has one and it costs 1 MB.
final class Shim {
    /// Names the session in the environment of each of its processes. Never believed without the uid.
    static final String MARKER = "CARREL_SESSION";

    /// written on standard error as the first thing
    static final String BEGAN = "carrel-shim-began";

    /// written on standard error as the last thing before the program's own output goes to the log
    static final String READY = "carrel-shim-ready";

    /// With the launcher's own rights: opens the file for the exit status, joins the cgroups, sets limits, then
    /// becomes the next program. Arguments: exit file, files of cgroups to join (colons between), command. Raising
    /// one's own score for the kernel's memory killer needs no privilege.
    static final String BEFORE = """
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
            """.formatted(BEGAN);

    /// As a person: takes what their login shell makes of the environment, and becomes the next program. What the shell
    /// says meanwhile is dropped, since a start tells by standard error how far it is. Arguments: shell, command.
    static final String LOGIN = """
            shell=$1
            shift
            exec 4>&1 5>&2 >/dev/null 2>&1
            exec "$shell" -l -c 'exec "$@" >&4 2>&5 4>&- 5>&-' carrel-login "$@"
            """;

    /// With the session's rights: runs the program in the foreground (a shell starts background jobs deaf to INT)
    /// and writes its status. `trap :` keeps the shim alive when its whole group is signalled; the program gets the
    /// default back. A socket that a person's umask closes is opened to its group, the gateway's, as soon as it is
    /// there. Arguments: umask or nothing, directory, where sockets are to be opened or nothing, command.
    static final String AROUND = """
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
