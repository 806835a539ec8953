#!/bin/sh
# Protects, reports or discards the workspace that RStudio has saved. R must not be running (WorkspaceScript).
#   workspace.sh protect|report|discard RSTUDIO_DATA_HOME
# shellcheck disable=SC3013  # POSIX has -nt and -ef since 2024, and shells have had them for much longer.
cd "$2" 2>/dev/null || exit 0

if [ "$1" = discard ]; then
    # Unsaved documents and the command history are stored elsewhere, and are kept.
    exec rm -rf sessions/active/session-*/suspended-session-data suspended-session ctx replaced-workspaces \
        workspaces/safe
fi

# An uncompressed file is a list, which ends with R's code for NULL (serialize.c).
is_complete() {
    case $(head -c 4 "$1" | LC_ALL=C tr -cd A-Z0-9) in
    RDX2 | RDX3) [ "$(tail -c 4 "$1" | od -An -tx1)" = ' 00 00 00 fe' ] ;;
    *) [ -s "$1" ] ;;
    esac
}

last_failed_restore() {
    grep -ahs reportDeferredDeserializationError log/rsession-*.log | sort | tail -n 1
}

# If R could not load its objects, RStudio goes on without them, and later saves over them. hooks.R prevents that, but
# it does not run in an attached server. A failure is logged (RInit.cpp), while Safe Mode shows only in the size.
keep_if_not_restored() {
    [ ! -f carrel-variables ] && [ -f "$1-previous" ] && ! [ "$1" -ef "$1-previous" ] || return 0
    if [ "$(last_failed_restore)" != "$(cat carrel-failed-restore)" ] ||
        [ "$(($(stat -c %s "$1") * 2))" -lt "$(stat -c %s "$1-previous")" ]; then
        mkdir -p replaced-workspaces &&
            mv --backup=numbered "$1-previous" "replaced-workspaces/$(date -r "$1-previous" +%F-%H%M%S).RData"
    fi
}

# R ignores a failure to write the last block, so on a full disk it replaces a good file with a truncated one. While R
# runs, a second link keeps the good file.
for file in sessions/active/session-*/suspended-session-data/environment; do
    [ -f "$file" ] || continue
    if is_complete "$file"; then
        keep_if_not_restored "$file" && rm -f "$file-previous"
    else
        mv -f "$file-previous" "$file"
    fi
    [ "$1" != protect ] || ! is_complete "$file" || ln "$file" "$file-previous"
done 2>/dev/null
if [ "$1" = protect ]; then
    [ ! -d log ] || last_failed_restore >carrel-failed-restore
    exit 0
fi
# This runs at the end of a session, so that a user who returns after a long time still finds the file.
[ ! -d replaced-workspaces ] || find replaced-workspaces -type f -ctime +30 -delete

latest=
for flag in sessions/active/session-*/properites/running; do
    if [ -f "$flag" ] && { [ -z "$latest" ] || [ "$flag" -nt "$latest" ]; }; then latest=$flag; fi
done
# RStudio deletes the session when the user quits R.
[ -n "$latest" ] || exit 0

# A forced suspension claims success even on a full disk (RSuspend.cpp). However, each save writes its time and
# `rversion` first, and replaces `environment` last.
saved=${latest%/properites/*}/suspended-session-data
if [ "$(head -c 1 "$latest")" = 0 ] && is_complete "$saved/environment" 2>/dev/null && [ -s "$saved/rversion" ] &&
    ! [ "$saved/rversion" -nt "$saved/environment" ] && ! [ "${latest%/*}/suspend_timestamp" -nt "$saved/environment" ]; then
    echo "carrel: the workspace was saved ($(stat -c %s "$saved/environment") bytes)"
else
    echo "carrel: the workspace was not saved"
fi
