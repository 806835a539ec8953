# shellcheck shell=sh
# Builds earlier releases for the long scenarios.

# Prints the directory that keeps downloads and builds for the next run. Session users must be able to read root's.
cache_directory() { # $1: the checkout
    if [ "$(id -u)" -eq 0 ]; then echo "${CARREL_TEST_CACHE:-/var/cache/carrel-tests}"; else echo "${CARREL_TEST_CACHE:-$1/target/cache}"; fi
}

# Runs a command that creates something which other scenarios may need at the same time.
locked() { # $1: the path that is created; then the command
    mkdir -p "${1%/*}"
    { flock 7 && shift && "$@" 7>&-; } 7>"$1.lock"
}

# Builds a released commit, and sets `older` to its directory.
build_release() { # $1: the checkout, $2: commit
    older=$(cache_directory "$1")/release-$2
    locked "$older" unpack_and_build "$@"
}

unpack_and_build() {
    if [ ! -d "$older" ]; then
        git -C "$1" cat-file -e "$2^{commit}" 2>/dev/null || die "this checkout lacks the release $2; run git fetch --unshallow"
        mkdir -p "$older.new"
        git -C "$1" archive "$2" | tar -x -C "$older.new"
        mv "$older.new" "$older"
    fi
    "$older/carrel" build
}
