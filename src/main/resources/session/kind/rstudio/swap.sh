#!/bin/sh
# Exchanges R's saved state with one that was put away, so that a safe start has its own workspace (docs/adr/0148).
#   swap.sh PUT_AWAY_AS BRING_BACK      Both are directories in `workspaces`. R must not be running.
cd "$RSTUDIO_DATA_HOME" || exit
away=workspaces/$1 back=workspaces/$2 saved=suspended-session-data
mkdir -p "$away" || exit

# move FROM TO
move() {
    [ ! -d "$1" ] || [ -e "$2" ] || mv "$1" "$2"
}

# If the user has quit R, there is no session. RStudio then moves this directory into the new one (RSession.cpp).
current=suspended-session
for session in sessions/active/session-*; do [ ! -d "$session" ] || current=$session/$saved; done
move "$current" "$away/$saved"
move "$back/$saved" "$current"
# This directory has the state of an R that is being restarted.
move ctx "$away/ctx"
move "$back/ctx" ctx
[ ! -d "$back" ] || rmdir "$back"
