# shellcheck shell=sh disable=SC2154  # run.sh and src/build/lint/run set the options
# The Debian packages that the tests use, and their installation.

# first tier that needs it | package | command that succeeds if it is installed | what the tests use it for
PACKAGES='default|r-base-core|have Rscript|R
default|r-cran-shiny|has_r_package shiny|Shiny apps
default|r-cran-rmarkdown|has_r_package rmarkdown|R Markdown documents
default|r-cran-irkernel|has_r_package IRkernel|the R kernel for Jupyter
default|r-cran-rserve|has_r_package Rserve|Rserve
default|jupyter-notebook|test -x /usr/bin/jupyter-notebook|Jupyter notebooks
default|chromium|have chromium|browser tests
default|chromium-headless-shell|have chromium-headless-shell|browser tests that open many pages
default|bubblewrap|have bwrap|session isolation
default|rsync|have rsync|replicas of home directories
default|curl|have curl|requests made as other users
default|python3|test -x /usr/bin/python3|PAM sessions
default|git|have git|apps from Git repositories
default|perl|test -x /usr/bin/perl|the relay for apps that listen on a TCP port
default|procps|have ps|process listings
default|iproute2|have ip|network namespaces
default|nftables|test -x /usr/sbin/nft|private loopback ports
default|shellcheck|have shellcheck|linting shell scripts
default|rpm|have rpmbuild|building the .rpm package
default|nodejs|have node|linting JavaScript
default|npm|have npm|installing the JavaScript linters
full|mypy|have mypy|checking the types of Python scripts
full|libperl-critic-perl|have perlcritic|linting Perl scripts
full|r-cran-lintr|has_r_package lintr|linting R scripts
full|r-cran-rsconnect|has_r_package rsconnect|the publishing client for R
full|r-cran-rsclient|has_r_package RSclient|the Rserve client for R
full|libstatistics-r-io-perl|test -e /usr/share/perl5/Statistics/R/IO/Rserve.pm|the Rserve client for Perl
full|nginx|test -x /usr/sbin/nginx|a reverse proxy in front of Carrel
full|haproxy|test -x /usr/sbin/haproxy|a reverse proxy in front of Carrel
full|apache2-bin|test -x /usr/sbin/apache2|a reverse proxy in front of Carrel
full|age|test -x /usr/bin/age|opening a backup without Carrel
full|strace|have strace|counting the system calls of a request
full|python3-pip|test -d /usr/lib/python3/dist-packages/pip|personal Python packages
full|python3-venv|has_file /usr/lib/python3*/ensurepip|installing the workbench with pip
full|python3-django|test -d /usr/lib/python3/dist-packages/django|a Python web app
full|python3-werkzeug|test -d /usr/lib/python3/dist-packages/werkzeug|a published Python API
full|openssh-client|have ssh|SSH from a session
full|dropbear-bin|test -x /usr/sbin/dropbear|an SSH server
full|postgresql|has_file /usr/lib/postgresql/*/bin/initdb|the shared usage ledger
full|slapd|test -x /usr/sbin/slapd|an LDAP server
full|pebble|test -x /usr/bin/pebble|an ACME certificate authority
full|docker.io|test -x /usr/sbin/dockerd|sessions in containers
full|docker-registry|test -x /usr/bin/docker-registry|a local image registry
full|tini|have tini|the init process of containers
full|busybox-static|test -x /bin/busybox|a small container image
full|iptables|test -x /usr/sbin/iptables|simulated packet loss
full|libfaketime|has_file /usr/lib/*/faketime/libfaketimeMT.so.1|simulated clock jumps
full|systemd|test -x /usr/bin/systemd-analyze|testing the service unit
full|dbus|test -x /usr/bin/dbus-daemon|systemd in a booted test system
full|e2fsprogs|test -x /usr/sbin/mkfs.ext4|the disks of a booted test system and of power cuts
full|user-mode-linux|have linux.uml|the kernel of a booted test system'
APT_UPDATE_ATTEMPTS=4

is_root() { [ "$(id -u)" -eq 0 ]; }
has_file() { [ -e "$1" ]; }
has_r_package() { have Rscript && Rscript --default-packages=NULL -e "find.package('$1')" >/dev/null 2>&1; }
apt() { DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=300 --no-install-recommends "$@"; }

missing_packages_of() { # $1: default or full
    printf '%s\n' "$PACKAGES" | while IFS='|' read -r first_tier package check _; do
        [ "$1" = full ] || [ "$first_tier" = default ] || continue
        $check </dev/null || printf '%s ' "$package"
    done
}

need_packages_of() { # $1: default or full
    missing=$(missing_packages_of "$1")
    [ -n "$missing" ] || return 0
    # shellcheck disable=SC2086  # a list of packages
    if install_packages $missing; then
        missing=$(missing_packages_of "$1")
        [ -z "$missing" ] || die "these packages are still missing after the installation: $missing"
    elif [ -n "$require_all" ] || [ -z "$install" ]; then
        die 'install them first, or run ./carrel test --quick, which does not need them'
    else
        say 'the tests that need them will be skipped'
    fi
}

# For a long scenario or a linter, which cannot run without its packages.
need_packages() {
    missing=''
    for package; do
        dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing="$missing $package"
    done
    # shellcheck disable=SC2086  # a list of packages
    [ -z "$missing" ] || install_packages $missing || die 'install them first'
}

# Fails, and prints the command for root, if this run may not install anything.
install_packages() {
    if [ -z "$install" ] || ! is_root || ! have apt-get; then
        say "the tests need packages that are not installed. To install them, run as root:"
        say "  apt-get install --no-install-recommends $*"
        return 1
    fi
    say "installing packages that the tests need: $*"
    mkdir -p "$TARGET"
    attempt=1
    until apt update >"$TARGET/apt.log" 2>&1; do
        if [ "$attempt" -ge "$APT_UPDATE_ATTEMPTS" ]; then
            tail -n 5 "$TARGET/apt.log" >&2
            say "apt-get update failed $attempt times; continuing with the existing package lists"
            break
        fi
        say "apt-get update failed; trying again in $((attempt * 5)) s"
        sleep $((attempt * 5))
        attempt=$((attempt + 1))
    done
    # man-db's trigger can take minutes, and does nothing without its flag file. SystemPackages uses the same hooks.
    flag=/var/lib/man-db/auto-update
    with_progress 'installing with apt-get' "$TARGET/apt.log" apt \
        -o "DPkg::Pre-Invoke::=mv $flag $flag.carrel 2>/dev/null || true" \
        -o "DPkg::Post-Invoke::=mv $flag.carrel $flag 2>/dev/null || true" install "$@"
}
