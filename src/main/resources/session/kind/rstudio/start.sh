#!/bin/sh
# Runs RStudio Server for one session, and then waits until R has saved its workspace (PerSessionRserver).
#   start.sh ACCOUNT RUN_DIRECTORY SOCKET STATE SHARED_STATE RSERVER [ARGUMENT...]
# SOCKET is empty unless the gateway has another uid. The two states are directories below ~/.local/share.
# The names have a prefix, because assigning to one of the app's own variables would change it for R.
carrel_account=$1 carrel_run=$2 carrel_socket=$3 carrel_state=$4 carrel_shared=$5
shift 5
carrel_base=${0%/*}
export CARREL_RSTUDIO_TMP="$carrel_base/tmp/rstudio"

# COMPAT(0.10.0): Without root, Carrel 0.10.0 had one state for all apps. The first app that starts keeps that state.
state_directory() (
    own=$HOME/.local/share/$carrel_state shared=$HOME/.local/share/$carrel_shared
    if [ -n "$carrel_shared" ] && [ -d "$shared/sessions" ] && [ ! -d "$own" ]; then
        (set -C && echo "$carrel_state" >"$shared/carrel-app") 2>/dev/null
        [ "$(cat "$shared/carrel-app")" != "$carrel_state" ] || own=$shared
    fi
    printf %s "$own"
)

# Some versions exit if the machine's keys are unreadable, and an image may send the log to syslog.
configure_rserver() {
    for carrel_key in session-rpc-key secure-cookie-key; do
        tr -d '\n' </proc/sys/kernel/random/uuid >"$CARREL_RSTUDIO_TMP/rstudio/$carrel_key"
    done
    echo '[*]' >"$CARREL_RSTUDIO_TMP/logging.conf"
    export XDG_CONFIG_DIRS="$CARREL_RSTUDIO_TMP:${XDG_CONFIG_DIRS:-/etc}" RS_LOGGER_TYPE="${RS_LOGGER_TYPE:-stderr}" \
        RS_LOG_CONF_FILE="${RS_LOG_CONF_FILE:-$CARREL_RSTUDIO_TMP/logging.conf}"
}

RSTUDIO_DATA_HOME=$(state_directory)
CARREL_RSESSION=$(dirname "$(readlink -f "$(command -v "$1")")")/rsession
export USER="$carrel_account" LOGNAME="$carrel_account" RSTUDIO_DATA_HOME CARREL_RSESSION
if [ ! -d "$carrel_run" ]; then
    mkdir -m 700 "$carrel_run" || exit 1
    trap 'rm -rf "$carrel_run"' EXIT
fi
(umask 077 && mkdir -p "$CARREL_RSTUDIO_TMP/rstudio" "$CARREL_RSTUDIO_TMP/log" "$carrel_run/r/d") || exit 1
mkdir -p "$RSTUDIO_DATA_HOME/sessions/active"
export -p >"$CARREL_RSTUDIO_TMP/environment"
cat "$carrel_base/rsession.sh" >"$CARREL_RSTUDIO_TMP/rsession" && chmod 700 "$CARREL_RSTUDIO_TMP/rsession" || exit 1
configure_rserver

# A socket's path may have 107 bytes. Below its data directory, rserver needs 42 bytes for
# /rstudio-rserver/session-server-rpc.socket, and R needs /rstudio-rsession/ACCOUNT-d. An open directory has a short
# path in /proc, which is valid for as long as this script runs.
carrel_data=$carrel_run/r/d
if [ $((${#carrel_data} + 42)) -gt 107 ] || [ $((${#carrel_data} + 20 + ${#carrel_account})) -gt 107 ]; then
    exec 8<"$carrel_run/r"
    carrel_data=/proc/$$/fd/8/d
fi

trap : INT TERM HUP QUIT USR1 USR2
/bin/sh "$carrel_base/report.sh" $$ "$carrel_run" "$carrel_socket" </dev/null >/dev/null 2>&1 &
# rsession.sh may have to stop the server. In the background, the server would ignore SIGINT.
# shellcheck disable=SC2016  # The inner shell expands these variables.
/bin/sh -c 'echo $$ >"$0"; exec "$@"' "$CARREL_RSTUDIO_TMP/server.pid" \
    "$@" --server-data-dir="$carrel_data" --rsession-path="$CARREL_RSTUDIO_TMP/rsession"
carrel_status=$?

trap '' INT TERM HUP QUIT USR1 USR2
if carrel_pid=$(cat "$CARREL_RSTUDIO_TMP/r.pid" 2>/dev/null); then
    while kill -0 "$carrel_pid" 2>/dev/null; do sleep 0.1; done
    tail -q -n 5 "$CARREL_RSTUDIO_TMP"/log/*.log 2>/dev/null
    [ -n "${CARREL_TEMPORARY_HOME:-}" ] || /bin/sh "$carrel_base/workspace.sh" report "$RSTUDIO_DATA_HOME"
fi
kill -9 $! 2>/dev/null
if [ -f "$CARREL_RSTUDIO_TMP/keeps-dying" ]; then
    # RStudioDriver looks for this line.
    echo 'carrel: R keeps dying in a safe start'
    exit 1
fi
exit "$carrel_status"
