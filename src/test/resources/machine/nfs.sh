#!/bin/sh
# Runs the kernel's NFS server in a booted test system, which mounts its own export over loopback.
# Sources: exports(5), rpc.mountd(8), rpc.nfsd(8)

start_nfs_server() {
    modprobe -a nfsd nfsv4
    mount -t nfsd nfsd /proc/fs/nfsd
    mkdir -p /var/lib/carrel/export /var/lib/nfs/v4recovery
    touch /var/lib/nfs/etab /var/lib/nfs/rmtab
    export_with root_squash --manage-gids # Debian's defaults
    rpc.nfsd --no-nfs-version 3 --grace-time 10 --lease-time 10 4
}

export_with() { # $1: an option of the export; then options of rpc.mountd
    exportfs -i -o "rw,fsid=0,no_subtree_check,$1" 127.0.0.1:/var/lib/carrel/export
    shift
    systemctl stop mountd 2>/dev/null
    # Like a server on another machine, this one keeps running during a shutdown.
    systemd-run -q --collect --unit=mountd -p DefaultDependencies=no -p Type=forking rpc.mountd --no-nfs-version 3 "$@"
    exportfs -f
    # After --manage-gids is turned off, the server stalls for about a minute. This request waits for the end of that.
    stat -f /srv/nfs-homes >/dev/null
}

mount_homes() { mount -t nfs4 127.0.0.1:/ /srv/nfs-homes; }

install_nfs() { # $1: a directory with Debian's packages
    for package in "$1"/*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x -C / --keep-directory-symlink --wildcards '*bin/*'
    done
    mkdir -p /lib/modules /srv/nfs-homes
    ln -s /usr/lib/uml/modules/* /lib/modules/
}

# The guest has no network device. This unit is ordered like Debian's networking.service, and cuts off NFS when it stops.
start_network() {
    systemd-run -q --unit=link --remain-after-exit -p DefaultDependencies=no -p Wants=network.target \
        -p 'Before=network.target shutdown.target' -p Conflicts=shutdown.target -p 'ExecStop=/usr/sbin/rpc.nfsd 0' true
}
