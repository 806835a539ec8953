#!/bin/sh
# Tests of ./carrel with stub JDKs and a stub mvn, in a directory with a space in its name. A sentence per test.
set -eu
project=$(cd "$(dirname "$0")/../../.." && pwd -P)
box=$(mktemp -d)
trap 'rm -rf "$box"' EXIT INT TERM
tests=0
failures=0

it() { # "sentence" function
    tests=$((tests + 1))
    # not as a condition: there `set -e` means nothing, and only the last line of a test would count
    set +e
    (set -eu; fresh_home; "$2") >"$box/output" 2>&1
    status=$?
    set -e
    if [ "$status" -ne 0 ]; then
        failures=$((failures + 1))
        printf 'FAILED: %s\n' "$1"
        sed 's/^/    /' "$box/output"
    fi
}

fake_jdk() { # directory version
    mkdir -p "$1/bin"
    printf 'IMPLEMENTOR="Stub"\nJAVA_VERSION="%s"\n' "$2" >"$1/release"
    cat >"$1/bin/java" <<END
#!/bin/sh
before=
for word in "\$@"; do
    [ "\$before" != --starter ] || { echo starter >"\$word"; echo starter >>"$box/starter-trained"; exit 0; }
    before=\$word
    case \$word in Compile | *.TestWorker | */Format.java) exec "$box/bin/\${word##*[./]}-stub" "\$@" ;; esac
    case \$word in -XX:AOTCacheOutput=*)
        [ ! -f "$box/aot-breaks" ] || exit 134
        echo cache >"\${word#-XX:AOTCacheOutput=}"
        echo trained >>"$box/trained"
        while [ -f "$box/bin/hold-training" ]; do sleep 0.05; done
        exit 0 ;;
    -XX:ArchiveClassesAtExit=*)
        echo layer >"\${word#-XX:ArchiveClassesAtExit=}"
        [ ! -f "$box/layer-breaks" ] || exit 134
        exit 0
    esac
done
echo "java $2 pid=\$\$ LC_ALL=\${LC_ALL-none} LANG=\${LANG-none}"
for word in "\$@"; do echo "[\$word]"; done
END
    chmod +x "$1/bin/java"
    printf '#!/bin/sh\nmkdir -p "$3"\n' >"$1/bin/javac"
    printf '#!/bin/sh\necho jar >"$4"\n' >"$1/bin/jar"
    chmod +x "$1/bin/javac" "$1/bin/jar"
}

# A project of its own for each test: $home holds the script, a source, stub tools on PATH
fresh_home() {
    rm -rf "$box/a home" "$box/unpacked" "$box/no-arm" "$box/jvm" "$box/bin" "$box/elsewhere" "$box/trained" "$box/aot-breaks" "$box/layer-breaks" "$box/builds" "$box/build-breaks" "$box/edit" "$box/unformatted"
    home="$box/a home"
    mkdir -p "$home/src/main" "$home/src/build" "$box/bin" "$box/jvm" "$box/elsewhere"
    cp "$project/carrel" "$home/carrel"
    cp -R "$project"/src/build/*.sh "$project/src/build/notices" "$project/src/build/compile" "$project/src/build/check" "$home/src/build/"
    printf '<project>\n  <version>0.7</version>\n</project>\n' >"$home/pom.xml"
    echo one >"$home/src/main/A.java"
    touch -d '1 hour ago' "$home/pom.xml" "$home/src/main/A.java" "$home/src/main"
    cat >"$box/bin/mvn" <<END
#!/bin/sh
for word in "\$@"; do
    case \$word in -Dlibraries=*)
        libs=\${word#*=}
        mkdir -p "\$libs"
        for lib in b a; do echo \$lib >"\$libs/\$lib.jar"; done
        [ "\$libs" != "$home/target/lib" ] || { echo fetched >>"$home/fetches"; exit; }
        for lib in net-linux-x86_64 net-linux-aarch_64; do echo \$lib >"\$libs/\$lib.jar"; done
        [ ! -f "$box/no-arm" ] || rm "\$libs/net-linux-aarch_64.jar"
        ;;
    -Dmdep.outputFile=*) echo "$home/pom.xml" >"\${word#*=}"
    esac
done
END
    cat >"$box/bin/Compile-stub" <<END
#!/bin/sh
echo built >>"$box/builds"
if [ -f "$box/build-breaks" ]; then echo 'A.java:1: error: no such thing'; exit 1; fi
[ ! -f "$box/edit" ] || { sleep 0.05; touch "$home/src/main/A.java"; sleep 0.05; }
END
    chmod +x "$box/bin/mvn" "$box/bin/Compile-stub"
    export CARREL_TEST_LOCK="$box/lock"
    unset LANG LC_ALL SOURCE_DATE_EPOCH JAVA_HOME CARREL_JAVA_HOME CARREL_JAVA_OPTIONS CARREL_MAVEN_OPTIONS
    PATH=$box/bin:/usr/bin:/bin
    CARREL_JDK_PLACES=$box/jvm
    CARREL_MEMINFO=$box/meminfo
    echo 'MemTotal:        8000000 kB' >"$CARREL_MEMINFO"
    CARREL_CGROUP=$box/cgroup
    rm -rf "$CARREL_CGROUP"
    HOME=$box/elsewhere
    export PATH CARREL_JDK_PLACES CARREL_MEMINFO CARREL_CGROUP HOME
    fake_jdk "$box/jvm/stub-25-jdk" 25.0.3
}

builds() { if [ -f "$box/builds" ]; then wc -l <"$box/builds" | tr -d ' '; else echo 0; fi; }
expect() { # text in the output of the command that follows
    wanted=$1
    shift
    got=$("$@" 2>&1) || true
    case $got in *"$wanted"*) ;; *) printf 'wanted: %s\ngot: %s\n' "$wanted" "$got"; return 1 ;; esac
}
equal() { [ "$1" = "$2" ] || { printf 'wanted: %s\ngot: %s\n' "$1" "$2"; return 1; }; }
fails() { if "$@" >/dev/null 2>&1; then echo "must fail: $*"; return 1; fi; }

without_a_jdk() {
    rm -rf "$box/jvm/stub-25-jdk"
    fake_jdk "$box/bin/.." 17.0.1 # the java on PATH is older
    fails "$home/carrel" up
    expect 'temurin-25-jdk' "$home/carrel" up
    expect 'apt-get install openjdk-25-jdk-headless' "$home/carrel" up
}
wrong_java_home() { fake_jdk "$box/old" 17.0.1; CARREL_JAVA_HOME=$box/old expect "isn't a JDK 25" "$home/carrel" up; }
older_is_passed_over() { fake_jdk "$box/old" 17.0.1; JAVA_HOME=$box/old expect 'java 25.0.3' "$home/carrel" up; }
java_home_first() { fake_jdk "$box/mine" 25.0.9; JAVA_HOME=$box/mine expect 'java 25.0.9' "$home/carrel" up; }
no_250() { rm -rf "$box/jvm/stub-25-jdk"; fake_jdk "$box/jvm/x-25-x" 250.0.1; expect 'needs a JDK 25' "$home/carrel" up; }
builds_once() {
    "$home/carrel" up; "$home/carrel" up; "$home/carrel" sessions
    equal 1 "$(builds)"
}
builds_when_newer() {
    "$home/carrel" up
    touch -d '+2 seconds' "$home/src/main/A.java"
    "$home/carrel" up
    equal 2 "$(builds)"
}
fetches_when_the_pom_changes() {
    "$home/carrel" up
    touch -d '+2 seconds' "$home/src/main/A.java"
    "$home/carrel" up
    equal fetched "$(cat "$home/fetches")"
    echo '<dependency/>' >>"$home/pom.xml"
    "$home/carrel" up
    equal 'fetched fetched' "$(xargs <"$home/fetches")"
}
builds_when_gone() {
    "$home/carrel" up
    touch -d '+2 seconds' "$home/src/main" # as the removal of a file does
    "$home/carrel" up
    equal 2 "$(builds)"
}
edited_meanwhile() {
    touch "$box/edit"
    "$home/carrel" up
    rm "$box/edit"
    "$home/carrel" up
    equal 2 "$(builds)"
}
broken_build() {
    touch "$box/build-breaks"
    fails "$home/carrel" up
    expect 'error: no such thing' "$home/carrel" up
    fails "$home/carrel" up
    equal 3 "$(builds)"
}
no_maven() {
    mkdir "$box/few"
    for tool in sh dirname readlink find head id cat printf mkdir rm; do ln -s "$(command -v $tool)" "$box/few/$tool"; done
    PATH=$box/few expect 'apt-get install maven' "$home/carrel" up
}
by_link() {
    ln -s "$home/carrel" "$box/elsewhere/first"
    ln -s first "$box/elsewhere/second"
    cd /
    expect "[-Dcarrel.program=$home/carrel]" "$box/elsewhere/second" up
}
words() { expect '[two words]
[*]
[]' "$home/carrel" start 'two words' '*' ''; }
class_path() { expect "[$home/target/carrel.jar:$home/target/lib/a.jar:$home/target/lib/b.jar]" "$home/carrel" up; }
server_flags() { expect '[-XX:NewSize=6m]' "$home/carrel" up; expect '[-XX:TieredStopAtLevel=1]' "$home/carrel" sessions; }
cache_used() {
    expect "[-XX:SharedArchiveFile=$home/target/carrel.aot:$home/target/carrel.jsa]" "$home/carrel" up
    "$home/carrel" up
    equal 1 "$(wc -l <"$box/trained" | tr -d ' ')"
}
command_uses_cache() {
    case $("$home/carrel" sessions) in *SharedArchiveFile*) return 1 ;; esac
    [ ! -e "$box/trained" ]
    (umask 077 && "$home/carrel" build)
    equal 644 "$(stat -c %a "$home/target/.aot-ties")"
    expect "[-XX:SharedArchiveFile=$home/target/carrel.aot:$home/target/carrel.jsa]" "$home/carrel" sessions
    case $("$home/carrel" --version) in *SharedArchiveFile*) return 1 ;; esac
}
cache_not_writable_by_others() {
    (umask 000 && "$home/carrel" build)
    for layer in carrel.aot carrel.jsa; do equal 644 "$(stat -c %a "$home/target/$layer")"; done
}
command_keeps_random_address() {
    "$home/carrel" build
    case $("$home/carrel" backup) in *ArchiveRelocationMode*) return 1 ;; esac
}
command_ignores_outdated_cache() {
    "$home/carrel" up
    fake_jdk "$box/mine" 25.0.9
    case $(CARREL_JAVA_HOME="$box/mine" "$home/carrel" sessions) in *SharedArchiveFile*) return 1 ;; esac
    rm "$home/target/.aot-ties"
    case $("$home/carrel" sessions) in *SharedArchiveFile*) return 1 ;; esac
    equal 1 "$(trainings)"
}
starter_cache_used() { # root's alone
    [ "$(id -u)" -eq 0 ] || return 0
    rm -f "$box/starter-trained"
    expect "[-Dcarrel.starter.aot=$home/target/starter.aot]" "$home/carrel" up
    "$home/carrel" up
    equal 1 "$(wc -l <"$box/starter-trained" | tr -d ' ')"
}
inside_session() {
    if "$home/carrel" inside session; then return 1; fi
    [ ! -e "$home/target/carrel.jar" ] || return 1
    "$home/carrel" build
    expect "[-XX:AOTCache=$home/target/inside.aot]" "$home/carrel" inside session
    expect '[org.carrel.main.Main]' "$home/carrel" inside --token x
}
cache_other_jvm() {
    "$home/carrel" up
    fake_jdk "$box/mine" 25.0.9
    JAVA_HOME=$box/mine "$home/carrel" up
    equal 2 "$(wc -l <"$box/trained" | tr -d ' ')"
}
cache_broken() {
    touch "$box/aot-breaks"
    expect '[org.carrel.main.Main]' "$home/carrel" up
    case $("$home/carrel" up) in *SharedArchiveFile*) return 1 ;; esac
}
second_layer_broken() {
    touch "$box/layer-breaks"
    expect "[-XX:SharedArchiveFile=$home/target/carrel.aot]" "$home/carrel" up
}
await() { # a command that must succeed within a minute
    tries=1200
    until "$@"; do
        tries=$((tries - 1))
        [ "$tries" -gt 0 ] || { echo "never true: $*"; return 1; }
        sleep 0.05
    done
}
stub() { printf '#!/bin/sh\n%s\n' "$2" >"$box/bin/$1"; chmod +x "$box/bin/$1"; }
trainings() { wc -l <"$box/trained" | tr -d ' '; }
start_and_hold_training() {
    touch "$box/bin/hold-training"
    "$home/carrel" up >"$home/first" 2>&1 &
    first=$!
    await test -s "$box/trained"
}
start_second_and_finish() {
    "$home/carrel" up >"$home/second" 2>&1 &
    await grep -qs 'startup cache' "$home/second"
    rm "$box/bin/hold-training"
    wait
    expect 'waiting for another process' cat "$home/second"
    expect "carrel.aot:$home/target/carrel.jsa]" cat "$home/second"
}
cache_shared() {
    start_and_hold_training
    start_second_and_finish
    expect "carrel.aot:$home/target/carrel.jsa]" cat "$home/first"
    equal 1 "$(trainings)"
}
cache_killed() {
    start_and_hold_training
    kill -9 "$first"
    [ ! -e "$home/target/carrel.aot" ]
    start_second_and_finish
    equal 2 "$(trainings)"
}
cache_lock_released() {
    echo "flock -n '$home/target/.aot-ties.lock' echo unlocked" >>"$box/jvm/stub-25-jdk/bin/java"
    expect unlocked "$home/carrel" up
}
cache_not_flushed() {
    stub dd '/bin/dd "$@"; case $* in *conv=fsync*) exit 1 ;; esac'
    "$home/carrel" build
    equal '' "$(find "$home/target" -name '?*.aot*' -o -name '*.jsa*')"
}
cache_too_slow() {
    stub timeout "seconds=\$3; shift 3; \"\$@\"; [ \$seconds -gt 150 ] || exit 124"
    expect 'run: carrel build' "$home/carrel" build
    case $("$home/carrel" up) in *.aot*) return 1 ;; esac
    equal 1 "$(trainings)"
    "$home/carrel" build
    expect "carrel.aot:$home/target/carrel.jsa]" "$home/carrel" up
    equal '' "$("$home/carrel" build 2>&1)"
}
cache_updated_jvm() {
    for build in 1 2; do
        printf 'JAVA_VERSION="25"\nJAVA_RUNTIME_VERSION="25+%s"\n' "$build" >"$box/jvm/stub-25-jdk/release"
        touch -d '1 hour ago' "$box/jvm/stub-25-jdk/release"
        "$home/carrel" up
    done
    equal 2 "$(trainings)"
}
is_replaced() {
    "$home/carrel" build
    sh -c 'echo "script=$$"; exec "$0" up' "$home/carrel" >"$box/pids"
    equal "$(sed -n 's/^script=//p' "$box/pids")" "$(sed -n 's/.*pid=\([0-9]*\).*/\1/p' "$box/pids")"
}
help_unbuilt() { expect './carrel demo' "$home/carrel" --help; equal 0 "$(builds)"; }
has_test_runner() { # with stub checks, and stub workers of which one reports the lines of $box/results
    mkdir -p "$home/src/build/lint" "$home/src/test/sh" "$home/src/test/java"
    cp -R "$project/src/test/runner" "$home/src/test/"
    echo 'missing_packages_of() { :; }' >>"$home/src/test/runner/packages.sh"
    touch "$home/src/test/java/ATest.java"
    for script in src/build/lint/run src/test/sh/lint-test.sh src/test/sh/package-test.sh src/test/sh/build-test.sh \
        src/test/sh/series-test.sh src/test/sh/carrel-script-test.sh; do
        printf '#!/bin/sh\necho "seen: %s $*"\n' "$script" >"$home/$script"
        chmod +x "$home/$script"
    done
    printf 'passed\torg.ATest\t%s\t\n' one two three >"$box/results"
    printf 'org.ATest\t2.0\t1.0\n' >"$box/costs"
    stub java-stub "for list; do :; done; echo the format was checked: \$(cat \"\$list\"); [ ! -f '$box/unformatted' ]"
    cat >"$box/bin/TestWorker-stub" <<END
#!/bin/sh
echo "\$*" >>"$home/worker-arguments"
cd "$home/target/test-results"
mkdir taken 2>/dev/null || exit 0
echo 'a line of a JVM'
while [ -f "$home/hold-tests" ]; do sleep 0.05; done
echo 'a line of the class log' >classes/org.ATest-output.txt
echo 'expected 1 but was 2' >trace.txt
cat "$box/results" >>results.tsv
cat "$box/costs" >costs.tsv
if [ -f "$home/jvm-ends" ]; then : >taken/org.ATest; else echo ended >taken/org.ATest; fi
END
    chmod +x "$box/bin/TestWorker-stub"
}
scripts_count_too() {
    has_test_runner
    expect '3 passed, 0 failed' "$home/carrel" test --rest
    grep 'seen: src/test/sh/carrel-script-test.sh' "$home/target/test-results/checks.log"
    echo 'echo "a fault in a script"; exit 1' >"$home/src/test/sh/carrel-script-test.sh"
    if "$home/carrel" test --rest 2>"$home/output"; then return 1; fi
    grep 'a fault in a script' "$home/output"
    grep 'tests FAILED' "$home/output"
}
only_ci_checks_unchanged_sources() {
    has_test_runner
    git -C "$home" init -q
    echo target >"$home/.gitignore"
    git -C "$home" add .
    git -C "$home" -c user.name=test -c user.email=test@localhost commit -q -m sources
    touch "$home/src/test/java/BTest.java"
    "$home/carrel" test
    grep -x 'the format was checked: src/test/java/BTest.java' "$home/target/test-results/checks.log"
    "$home/carrel" test --rest
    grep 'the format was checked: .*ATest.java' "$home/target/test-results/checks.log"
}
test_waits_for_another_run() {
    has_test_runner
    touch "$home/hold-tests"
    "$home/carrel" test ATest &
    await test -s "$home/worker-arguments"
    "$home/carrel" test BTest 2>"$home/second" &
    await grep -qs 'waiting for another test run' "$home/second"
    fails grep BTest "$home/worker-arguments"
    rm "$home/hold-tests"
    wait
    grep '3 passed' "$home/second"
}
test_jvm_ends() {
    has_test_runner
    touch "$home/jvm-ends"
    if "$home/carrel" test ATest 2>"$home/output"; then return 1; fi
    grep 'The JVM ended during this class' "$home/output"
}
test_costs() {
    has_test_runner
    printf 'org.DearTest\t50.0\t40.0\norg.carrel.e2e.JourneyTest\t200.0\t100.0\n' >>"$box/costs"
    if "$home/carrel" test 2>"$home/output"; then return 1; fi
    grep '100 s  *200 s  JourneyTest' "$home/output"
    equal 'FAILED: DearTest' "$(grep '^FAILED' "$home/output")"
    equal 1 "$(grep -c ' FILLS_MACHINE ' "$home/worker-arguments")"
    equal 2 "$(grep -c ' NODES ' "$home/worker-arguments")"
}
test_word() { has_test_runner; expect 'unknown option "--quik"' "$home/carrel" test --quik; fails "$home/carrel" test --quik; }
test_format() {
    has_test_runner
    touch "$box/unformatted"
    fails "$home/carrel" test --quick
    expect 'the format was checked' "$home/carrel" test --quick
}
test_is_quiet() {
    has_test_runner
    case $("$home/carrel" test --quick 2>&1) in *'a line of'*) return 1 ;; esac
    grep 'a line of a JVM' "$home/target/test-results/jvms.log"
}
test_failure() {
    has_test_runner
    printf 'failed\torg.ATest\tfour\ttrace.txt\n' >>"$box/results"
    fails "$home/carrel" test --quick
    for text in 'expected 1 but was 2' 'a line of the class log' "./carrel test 'ATest#four'" '3 passed, 1 failed'; do
        expect "$text" "$home/carrel" test --quick
    done
}
test_skips() {
    has_test_runner
    printf 'skipped\torg.ATest\tfour\trequires root\n' >>"$box/results"
    expect 'requires root: ATest' "$home/carrel" test --quick
    expect '3 passed, 0 failed, 1 skipped' "$home/carrel" test --quick
}
test_none_ran() {
    has_test_runner
    : >"$box/results"
    fails "$home/carrel" test --quick
    touch "$box/build-breaks"
    expect 'A.java:1: error: no such thing' "$home/carrel" test --quick
}
test_scenarios() {
    has_test_runner
    expect 'power-cut' "$home/carrel" test --long
    expect 'no long scenario named "nothing"' "$home/carrel" test --long nothing
    fails "$home/carrel" test --long nothing
    export CARREL_TEST_CACHE="$box/elsewhere"
    "$home/carrel" test --long vanishing-clients
    grep -F ClientDisconnectTest "$home/worker-arguments" | grep -F -- '-Dcarrel.vanish=10000'
    "$home/carrel" test --long vanishing-clients vanish=7
    grep -- '-Dcarrel.vanish=10000 .*-Dcarrel.vanish=7' "$home/worker-arguments"
}

has_sources() {
    echo licence >"$home/LICENSE"
    echo read >"$home/README.md"
    mkdir -p "$home/docs/guide" "$home/demo/apps/one" "$home/demo/samples" "$home/examples"
    echo page >"$home/docs/guide/cli.md"
    echo app >"$home/demo/apps/one/app.R"
    echo 'listen: 127.0.0.1:8080' >"$home/examples/carrel.yaml"
}
unpacked() { # makes a release and unpacks it: $release
    has_sources
    "$home/carrel" dist
    mkdir "$box/unpacked"
    tar -C "$box/unpacked" -xzf "$home/target/carrel-0.7.tar.gz"
    release=$box/unpacked/carrel-0.7
    rm "$box/bin/mvn"
}
release_runs() {
    unpacked
    class_path=$release/program/carrel.jar
    for lib in a b net-linux-aarch_64 net-linux-x86_64; do class_path=$class_path:$release/program/lib/$lib.jar; done
    expect "[$class_path]" "$release/carrel" up
    expect "[-XX:SharedArchiveFile=$release/program/carrel.aot:$release/program/carrel.jsa]" "$release/carrel" up
    [ -f "$release/LICENSE" ] && [ -f "$release/README.md" ] && [ -f "$release/docs/guide/cli.md" ]
    [ -f "$release/demo/apps/one/app.R" ] && [ -f "$release/examples/carrel.yaml" ]
    [ -d "$release/demo/samples" ]
    [ ! -e "$release/pom.xml" ] && [ ! -e "$release/src" ] && [ ! -e "$release/target" ]
}
release_runs_with_a_jre() {
    unpacked
    rm "$box/jvm/stub-25-jdk/bin/javac"
    expect 'java 25.0.3' "$release/carrel" up
    expect 'needs a JDK 25' "$home/carrel" up
    rm -r "$box/jvm/stub-25-jdk"
    expect 'apt-get install openjdk-25-jre-headless' "$release/carrel" up
}
release_prepares() {
    unpacked
    "$release/carrel" build
    equal cache "$(cat "$release/program/carrel.aot")"
    equal 1 "$(builds)"
}
release_read_only() {
    unpacked
    rm -rf "$release/program/lib"
    expect 'unpack it again' "$release/carrel" up
    expect 'needs a checkout' "$release/carrel" test
    expect 'needs a checkout' "$release/carrel" dist
    rm "$release/program/carrel.jar"
    expect 'unpack it again' "$release/carrel" up
}
release_has_no_build_code() {
    unpacked
    fails grep -E '^[^#]*(mvn|pom\.xml|gzip)' "$release/carrel"
}
release_same() {
    has_sources
    "$home/carrel" dist
    cp "$home/target/carrel-0.7.tar.gz" "$box/elsewhere/first"
    touch -d "1 day ago" "$home/README.md"
    (umask 077; cp "$home/README.md" "$box/elsewhere/r"; mv "$box/elsewhere/r" "$home/README.md"; "$home/carrel" dist)
    cmp "$box/elsewhere/first" "$home/target/carrel-0.7.tar.gz"
    SOURCE_DATE_EPOCH=86400 "$home/carrel" dist
    tar -tvzf "$home/target/carrel-0.7.tar.gz" --utc --full-time >"$box/elsewhere/list"
    equal 0 "$(grep -vc ' 0/0 .* 1970-01-02 00:00:00 carrel-0.7/' "$box/elsewhere/list")"
}
release_both() {
    has_sources
    touch "$box/no-arm"
    fails "$home/carrel" dist
    expect 'no library for linux-aarch_64' "$home/carrel" dist
    [ ! -e "$home/target/carrel-0.7.tar.gz" ]
}
small_board() {
    expect '[-XX:MaxNewSize=32m]' "$home/carrel" up
    echo 'MemTotal:         948304 kB' >"$CARREL_MEMINFO"
    expect '[-Xmx160m]' "$home/carrel" up
    expect '[-XX:+UseSerialGC]' "$home/carrel" up
    expect '[-XX:MaxNewSize=20m]' "$home/carrel" up
    CARREL_JAVA_OPTIONS=-Xmx300m expect '[-Xmx300m]' "$home/carrel" up
    rm "$CARREL_MEMINFO"
    case $("$home/carrel" up) in '' | *Xmx160m*) return 1 ;; esac
}

heap_fits() {
    expect '[-Xmx976m]' "$home/carrel" up
    echo 'MemTotal:        1500000 kB' >"$CARREL_MEMINFO"
    expect '[-Xmx256m]' "$home/carrel" up
    echo 'MemTotal:     1056000000 kB' >"$CARREL_MEMINFO"
    expect '[-Xmx4096m]' "$home/carrel" up
    mkdir -p "$CARREL_CGROUP"
    echo 4294967296 >"$CARREL_CGROUP/memory.max"
    expect '[-Xmx512m]' "$home/carrel" up
    CARREL_JAVA_OPTIONS=-Xmx8g expect "$(printf '[-XX:CompileThresholdScaling=10]\n[-Xmx8g]')" "$home/carrel" up # the last counts
    CARREL_JAVA_OPTIONS=-XX:+UseG1GC expect '[-XX:-UseSerialGC]' "$home/carrel" up
    case $(CARREL_JAVA_OPTIONS=-XX:+UseG1GC "$home/carrel" up) in *NewSize*) return 1 ;; esac
    case $("$home/carrel" sessions) in *Xmx*) return 1 ;; esac
}

small_container() {
    mkdir -p "$CARREL_CGROUP/memory"
    echo max >"$CARREL_CGROUP/memory.max"
    echo 9223372036854771712 >"$CARREL_CGROUP/memory/memory.limit_in_bytes"
    case $("$home/carrel" up) in '' | *Xmx160m*) return 1 ;; esac
    echo 805306368 >"$CARREL_CGROUP/memory/memory.limit_in_bytes"
    expect '[-Xmx160m]' "$home/carrel" up
    echo 805306368 >"$CARREL_CGROUP/memory.max"
    echo 4294967296 >"$CARREL_CGROUP/memory/memory.limit_in_bytes"
    expect '[-Xmx160m]' "$home/carrel" up
}

locales() { # the charmap that each has, as `NAME) echo CHARMAP ;;`; names of all
    printf '#!/bin/sh\n[ "$1" != -a ] || { printf "%s"; exit; }\ncase $LC_ALL in %s *) echo ANSI_X3.4-1968 ;; esac\n' \
        "$2" "$1" >"$box/bin/locale"
    chmod +x "$box/bin/locale"
}
letters() {
    locales 'C.UTF-8) echo UTF-8 ;;' 'C\nC.utf8\n'
    expect 'LC_ALL=C.UTF-8 LANG=none' "$home/carrel" up
    LANG=de_DE.UTF-8 expect 'LC_ALL=C.UTF-8 LANG=de_DE.UTF-8' "$home/carrel" sessions
    LC_ALL=fr_FR LANG=de_DE.UTF-8 expect 'LC_ALL=C.UTF-8 LANG=fr_FR' "$home/carrel" up
    expect '[-Dstdout.encoding=UTF-8]' "$home/carrel" sessions
}
letters_of_old() {
    locales 'cs_CZ.utf8 | sv_SE.UTF-8) echo UTF-8 ;;' 'C\nPOSIX\ncs_CZ.utf8\nde_AT.iso88591\n'
    expect 'LC_ALL=cs_CZ.utf8' "$home/carrel" up
    LANG=sv_SE.UTF-8 expect 'LC_ALL=sv_SE.UTF-8' "$home/carrel" up
    locales '' 'C\nPOSIX\n'
    expect 'localedef -i en_US' "$home/carrel" up
    expect '[org.carrel.main.Main]' "$home/carrel" up
}
colon() {
    mkdir "$box/elsewhere/at 9:30"
    cp "$home/carrel" "$box/elsewhere/at 9:30/carrel"
    expect 'move or rename the directory' "$box/elsewhere/at 9:30/carrel" up
    fails "$box/elsewhere/at 9:30/carrel" up
}
cache_told() {
    expect 'creating the startup cache, once' "$home/carrel" up
    case $("$home/carrel" up 2>&1) in *"startup cache"*) return 1 ;; esac
}

it 'without a JDK 25 it says how to get one' without_a_jdk
it 'a CARREL_JAVA_HOME of another version is an error' wrong_java_home
it 'a JAVA_HOME of another version is passed over' older_is_passed_over
it 'a JAVA_HOME that fits comes first' java_home_first
it 'version 250 is not version 25' no_250
it 'it builds once' builds_once
it 'it builds again when a source is newer' builds_when_newer
it 'it asks Maven for the libraries only when the POM has changed' fetches_when_the_pom_changes
it 'it builds again when a source was removed' builds_when_gone
it 'it builds again when a source was edited during the build' edited_meanwhile
it 'a broken build shows the end of its log, and is tried again' broken_build
it 'without mvn it says how to get it' no_maven
it 'it works through links and from anywhere' by_link
it 'words are passed on as they are' words
it 'the class path is a fixed list of jars' class_path
it 'servers and short commands get their own flags' server_flags
it 'the start cache is made once and used' cache_used
it 'a command uses the startup cache, but never creates it' command_uses_cache
it 'only its owner can write to the startup cache' cache_not_writable_by_others
it 'a command maps the startup cache at a random address' command_keeps_random_address
it 'a command ignores a cache that is outdated or belongs to another JVM' command_ignores_outdated_cache
it 'the starter of root has a start cache of its own' starter_cache_used
it 'the start cache is made again for another JVM' cache_other_jvm
it 'inside session never builds, and leaves the pool command alone' inside_session
it 'nodes that start together create the cache once, and both use it' cache_shared
it 'a killed creation of the cache is repeated after its training run has ended' cache_killed
it 'the server does not inherit the lock of the cache' cache_lock_released
it 'a cache that did not reach the disk is not installed' cache_not_flushed
it 'after a training run timed out, only a build tries again, and for longer' cache_too_slow
it 'the cache is created again after an update of Java with old file times' cache_updated_jvm
it 'a start cache that can not be made prevents nothing' cache_broken
it 'the base layer of the cache is used if the second layer cannot be created' second_layer_broken
it 'the script is replaced by the program, so signals reach it' is_replaced
it 'help needs no build' help_unbuilt
it 'unknown words of test are refused' test_word
it 'a run of all tests fails when those of scripts do' scripts_count_too
it 'a test run fails when a source is not formatted' test_format
it 'the default tier checks the changed sources, and the rest of CI checks all' only_ci_checks_unchanged_sources
it 'a second test run waits until the first has ended' test_waits_for_another_run
it 'a class fails if its JVM ends, even with the status 0' test_jvm_ends
it 'the default tier prints the dearest classes, and fails a unit test class over the budget' test_costs
it 'a test run keeps its logs in files' test_is_quiet
it 'a failed test shows its trace, its log and the command that repeats it' test_failure
it 'skipped tests are named with the reason' test_skips
it 'a run without any test fails, and shows the errors of the build' test_none_ran
it 'long scenarios are listed, and run by name with their parameters' test_scenarios
it 'a release runs without Maven, from its own place' release_runs
it 'a release runs with a JRE, but a checkout needs a JDK' release_runs_with_a_jre
it 'in a release, build prepares the quick start' release_prepares
it 'a release that is not whole says so, and does nothing that needs sources' release_read_only
it 'the launcher of a release has no code that builds or packs' release_has_no_build_code
it 'the same sources make the same release, byte for byte' release_same
it 'a release without the parts of one machine is not made' release_both
it 'on a board with 1 GB the server gets flags that leave memory for sessions' small_board
it 'elsewhere the heap may take an eighth of the memory, or what the administrator says' heap_fits
it 'a container that may take so little is treated like one' small_container
it 'Java gets a locale that has all letters, whatever the own one, which stays in LANG' letters
it 'where C.UTF-8 is missing another locale does, and where none does it is told' letters_of_old
it 'a colon in its path is refused with a sentence' colon
it 'a log says that a quick start is being prepared' cache_told

printf 'carrel script: %d tests, %d failed\n' "$tests" "$failures"
[ "$failures" -eq 0 ]
