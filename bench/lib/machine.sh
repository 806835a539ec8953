# shellcheck shell=sh
# A small server for bench/class: a cgroup with a memory limit, a swap file, two cores and a private network.
#
# The cgroup `machine` has the limit, and the server starts in `machine/server`. The clients run in `clients`, outside
# the limit. Every process of a run is therefore in a cgroup of that run, and can be ended even if it was orphaned.

# The run's CPU weight as a multiple of the default, so that other programs disturb it less.
CPU_WEIGHT=20
work='' groups='' memory_group=''

create_machine() { # $1: MiB of memory, $2: MiB of swap
    work=$(mktemp -d /var/tmp/class.XXXXXX)
    chmod 755 "$work"
    if [ -e /sys/fs/cgroup/cgroup.controllers ]; then create_v2_groups "$@"; else create_v1_groups "$@"; fi
    [ "$2" -gt 0 ] || return 0
    (umask 077 && fallocate -l "$2M" "$work/swap")
    mkswap -q "$work/swap"
    swapon --priority 32767 "$work/swap"
}

create_group() { # $1: parent
    group=$1/${work##*/}
    groups="$groups $group"
    mkdir -p "$group/machine/server" "$group/clients"
}

create_v1_groups() {
    for controller in cpu pids memory; do
        create_group "/sys/fs/cgroup/$controller$(awk -F: -v c="$controller" '$2 ~ "(^|,)" c "(,|$)" { print $3 }' /proc/self/cgroup)"
        [ $controller != cpu ] || echo $((CPU_WEIGHT * 1024)) >"$group/cpu.shares"
    done
    memory_group=$group/machine
    echo "$1M" >"$memory_group/memory.limit_in_bytes"
    echo "$(($1 + $2))M" >"$memory_group/memory.memsw.limit_in_bytes"
    [ "$2" -gt 0 ] || echo 0 >"$memory_group/server/memory.swappiness"
}

create_v2_groups() {
    create_group /sys/fs/cgroup
    memory_group=$group/machine
    for parent in /sys/fs/cgroup "$group" "$memory_group"; do echo '+cpu +pids +memory' >"$parent/cgroup.subtree_control"; done
    echo $((CPU_WEIGHT * 100)) >"$group/cpu.weight"
    echo "$1M" >"$memory_group/memory.max"
    echo "$2M" >"$memory_group/memory.swap.max"
}

# A cached file is charged to the cgroup that read it first, which must be the measured one.
evict_files() { # $1: directory
    python3 - "$1" <<'END'
import os, pathlib, sys
for path in filter(pathlib.Path.is_file, pathlib.Path(sys.argv[1]).rglob("*")):
    with path.open() as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
END
}

# Hides systemd, which would move Carrel's sessions out of the cgroup. Waits in the background, so that traps run.
run_client() {
    # shellcheck disable=SC2016  # The inner shell expands the variables.
    MACHINE_GROUPS=$groups taskset -c 0,1 unshare --net --mount sh -ec '
        for group in $MACHINE_GROUPS; do echo $$ >"$group/clients/cgroup.procs"; done
        ip link set lo up
        [ ! -d /run/systemd/system ] || mount -t tmpfs none /run/systemd
        exec "$@"' sh "$@" --work "$work" --group "$memory_group" &
    wait $!
}

remove_group() {
    for _ in $(seq 300); do
        # shellcheck disable=SC2038  # The pipe carries PIDs, not file names.
        find "$1" -name cgroup.procs -exec cat {} + 2>/dev/null | xargs -r kill -KILL 2>/dev/null || true
        find "$1" -depth -type d -exec rmdir {} + 2>/dev/null || true
        [ -d "$1" ] || return 0
        sleep 0.2
    done
    say "could not remove the cgroup $1"
}

remove_machine() {
    [ -n "$work" ] || return 0
    for group in $groups; do remove_group "$group"; done
    ! grep -qF "$work/swap" /proc/swaps || swapoff "$work/swap"
    rm -rf "$work"
    work='' groups=''
}
