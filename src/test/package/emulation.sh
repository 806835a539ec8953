# An arm64 Debian 13 whose programs run under qemu-user, on this machine's kernel. The caller sources system.sh first.
# shellcheck shell=sh
: "${place:?}" "${mirror:?}"
export QEMU_CPU=cortex-a72 # the processor of a Raspberry Pi 4

# Since Linux 6.7, a user namespace can have its own binfmt_misc, so this machine's configuration does not change.
start_emulation() {
    if [ ! -x "$place/qemu-aarch64" ]; then
        rm -rf "$place/qemu"
        mmdebstrap --variant=extract --include=qemu-user trixie "$place/qemu" "$mirror"
        mv "$place/qemu/usr/bin/qemu-aarch64" "$place/"
        rm -rf "$place/qemu"
    fi
    unshare --user --mount sleep infinity &
    emulation=$!
    until_true 30 'the user namespace exists' grep -x sleep "/proc/$emulation/comm"
    for map in uid_map gid_map; do echo '0 0 4294967295' >"/proc/$emulation/$map"; done
    with_emulation="nsenter --target $emulation --user --mount"
    $with_emulation mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
    # The ELF header names the processor at offset 18.
    printf %s ":arm64:M:18:\\xb7\\x00::$place/qemu-aarch64:OFP" | $with_emulation tee /proc/sys/fs/binfmt_misc/register >/dev/null
}

# This machine's apt and dpkg download and unpack the packages, which is much faster. The guest's dpkg configures them.
bootstrap_arm64() { # directory
    root=$1
    set -- apt systemd-sysv dbus ca-certificates passwd debconf rsync openjdk-25-jre-headless r-cran-shiny
    [ ! -d "$root" ] || return 0
    rm -rf "$root.new"
    # shellcheck disable=SC2016  # mmdebstrap runs the hooks in a shell
    $with_emulation unshare --pid --fork --kill-child --mount-proc mmdebstrap --mode=root --architectures=arm64 \
        --variant=essential --skip=check/qemu --dpkgopt=force-unsafe-io \
        --customize-hook='APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install -qy --download-only '"$*" \
        --customize-hook='dpkg --root="$1" --log=/dev/null --force-architecture,depends,unsafe-io --no-triggers --unpack "$1"/var/cache/apt/archives/*.deb' \
        --customize-hook='chroot "$1" dpkg --configure --pending' \
        --customize-hook='cp "$1"/var/cache/apt/archives/openjdk-25-jre-headless_*.deb "$1/root/java.deb"' \
        trixie "$root.new" "$mirror"
    mv "$root.new" "$root"
}

# systemd cannot pass credentials to services under qemu-user. The masked units need a kernel of the guest's own, or only
# cost time.
adapt_systemd() { # directory
    units=$1/etc/systemd/system
    printf '[Service]\nImportCredential=\n' | install -D -m 644 /dev/stdin "$units/service.d/emulation.conf"
    for unit in dev-hugepages.mount sys-fs-fuse-connections.mount sys-kernel-debug.mount sys-kernel-tracing.mount \
        systemd-modules-load.service systemd-binfmt.service systemd-logind.service systemd-firstboot.service \
        getty.target timers.target; do
        ln -sf /dev/null "$units/$unit"
    done
}
