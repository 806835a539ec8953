# shellcheck shell=sh
# Builds the program in a checkout when its sources have changed. A release does not contain this file.
# The script `carrel` sources this file and provides ROOT, TARGET, JDK, say, die and have.

# Sources are compared with `.build-began`, so that an edit during a build causes another build. A jar that is newer
# than `.build-ended` was built with plain Maven, and then the jar's own time counts.
is_fresh() {
    jar=$TARGET/carrel.jar
    [ -f "$jar" ] && [ -d "$TARGET/lib" ] || return 1
    mark=$TARGET/.build-began
    [ -f "$mark" ] && [ -f "$TARGET/.build-ended" ] && [ -z "$(find "$jar" -newer "$TARGET/.build-ended")" ] || mark=$jar
    [ -z "$(find "$ROOT/pom.xml" "$ROOT/src/main" -newer "$mark" | head -n 1)" ]
}

need_maven() {
    have mvn || die "building requires Maven 3.6.3 or newer, but mvn was not found on PATH. Install it with: apt-get install maven"
}

# Runs a command with its output in a log, and counts the seconds. If it fails, prints the end of the log and exits.
with_progress() { # $1: description, $2: log file, then the command
    what=$1 log=$2
    shift 2
    "$@" >"$log" 2>&1 </dev/null &
    child=$!
    trap 'kill "$child" 2>/dev/null || true; exit 130' INT TERM
    ticks=0 seconds=0
    [ -t 2 ] || say "$what …"
    while kill -0 "$child" 2>/dev/null; do
        if [ -t 2 ]; then
            printf '\rcarrel: %s … %d s ' "$what" "$seconds" >&2
        elif [ $((ticks % 100)) -eq 99 ]; then
            say "$what … $seconds s"
        fi
        sleep 0.2
        ticks=$((ticks + 1))
        seconds=$((ticks / 5))
    done
    status=0
    wait "$child" || status=$?
    trap - INT TERM
    [ ! -t 2 ] || printf '\r' >&2
    if [ "$status" -ne 0 ]; then
        say "$what failed after $seconds s. Last lines of $log:"
        tail -n 40 "$log" >&2
        exit 1
    fi
    say "$what: done in $seconds s"
}

maven_step() { # $1: description, $2: log file, then Maven's arguments
    what=$1 log=$2
    shift 2
    # shellcheck disable=SC2086  # a list of options
    with_progress "$what" "$log" env JAVA_HOME="$JDK" mvn -B -ntp -f "$ROOT/pom.xml" "$@" ${CARREL_MAVEN_OPTIONS:-}
}

build() {
    is_fresh && return
    [ -w "$ROOT" ] || [ -w "$TARGET" ] || die "Carrel must be built first, but user $(id -un) cannot write to $ROOT"
    need_maven
    mkdir -p "$TARGET"
    if have flock; then # A concurrent build waits here, and then finds the jar up to date.
        exec 9>"$TARGET/.build-lock"
        flock 9
        if is_fresh; then exec 9>&-; return; fi
    fi
    first=
    [ -d "${HOME:-/nowhere}/.m2/repository/io/netty" ] || first=" (the first build downloads libraries)"
    rm -f "$TARGET/.build-ended"
    : >"$TARGET/.build-began"
    maven_step "building$first" "$TARGET/build.log" -Dmaven.test.skip=true -Dspotless.check.skip=true package
    : >"$TARGET/.build-ended"
    ! have flock || exec 9>&-
}

help_unbuilt() {
    cat <<'END'
Carrel runs Shiny, Jupyter and RStudio sessions for many users.

  ./carrel demo      Build Carrel, start it with example apps, and print the address and accounts
  ./carrel up        Start Carrel with the settings in carrel.yaml
  ./carrel build     Build Carrel without starting it
  ./carrel test      Run the tests
  ./carrel dist      Build the release archive and packages

Carrel is not built yet. Run `./carrel build`, then `./carrel --help` to list all commands.
END
}
