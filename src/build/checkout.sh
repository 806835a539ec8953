# shellcheck shell=sh
# Builds the program in a checkout when its sources have changed. A release does not contain this file.
# The script `carrel` sources this file and provides ROOT, TARGET, JDK, say, die and have.

JAR_DATE=2026-11-22T00:00:00Z

# Sources are compared with `.build-began`, so that an edit during a build causes another build. A jar that is newer
# than `.build-ended` was built with plain Maven, and then the jar's own time counts.
is_fresh() {
    jar=$TARGET/carrel.jar
    [ -f "$jar" ] && [ -d "$TARGET/lib" ] || return 1
    [ ! -f "$TARGET/.build-began" ] || [ -f "$TARGET/.build-ended" ] || return 1 # The last build failed.
    mark=$TARGET/.build-began
    [ -f "$mark" ] && [ -z "$(find "$jar" -newer "$TARGET/.build-ended")" ] || mark=$jar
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

maven_step() { # $1: description, $2: log file, $3: POM, then Maven's arguments
    what=$1 log=$2 pom=$3
    shift 3
    need_maven
    # Maven's own work is over before the optimizing compiler would pay off.
    # shellcheck disable=SC2086  # a list of options
    with_progress "$what" "$log" env JAVA_HOME="$JDK" MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}" \
        mvn -B -ntp -f "$pom" "$@" ${CARREL_MAVEN_OPTIONS:-}
}

# Copies the program's libraries into a directory, and trims them.
copy_program_libraries() { # $1: description, $2: log file, $3: directory, then more arguments for Maven
    what=$1 log=$2 directory=$3
    shift 3
    maven_step "$what" "$log" "$ROOT/pom.xml" -Dlibraries="$directory" -Dwithout.tests \
        dependency:copy-dependencies@lib dependency:copy-dependencies@ec2 dependency:copy-dependencies@mail \
        dependency:copy-dependencies@ldap dependency:copy-dependencies@oidc dependency:copy-dependencies@kubernetes \
        dependency:copy-dependencies@acme dependency:properties dependency:unpack@picocli-sources antrun:run@repack "$@"
}

need_program_libraries() {
    [ ! -d "$TARGET/lib" ] || ! is_made_from "$ROOT/pom.xml" "$TARGET/lib" || return 0
    rm -rf "${TARGET:?}/lib" "$TARGET/lib.pom" "$TARGET/picocli"
    copy_program_libraries 'fetching libraries' "$TARGET/lib.log" "$TARGET/lib"
    pom_without_version "$ROOT/pom.xml" >"$TARGET/lib.pom"
}

# Writes the class path of a POM's dependencies to a file, unless the file is up to date.
resolve_class_path() { # $1: description, $2: POM, $3: file
    if is_made_from "$2" "$3" && tr : '\n' <"$3" | xargs -d '\n' ls >/dev/null 2>&1; then return; fi
    maven_step "$1" "$3.log" "$2" dependency:build-classpath -Dmdep.outputFile="$3"
    pom_without_version "$2" >"$3.pom"
}

is_made_from() { [ -e "$2" ] && pom_without_version "$1" | cmp -s - "$2.pom"; } # $1: POM, $2: what Maven made from it
pom_without_version() { sed '/^  <version>/d' "$1"; }
program_version() { sed -n 's:^  <version>\(.*\)</version>.*:\1:p' "$ROOT/pom.xml" | head -n 1; }

# Prints the class path for the compiler, relative to the checkout. It includes the optional libraries.
program_libraries() { (cd "$ROOT" && find target/lib -name '*.jar' | LC_ALL=C sort | paste -s -d : -); }

# Writes the version and the commit, for org.carrel.base.ProgramVersion. Naming the Git directory keeps a source archive
# from getting the commit of a repository that it was unpacked in.
write_version() {
    mkdir -p "$TARGET/generated"
    printf 'version=%s\ncommit=%s\n' "$(program_version)" \
        "$(git --git-dir="$ROOT/.git" rev-parse --verify HEAD 2>/dev/null || true)" >"$TARGET/generated/carrel-version.properties"
}

# A concurrent build waits here, and then finds its work done.
with_build_lock() {
    [ -w "$ROOT" ] || [ -w "$TARGET" ] || die "Carrel must be built first, but user $(id -un) cannot write to $ROOT"
    mkdir -p "$TARGET"
    {
        ! have flock || flock 9
        "$@" 9>&-
    } 9>"$TARGET/.build-lock"
}

# Brings target/classes up to date, and with --tests also target/test-classes (ADR 130).
compile_classes() {
    need_program_libraries
    write_version
    if [ "${1:-}" = --tests ]; then
        resolve_class_path 'fetching test libraries' "$ROOT/pom.xml" "$TARGET/test.classpath"
        set -- "$(cat "$TARGET/test.classpath")"
    fi
    with_progress compiling "$TARGET/build.log" run_compiler "$(program_libraries)" "$@"
}

run_compiler() {
    cd "$ROOT" || exit
    tool=target/compile-$(cat src/build/compile/*.java | cksum | cut -d ' ' -f 1)
    if [ ! -d "$tool" ]; then
        rm -rf target/compile-*
        "$JDK/bin/javac" -J-XX:TieredStopAtLevel=1 -d "$tool.new" src/build/compile/*.java || exit
        mv "$tool.new" "$tool"
    fi
    exec "$JDK/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseParallelGC -Xms256m -cp "$tool" Compile "$@"
}

build() { is_fresh || with_build_lock build_jar; }

build_jar() {
    is_fresh && return
    rm -f "$TARGET/.build-ended"
    : >"$TARGET/.build-began"
    compile_classes
    # The fixed date makes the same classes produce the same bytes. A running Carrel keeps the jar that it has opened.
    printf 'Implementation-Title: Carrel\nImplementation-Version: %s\n' "$(program_version)" >"$TARGET/manifest"
    "$JDK/bin/jar" -J-XX:TieredStopAtLevel=1 --create --file "$TARGET/carrel.jar.new" --date "$JAR_DATE" \
        --manifest "$TARGET/manifest" --main-class org.carrel.main.Main -C "$TARGET/classes" .
    mv -f "$TARGET/carrel.jar.new" "$TARGET/carrel.jar"
    cat "$TARGET/generated/carrel-version.properties" >"$TARGET/.build-ended"
}

help_unbuilt() {
    cat <<'END'
Carrel runs Shiny, Jupyter and RStudio sessions for many users.

  ./carrel demo      Build Carrel, start it with example apps, and print the address and accounts
  ./carrel up        Start Carrel with the settings in carrel.yaml
  ./carrel build     Build Carrel without starting it
  ./carrel test      Run the tests
  ./carrel format    Format the changed sources
  ./carrel dist      Build the release archive and packages

Carrel is not built yet. Run `./carrel build`, then `./carrel --help` to list all commands.
END
}
