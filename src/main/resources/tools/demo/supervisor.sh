#!/bin/sh
# Runs one further node of the demo, and runs it again on request (ADR 132). This script keeps the privileges with which
# the demo was started. Its only action is to run the command in its arguments, which cannot change later.
#
# Input:  the demo's password, and then the line `start` for each run. The script exits when its input ends.
# Output: `started PID` and `exited STATUS`. The node's own output goes to standard error.
IFS= read -r password || exit
while read -r request; do
    [ "$request" = start ] || continue
    # A background job would ignore SIGINT, and so would its sessions.
    printf '%s\n' "$password" | /bin/sh -c 'echo "started $$"; exec "$@" >&2' carrel-node "$@"
    echo "exited $?"
done
