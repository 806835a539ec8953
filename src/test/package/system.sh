# Shared by the package scenarios: a fresh Debian whose systemd runs in its own namespaces, without a network.
# The caller changes to the root of the checkout and sets $place, the directory that holds the systems.
# shellcheck shell=sh
: "${place:?}"
suite=
name=machine # the host name of the system that the functions below act on
# shellcheck disable=SC2034  # used by the callers
deb=$(find "$PWD/target" -maxdepth 1 -name 'carrel_*.deb' | sort -V | tail -n 1)
# shellcheck disable=SC2016  # apt's own variable
mirror=${MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' | grep -v security | head -n 1)}

# ---- a system and its systemd
fresh() { # $1: suite; $system becomes a copy
    [ -x "$place/$1/usr/bin/apt-get" ] ||
        debootstrap --variant=minbase --include=systemd-sysv,dbus,rpm,ca-certificates "$1" "$place/$1" "$mirror" >"$place/$1.log" 2>&1
    system=$place/$1.$name
    rm -rf "$system"
    cp -a "$place/$1" "$system"
}

# Groups of the second version of its own, also where this machine has the first. The kernel's settings are this machine's,
# and systemd leaves them alone where they can only be read.
groups='mount --make-rprivate / && mount -t tmpfs tmpfs /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup'
boot() {
    echo "$name" >"$system/etc/hostname"
    # shellcheck disable=SC2016,SC2086  # $with_emulation is a command prefix from emulation.sh
    unshare --mount sh -c "$groups"' && mkdir -p "/sys/fs/cgroup/$1" && echo $$ >"/sys/fs/cgroup/$1/cgroup.procs" &&
        shift && exec "$@"' sh "carrel-package-$$-$name" \
        ${with_emulation:-} unshare --cgroup --pid --mount --uts --net --ipc --fork --kill-child=KILL sh -c '
            mount --rbind "$1" "$1" && cd "$1" && ip link set lo up &&
            mount -t proc proc proc && mount --bind -o ro proc/sys proc/sys &&
            mount -t sysfs -o ro sysfs sys && mount -t cgroup2 none sys/fs/cgroup &&
            mount -t tmpfs tmpfs run && mount -t tmpfs tmpfs dev && mkdir dev/shm dev/pts && mount -t devpts -o ptmxmode=666 devpts dev/pts &&
            for node in null zero full random urandom tty; do touch dev/$node && mount --bind /dev/$node dev/$node; done &&
            ln -s pts/ptmx dev/ptmx && ln -s /proc/self/fd dev/fd &&
            exec chroot . env -i container=test ${QEMU_CPU:+QEMU_CPU=$QEMU_CPU} \
                /lib/systemd/systemd --show-status=0 ${QEMU_CPU:+systemd.setenv=QEMU_CPU=$QEMU_CPU}' sh "$system" >"$place/console" 2>&1 &
    machine=$!
    until_true 60 'systemd runs' inside systemctl is-active basic.target
}
inside() {
    first=$(pgrep -P "$machine") || return 1
    nsenter --target "$first" --all --root \
        env --chdir=/ -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root DEBIAN_FRONTEND=noninteractive \
        ${QEMU_CPU:+"QEMU_CPU=$QEMU_CPU"} "$@"
}
shut_down() {
    [ -n "$machine" ] || return 0
    kill -9 "$machine" 2>/dev/null || true
    machine=
    until_true 30 'its groups are gone' unshare --mount sh -c "$groups && find /sys/fs/cgroup/carrel-package-$$-$name -type d -delete"
}
machine=
trap shut_down EXIT
trap 'exit 130' INT TERM

# ---- what is looked at
until_true() { # seconds, what, command
    left=$1 what=$2
    shift 2
    until "$@" >/dev/null 2>&1; do
        left=$((left - 1))
        [ "$left" -gt 0 ] || { echo "not in time: $what" >&2; return 1; }
        sleep 1
    done
}

it() { # "sentence" command
    sentence=$1
    shift
    if "$@" >"$place/output" 2>&1; then return; fi
    printf 'FAILED on %s: %s\n' "$suite" "$sentence"
    tail -n 40 "$place/output" | sed 's/^/    /'
    exit 1
}
says() { # text command
    wanted=$1
    shift
    "$@" 2>&1 | tee "$place/said"
    grep -qF -- "$wanted" "$place/said"
}

# all processes of sessions; their groups are made by systemd
sessions() { inside sh -c 'find /sys/fs/cgroup/carrel.slice -name cgroup.procs -exec cat {} +'; }
