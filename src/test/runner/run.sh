# shellcheck shell=sh
# `./carrel test`: selects a tier or a scenario, installs what it needs, runs it and reports the result.
# The script `carrel` sources this file after src/build/checkout.sh, and provides ROOT, TARGET, say, die, have and find_jdk.

# shellcheck source=src/build/check.sh
. "$ROOT/src/build/check.sh"
# shellcheck source=src/test/runner/packages.sh
. "$ROOT/src/test/runner/packages.sh"
# shellcheck source=src/test/runner/report.sh
. "$ROOT/src/test/runner/report.sh"
# shellcheck source=src/test/runner/long.sh
. "$ROOT/src/test/runner/long.sh"
# shellcheck source=src/test/runner/selection.sh
. "$ROOT/src/test/runner/selection.sh"
# shellcheck source=src/test/runner/series.sh
. "$ROOT/src/test/runner/series.sh"

# The tiers as JUnit tag expressions. DEFAULT and REST are disjoint, and together they are FULL (see TiersTest).
QUICK_TAGS='!long & !real & !browser & !slow'
DEFAULT_TAGS='!long & (default | !(real | browser | slow))'
REST_TAGS='!long & !default & (real | browser | slow)'
FULL_TAGS='!long'

# Most classes wait for other programs, so a tier runs more JVMs than there are cores. Only some of them take the classes
# that start real nodes, because more nodes than that would miss their own timeouts.
TEST_JVMS=4
NODE_JVMS=3
MACHINE_LOCK=${CARREL_TEST_LOCK:-/tmp/carrel-tests.lock}

test_usage() {
    cat <<'END'
usage: ./carrel test [OPTION]...                Run the default tier: the fast tests and, as root, one whole journey.
       ./carrel test CLASS[#METHOD]...          Compile what has changed, and run the named tests.
       ./carrel test --long                     List the long scenarios and their groups.
       ./carrel test --long NAME [KEY=VALUE]... Run a long scenario. KEY=VALUE overrides one of its parameters.
       ./carrel test --long NAME NAME...        Run several long scenarios, and print one table.
       ./carrel test --long all [KEY=VALUE]...  Run the release check, except the parts that have passed with the same inputs.
       ./carrel test --long GROUP...            Do the same for some of its groups.

  --compile      Only compile the program and the tests.
  --quick        Run only the fast tests that need no other programs.
  --full         Run every test except the long scenarios, and check all sources.
  --rest         Run the part of --full that is not in the default tier.
  --small        Run a long scenario at its smallest size.
  --jobs=N       Run N long scenarios at a time (default: 1). With more than one per core, tests time out.
  --keep-passed  In the release check, also skip the parts that passed before their files changed.
  --no-install   Install nothing. A missing package fails the run.
  --require-all  Fail instead of skipping a test that cannot run on this machine (default for root).
  -DKEY=VALUE    Set a system property in the tests' JVMs.

As root, missing packages are installed with apt-get. Logs are in target/test-results.
A second run on the same machine waits until the first has ended.
END
}

run_tests() {
    read_test_options "$@"
    if [ "$tier" = long ] && [ -z "$names" ]; then
        list_scenarios
        return
    fi
    find_jdk
    cd "$ROOT" || exit
    export JAVA_HOME="$JDK" PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD=1
    case $tier/$names in
    compile/) compile_tests ;;
    long/*,*) run_series ;;
    long/*) if is_group "$names"; then run_series; else with_machine_lock run_long; fi ;;
    *) with_machine_lock "run_$tier" ;;
    esac
}

run_quick() { run_tier "$QUICK_TAGS" changed; }
run_default() { need_packages_of default && run_tier "$DEFAULT_TAGS" changed; }
run_rest() { need_packages_of full && run_tier "$REST_TAGS" all; }
run_full() { need_packages_of full && run_tier "$FULL_TAGS" all; }
run_long() { run_scenario "$names"; }

run_named() {
    start_run
    case $names in
    *[,*?]*) run_junit "$NODE_JVMS" "$FULL_TAGS" "$names" ;;
    # One class starts too few nodes to repay the training of a new startup cache.
    *) run_junit 1 "$FULL_TAGS" "$names" -Dcarrel.train=false ;;
    esac
    finish_run
}

# One run fills the machine, and a second one would make both fail. A series holds the lock for its scenarios.
with_machine_lock() {
    if is_in_series || ! have flock; then
        "$@"
        return
    fi
    [ -e "$MACHINE_LOCK" ] || (umask 022 && : >"$MACHINE_LOCK")
    {
        flock -n 6 || { say 'waiting for another test run on this machine' && flock 6; }
        "$@" 6<&-
    } 6<"$MACHINE_LOCK"
}

# A series has compiled everything before its first scenario.
compile_tests() { is_in_series || with_build_lock compile_classes --tests; }

read_test_options() {
    tier=default names='' parameters='' small='' install=yes require_all='' jobs=1 keep_passed=''
    [ -z "${CARREL_TEST_GITHUB:-}" ] || parameters=" -Dcarrel.github=$CARREL_TEST_GITHUB"
    for argument; do
        case $argument in
        --compile | --quick | --full | --rest | --long)
            [ "$tier" = default ] || die "--$tier and $argument cannot be combined"
            tier=${argument#--}
            ;;
        --small) small=yes ;;
        --jobs=[1-9] | --jobs=[1-9][0-9]) jobs=${argument#*=} ;;
        --jobs*) die 'write --jobs=N, with a number from 1 to 99' ;;
        --keep-passed) keep_passed=yes ;;
        --no-install) install='' ;;
        --require-all) require_all=yes ;;
        -h | --help) test_usage; exit ;;
        -D?*) parameters="$parameters $argument" ;;
        -*) die "unknown option \"$argument\"; see ./carrel test --help" ;;
        *=*) parameters="$parameters -Dcarrel.$argument" ;;
        *) names=${names:+$names,}$argument ;;
        esac
    done
    [ -z "$small" ] || [ "$tier" = long ] || die '--small is only valid with --long'
    [ "$jobs" = 1 ] || [ "$tier" = long ] || die '--jobs is only valid with --long'
    [ -z "$keep_passed" ] || is_group "${names%%,*}" || die '--keep-passed is only valid with --long all or a group'
    case $tier/$names in
    long/* | */) ;;
    default/*) tier=named ;;
    *) die "--$tier cannot be combined with test names" ;;
    esac
    # Root can install everything, so for root a skipped test would hide a problem.
    if is_root && [ "$tier" != quick ] && [ "$tier" != named ]; then require_all=yes; fi
}

run_tier() { # $1: tag expression, $2: the sources to check, all or changed
    start_run
    run_checks "$2" >"$RESULTS/checks.log" 2>&1 </dev/null &
    checks=$!
    run_junit "$TEST_JVMS" "$1" '*Test'
    if wait "$checks"; then
        sed -n '/^carrel: skipped/p' "$RESULTS/checks.log" >&2
    else
        verdict=FAILED
        show_log 'The checks of the sources and the scripts failed' "$RESULTS/checks.log"
    fi
    show_dearest_classes
    [ "$tier" != default ] || enforce_class_budget
    finish_run
}

run_checks() { # $1: all or changed
    checks_failed=''
    check_sources "$1" || checks_failed=yes
    [ "$1" = changed ] || test_scripts || checks_failed=yes
    [ -z "$checks_failed" ]
}

test_scripts() {
    if [ -n "$require_all" ] || { have shellcheck && have npm; }; then sh src/test/sh/lint-test.sh || return 1; fi
    if have dpkg-deb; then sh src/test/sh/package-test.sh || return 1
    else say 'skipped the package tests: they require dpkg-deb'; fi
    sh src/test/sh/series-test.sh && sh src/test/sh/build-test.sh && sh src/test/sh/carrel-script-test.sh
}

# Runs test classes in JVMs that share the work (see TestWorker), and reports progress meanwhile.
run_junit() { # $1: number of JVMs, $2: tag expression, $3: classes; then options for the JVMs
    jvms=$1 tag_expression=$2 class_patterns=$3 workers=''
    shift 3
    rm -rf "$RESULTS/taken"
    trap 'kill $workers ${checks:-} 2>/dev/null; exit 130' INT TERM
    for jvm in $(seq "$jvms"); do
        if [ "$jvm" = 1 ]; then lane=FILLS_MACHINE
        elif [ "$jvm" -le "$NODE_JVMS" ]; then lane=NODES
        else lane=BROWSER; fi
        # A Carrel that inherited the runner's variables would warn about unknown settings.
        # shellcheck disable=SC2086  # a list of options
        env -u CARREL_TEST_GITHUB -u CARREL_TEST_SCENARIO_LIMIT -u CARREL_TEST_LOCK "${cluster:-$JDK}/bin/java" \
            @src/test/runner/jvm-options "$@" ${require_all:+-Dcarrel.require=all} $parameters "-Dcarrel.results=$RESULTS" \
            -cp "$TARGET/test-classes:$TARGET/classes:$(cat "$TARGET/test.classpath")" \
            org.carrel.support.tier.TestWorker "$lane" "$tag_expression" "$class_patterns" >>"$RESULTS/jvms.log" 2>&1 </dev/null &
        workers="$workers $!"
    done
    # shellcheck disable=SC2086  # a list of process IDs
    show_progress_while_alive $workers
    for worker in $workers; do wait "$worker" || verdict=FAILED; done
    trap 'exit 130' INT TERM
    record_unfinished_classes
}
