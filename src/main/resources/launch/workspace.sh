#!/bin/sh
# Reports or discards the workspace that RStudio has saved. R must not be running (WorkspaceScript).
#   workspace.sh report|discard RSTUDIO_DATA_HOME
# shellcheck disable=SC3013  # POSIX has -nt since 2024, and shells have had it for much longer.
cd "$2" 2>/dev/null || exit 0

if [ "$1" = discard ]; then
    # Unsaved documents and the command history are stored elsewhere, and are kept.
    exec rm -rf sessions/active/session-*/suspended-session-data suspended-session ctx
fi

latest=
for flag in sessions/active/session-*/properites/running; do
    if [ -f "$flag" ] && { [ -z "$latest" ] || [ "$flag" -nt "$latest" ]; }; then latest=$flag; fi
done
# RStudio deletes the session when the user quits R.
[ -n "$latest" ] || exit 0

# A forced suspension claims success even on a full disk (RSuspend.cpp). However, each save writes its time and
# `rversion` first, and replaces `environment` only when that file is complete.
saved=${latest%/properites/*}/suspended-session-data
if [ "$(head -c 1 "$latest")" = 0 ] && [ -s "$saved/environment" ] && [ -s "$saved/rversion" ] &&
    ! [ "$saved/rversion" -nt "$saved/environment" ] && ! [ "${latest%/*}/suspend_timestamp" -nt "$saved/environment" ]; then
    echo "carrel: the workspace was saved ($(stat -c %s "$saved/environment") bytes)"
else
    echo "carrel: the workspace was not saved"
fi
