#!/bin/sh
# Prepares RStudio Server under the session's own uid, and then runs start.sh (PerSessionRserver).
#   find-rserver.sh SOCKET STATE RSERVER [ARGUMENT...]
socket=$1 state_name=$2 rserver=$3
shift 3
base=${0%/*} run=${socket%/*}

fail() {
    echo "carrel: $*" >&2
    exit 1
}

# Prints the options of rserver. Carrel's own arguments are left out, because an old version would reject them.
print_help() {
    is_from_app=true
    for argument; do
        shift
        [ "$argument" != --server-daemonize=0 ] || is_from_app=false
        if "$is_from_app"; then set -- "$@" "$argument"; fi
    done
    "$rserver" "$@" --help </dev/null 2>&1
}

if [ "$rserver" = rserver ] && ! command -v rserver >/dev/null; then rserver=/usr/lib/rstudio-server/bin/rserver; fi
command -v "$rserver" >/dev/null ||
    fail "could not find $rserver; use an image or a module that has RStudio Server, or set \`command\` to the path of rserver"
case $(print_help "$@") in
*--www-socket*) ;;
*--www-port*) fail "this RStudio Server cannot listen on a Unix socket; use version 2024.12 or later" ;;
esac
account=$(id -un 2>/dev/null) ||
    fail "could not find an account with uid $(id -u), which RStudio Server requires; add the account to /etc/passwd," \
        "or allow bind mounts if Carrel itself runs in a container"

# A site's own TMPDIR may be shared by all jobs on a compute node.
export TMPDIR="$base/tmp"
(umask 007 && printf %s "$account" >"$run/account.new" && mv "$run/account.new" "$run/account") || exit 1
exec /bin/sh "$base/start.sh" "$account" "$run" "$socket" "$state_name" '' "$rserver" "$@" --server-user="$account"
