#!/bin/sh
# Runs an editor, and runs it again as a safe start if it fails before it listens (SafeStart).
#   retry.sh SOCKET COMMAND...      SOCKET is empty if the editor listens on a port.
carrel_base=${0%/*} carrel_socket=$1
shift

carrel_accounts=$(/bin/sh "$carrel_base/accounts.sh")
if [ -z "${CARREL_SAFE_START:-}" ]; then
    [ -n "$carrel_socket" ] || exec "$@"
    # A stop signals all of the session's processes. This script must outlive the editor, which may still be saving.
    carrel_stopped=
    trap 'carrel_stopped=1' INT TERM HUP QUIT USR1 USR2
    for _ in 1 2 3 4 5; do
        "$@"
        carrel_status=$?
        # A status above 125 means that the program is missing or was killed. RStudio makes a safe start by itself.
        if [ "$carrel_status" = 0 ] || [ "$carrel_status" -gt 125 ] || [ -n "$carrel_stopped" ] ||
            [ -e "$carrel_socket" ] || [ -e "$CARREL_SAFE_REPORT" ]; then
            exit "$carrel_status"
        fi
        carrel_before=$carrel_accounts
        carrel_accounts=$(/bin/sh "$carrel_base/accounts.sh")
        [ -z "$carrel_stopped" ] || exit "$carrel_status"
        [ "$carrel_accounts" != "$carrel_before" ] || break
        echo "carrel: the machine's accounts changed while the editor was starting" >&2
    done
    trap - INT TERM HUP QUIT USR1 USR2
    echo "carrel: the editor exited with status $carrel_status while it was starting" >&2
fi

# shellcheck disable=SC2034  # safe.sh reads it.
carrel_cause=
# shellcheck source=/dev/null
. "$carrel_base/safe.sh"
exec "$@"
