#!/bin/sh
# When a program such as useradd replaces the machine's passwd file, the session's user has no name until Carrel has
# mounted a new copy (PasswdOverlay). This script waits for that copy, and prints what identifies it.
copy=${0%/*}/.passwd attempts=0
# shellcheck disable=SC3013  # POSIX has -ef since 2024, and shells have had it for much longer.
while [ -f "$copy" ] && ! [ /etc/passwd -ef "$copy" ] && [ $((attempts += 1)) -le 50 ]; do sleep 0.1; done
exec stat -L -c '%d %i %w' /etc/passwd 2>/dev/null
