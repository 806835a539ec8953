#!/bin/sh
# Reports R's activity and its open project, until the parent exits. Carrel cannot read the user's home, so it gets a
# copy of RStudio's status files (StateFiles).
#   report.sh PARENT_PID RUN_DIRECTORY SOCKET
# The stop signals are ignored, because Carrel must see that R is still saving.
trap '' INT TERM HUP QUIT USR1 USR2
parent=$1 run=$2 socket=$3 sessions=$RSTUDIO_DATA_HOME/sessions/active
umask 007

# Sets `line` without starting a process, because CPU usage would make the session look busy.
read_line() {
    line=
    [ ! -f "$1" ] || read -r line <"$1"
}

# update FILE TEXT
update() {
    read_line "$1"
    [ "$line" = "$2" ] || printf %s "$2" >"$1"
}

is_r_alive() {
    read_line "$CARREL_RSTUDIO_TMP/r.pid"
    [ -n "$line" ] && kill -0 "$line"
}

# hooks.R writes the port in hexadecimal. The state 01 is an established connection (proc_net(5)).
serves_unused_app() {
    read_line "$CARREL_RSTUDIO_TMP/app-port"
    [ -n "$line" ] && ! grep -q ": [0-9A-F]*:$line [0-9A-F:]* 01 " /proc/net/tcp /proc/net/tcp6
}

read_property() {
    if { [ "$2" = running ] && ! is_r_alive; } || { [ "$2" = executing ] && serves_unused_app; }; then line=0
    else read_line "$1/$2"; fi
}

copy_state() {
    for copy in "$run"/state/session-*; do
        if [ -d "$copy" ] && [ ! -d "$sessions/${copy##*/}" ]; then rm -rf "$copy"; fi
    done
    for source in "$sessions"/session-*/properites; do
        [ -d "$source" ] || continue
        copy=$run/state${source#"$sessions"}
        [ -d "$copy" ] || mkdir -p "$copy"
        # These are the files that RSessionProperties reads.
        for name in running executing last-used activity_state suspend_timestamp project; do
            read_property "$source" "$name"
            update "$copy/$name" "$line"
        done
    done
    read_line "$CARREL_RSTUDIO_TMP/exits"
    update "$run/exits" "$line"
}

# Offers a safe start while R seems to hang in the profile or the workspace that hooks.R has named (SafeStart).
offer_safe_start() {
    read_line "$CARREL_RSTUDIO_TMP/loading"
    if [ -n "$line" ]; then loading_seconds=$((${loading_seconds:-0} + 1)); else loading_seconds=0; fi
    case $line in "$HOME"/*) line="~${line#"$HOME"}" ;; esac
    if [ "$loading_seconds" -ge 30 ]; then update "$run/safe-start-offer" "$line"
    elif [ -f "$run/safe-start-offer" ]; then rm -f "$run/safe-start-offer"; fi
}

while kill -0 "$parent" && [ -n "$socket" ] && [ ! -S "$socket" ]; do sleep 0.1; done
while kill -0 "$parent"; do
    # rserver closes its socket to the gateway's group at some time after creating it.
    [ -z "$socket" ] || chmod 770 "$socket"
    copy_state
    offer_safe_start
    sleep 1
done
