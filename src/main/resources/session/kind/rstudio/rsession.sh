#!/bin/sh
# rserver runs a copy of this script whenever it needs an R process. The copy is in CARREL_RSTUDIO_TMP (start.sh).
carrel_base=${0%/tmp/rstudio/*}

# rserver drops most of the session's variables. Those that it sets must win, because they say where R's libraries are.
unset HOME SHELL XDG_CONFIG_DIRS RS_LOGGER_TYPE
carrel_from_rserver=$(export -p)
# shellcheck source=/dev/null
. "${0%/*}/environment"
eval "$carrel_from_rserver"
# R's standard error becomes the user's console, so R logs to a file.
export RS_LOGGER_TYPE="${RS_LOGGER_TYPE:-file}" RS_LOG_DIR="${RS_LOG_DIR:-$CARREL_RSTUDIO_TMP/log}" \
    RS_LOG_CONF_FILE="${RS_LOG_CONF_FILE:-$CARREL_RSTUDIO_TMP/logging.conf}"

clean_up_after_previous_r() (
    cd "$CARREL_RSTUDIO_TMP" || return
    tail -q -n 5 log/*.log >&2 2>/dev/null
    rm -f log/*.log app-port
    exits=$(cat exits 2>/dev/null)
    echo $((${exits:-0} + 1)) >exits
)

# On an overloaded machine, rserver gives up on an R that is still starting, and asks for another one. During a restart,
# the previous R may need a moment to exit.
await_previous_r() (
    pid=$(cat "$CARREL_RSTUDIO_TMP/r.pid" 2>/dev/null) || return 0
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        kill -0 "$pid" 2>/dev/null || return 0
        sleep 1
        pid=$(cat "$CARREL_RSTUDIO_TMP/r.pid")
    done
    return 1
)

# The file `loading` exists while R starts, and while it loads a workspace (hooks.R). If R died meanwhile, the next R
# would die too, so the rest of the session is a safe start. The file `safe` then names the cause.
fall_back_after_death_in_load() (
    cd "$CARREL_RSTUDIO_TMP" && cause=$(cat loading 2>/dev/null) || return
    case $cause in
    */environment)
        # Later sessions must not load this workspace either. hooks.R tells the user where it is.
        mkdir -p "$RSTUDIO_DATA_HOME/workspaces" &&
            kept=$(mktemp -d "$RSTUDIO_DATA_HOME/workspaces/unrestored-XXXXXX")/suspended-session-data &&
            mkdir "$kept" && mv "$cause" "$kept" && rm -f "$cause-previous" && cause=$kept/environment
        ;;
    esac
    echo "carrel: R died while it was loading ${cause:-its startup files}" >&2
    # Carrel fails a start after two exits. The first safe R must get its turn even if R has restarted before.
    [ -f safe ] || rm -f exits
    printf %s "$cause" >safe
    rm -f loading
)

# R also dies before its profiles if its user has no name for a moment (accounts.sh). Five such deaths do not count.
excuse_death_during_account_change() (
    cd "$CARREL_RSTUDIO_TMP" && [ -f loading ] && [ ! -s loading ] && [ "$carrel_accounts" != "$(cat accounts)" ] &&
        echo >>excused && [ "$(wc -l <excused)" -le 5 ]
)

# After a normal R and two safe ones, or three safe ones, the user's files are not the cause. start.sh says so.
end_session_if_r_keeps_dying() {
    carrel_deaths=$CARREL_RSTUDIO_TMP/deaths
    if [ -f "$CARREL_RSTUDIO_TMP/loading" ]; then echo >>"$carrel_deaths"; else true >"$carrel_deaths"; fi
    [ "$(wc -l <"$carrel_deaths")" -ge 3 ] || return 0
    touch "$CARREL_RSTUDIO_TMP/keeps-dying"
    kill "$(cat "$CARREL_RSTUDIO_TMP/server.pid")"
    exit 1
}

has_saved_state() (
    cd "$RSTUDIO_DATA_HOME" || return
    for state in sessions/active/session-*/suspended-session-data suspended-session ctx/*; do
        [ ! -d "$state" ] || return 0
    done
    return 1
)

# Prints the machine's preferences with more defaults. RStudio reads its option for the profile only after R has
# started (UserPrefsComputedLayer.cpp).
print_preferences() (
    IFS=:
    for directory in ${XDG_CONFIG_DIRS:-} /etc; do
        machine=$(cat "$directory/rstudio/rstudio-prefs.json" 2>/dev/null) && break
    done
    # RStudio would save each terminal's variables in the home.
    [ -z "${CARREL_SECRET_NAMES:-}" ] || machine=$(with_default "$machine" terminal_track_environment false)
    with_default "$machine" run_rprofile_on_resume true
)

# with_default JSON NAME VALUE
with_default() {
    case $1 in
    *"\"$2\""*) printf %s "$1" ;;
    *'"'*) printf '{"%s": %s, %s' "$2" "$3" "${1#*\{}" ;;
    *) printf '{"%s": %s}\n' "$2" "$3" ;;
    esac
}

# Only one copy of this script may decide to start R. Any other failure than a held lock must not prevent the start.
exec 9<"$0"
flock -n 9 2>/dev/null || [ $? != 1 ] || exit 0
await_previous_r || exit 0
carrel_skipped=$RSTUDIO_DATA_HOME/workspaces/skipped
carrel_accounts=$(/bin/sh "$carrel_base/accounts.sh")
if excuse_death_during_account_change; then
    echo "carrel: the machine's accounts changed while R was starting" >&2
elif [ -f "$CARREL_RSTUDIO_TMP/r.pid" ]; then
    end_session_if_r_keeps_dying
    fall_back_after_death_in_load
    clean_up_after_previous_r
else
    if [ -d "$carrel_skipped" ]; then
        /bin/sh "$carrel_base/swap.sh" safe skipped
        export CARREL_FOLLOWS_SAFE_START=1
    fi
    /bin/sh "$carrel_base/resume.sh"
fi
if [ -n "${CARREL_SAFE_START:-}" ] || [ -f "$CARREL_RSTUDIO_TMP/safe" ]; then
    [ -d "$carrel_skipped" ] || /bin/sh "$carrel_base/swap.sh" skipped safe
    # hooks.R deletes this file. If it remains, the state of an earlier safe start may have made R die or hang.
    carrel_unfinished=$RSTUDIO_DATA_HOME/carrel-safe-unfinished
    if [ -f "$carrel_unfinished" ] && has_saved_state; then
        /bin/sh "$carrel_base/swap.sh" "unrestored-$(date +%s)-$$" none
    fi
    touch "$carrel_unfinished"
    # shellcheck disable=SC2034  # safe.sh reads it.
    carrel_cause=$(cat "$CARREL_RSTUDIO_TMP/safe" 2>/dev/null)
    # shellcheck source=/dev/null
    . "$carrel_base/safe.sh"
    # An R without a saved state would load .RData. RStudio rejects an option that is given twice.
    case " $* " in *' --r-restore-workspace'*) ;; *) has_saved_state || set -- "$@" --r-restore-workspace 0 ;; esac
fi
/bin/sh "$carrel_base/workspace.sh" protect "$RSTUDIO_DATA_HOME"
# A killed R leaves this flag set, and the next R does not write it before its first command.
for carrel_flag in "$RSTUDIO_DATA_HOME"/sessions/active/session-*/properites/executing; do
    [ ! -f "$carrel_flag" ] || printf 0 >"$carrel_flag"
done
echo "$carrel_accounts" >"$CARREL_RSTUDIO_TMP/accounts"
echo $$ >"$CARREL_RSTUDIO_TMP/r.pid"
exec 9<&-

# RStudio does not recognize Carrel's control groups. Its gauge and its warning then use RLIMIT_RSS, which Linux does
# not enforce (LinuxResources.cpp).
carrel_limit=$(cat "$carrel_base/memory-limit-kib" 2>/dev/null)
# shellcheck disable=SC3045 # dash, Bash and BusyBox all have these options.
if [ "${carrel_limit:-0}" != 0 ] && ulimit -S -m "$carrel_limit" 2>/dev/null; then
    # RStudio counts shared memory once for each forked R, so it must not stop the session. Old versions never do.
    ! grep -qsF allow-over-limit-sessions "$CARREL_RSESSION" || set -- "$@" --allow-over-limit-sessions 1
fi

# R always runs the file in R_TESTS (base/R/Rprofile), so the site's and the user's profiles stay untouched.
export R_TESTS="$carrel_base/hooks.R"
# RStudio's Safe Mode skips the restore, and would then save an empty workspace over the user's objects.
case " $* " in *' --r-restore-workspace'[\ =]'0 '*) export CARREL_SAFE_MODE=1 ;; esac
# The saved library paths are dropped, so a project's profile, such as renv's, must set its own again.
mkdir -p "$CARREL_RSTUDIO_TMP/defaults/rstudio" &&
    print_preferences >"$CARREL_RSTUDIO_TMP/defaults/rstudio/rstudio-prefs.json" &&
    export XDG_CONFIG_DIRS="$CARREL_RSTUDIO_TMP/defaults${XDG_CONFIG_DIRS:+:$XDG_CONFIG_DIRS}"
# A suspended R saves its variables in the home, and from there they would reach snapshots and backups.
[ -z "${CARREL_SECRET_NAMES:-}" ] || set -- "$@" --session-ephemeral-env-vars "$CARREL_SECRET_NAMES"
# R reads .Renviron, and RStudio reads its preferences, before hooks.R can create this file.
touch "$CARREL_RSTUDIO_TMP/loading"
exec "$CARREL_RSESSION" "$@" --session-rprofile-on-resume-default 1
