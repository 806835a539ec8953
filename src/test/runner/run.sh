# shellcheck shell=sh
# `./carrel test`: selects a tier or a scenario, installs what it needs, runs it and reports the result.
# The script `carrel` sources this file after src/build/checkout.sh, and provides ROOT, TARGET, say, die, have and find_jdk.

# shellcheck source=src/test/runner/packages.sh
. "$ROOT/src/test/runner/packages.sh"
# shellcheck source=src/test/runner/report.sh
. "$ROOT/src/test/runner/report.sh"
# shellcheck source=src/test/runner/long.sh
. "$ROOT/src/test/runner/long.sh"
# shellcheck source=src/test/runner/series.sh
. "$ROOT/src/test/runner/series.sh"

# The tiers as JUnit tag expressions. DEFAULT and REST are disjoint, and together they are FULL (see TiersTest).
QUICK_TAGS='!long & !real & !browser & !slow'
DEFAULT_TAGS='!long & (default | !(real | browser | slow))'
REST_TAGS='!long & !default & (real | browser | slow)'
FULL_TAGS='!long'

test_usage() {
    cat <<'END'
usage: ./carrel test [OPTION]...                Run the default tier, which covers the whole product once.
       ./carrel test CLASS[#METHOD]...          Run the named tests.
       ./carrel test --long                     List the long scenarios.
       ./carrel test --long NAME [KEY=VALUE]... Run a long scenario. KEY=VALUE overrides one of its parameters.
       ./carrel test --long NAME NAME...        Run several long scenarios, and print one table.
       ./carrel test --long all [KEY=VALUE]...  Run every scenario at its smallest size, unless it has passed on this code.

  --quick        Run only the fast tests that need no other programs.
  --full         Run every test except the long scenarios.
  --rest         Run the tests of --full that are not in the default tier.
  --small        Run a long scenario at its smallest size.
  --jobs=N       Run N long scenarios at a time (default: 1). With more than one per core, tests time out.
  --keep-passed  With --long all, also skip the scenarios that passed on other code.
  --no-install   Install nothing. A missing package fails the run.
  --require-all  Fail instead of skipping a test that cannot run on this machine (default for root).

As root, missing packages are installed with apt-get. Logs are in target/test-results and target/surefire-reports.
END
}

run_tests() {
    read_test_options "$@"
    if [ "$tier" = long ] && [ -z "$names" ]; then
        list_scenarios
        return
    fi
    find_jdk
    need_maven
    cd "$ROOT" || exit
    export JAVA_HOME="$JDK" PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD=1
    # Maven's own work is over before the optimizing compiler would pay off.
    export MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}"
    case $tier in
    long) case $names in all | *,*) run_series ;; *) run_scenario "$names" ;; esac ;;
    quick) run_tier "$QUICK_TAGS" ;;
    default) need_packages_of default && run_tier "$DEFAULT_TAGS" ;;
    full) need_packages_of full && run_tier "$FULL_TAGS" ;;
    rest) need_packages_of full && start_run && run_maven "-Dsurefire.tags=$REST_TAGS" test && finish_run ;;
    named) start_run && run_maven "-Dsurefire.tags=$FULL_TAGS" "-Dtest=$names" test && finish_run ;;
    esac
}

read_test_options() {
    tier=default names='' parameters='' small='' install=yes require_all='' jobs=1 keep_passed=''
    for argument; do
        case $argument in
        --quick | --full | --rest | --long)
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
        -*) die "unknown option \"$argument\"; see ./carrel test --help" ;;
        *=*) parameters="$parameters -Dcarrel.$argument" ;;
        *) names=${names:+$names,}$argument ;;
        esac
    done
    [ -z "$small" ] || [ "$tier" = long ] || die '--small is only valid with --long'
    [ "$jobs" = 1 ] || [ "$tier" = long ] || die '--jobs is only valid with --long'
    [ -z "$keep_passed" ] || [ "$tier/$names" = long/all ] || die '--keep-passed is only valid with --long all'
    case $tier/$names in
    long/* | */) ;;
    default/*) tier=named ;;
    *) die "--$tier cannot be combined with test names" ;;
    esac
    # Root can install everything, so for root a skipped test would hide a problem.
    if is_root && [ "$tier" != quick ] && [ "$tier" != named ]; then require_all=yes; fi
}

run_tier() { # $1: tag expression
    start_run
    # The compiler uses one core, so the format and the scripts are checked beside it.
    { check_format && check_scripts; } >"$RESULTS/scripts.log" 2>&1 &
    scripts=$!
    run_maven "-Dsurefire.tags=$1" verify
    if wait "$scripts"; then
        sed -n '/^carrel: skipped/p' "$RESULTS/scripts.log" >&2
    else
        verdict=FAILED
        show_log 'The checks of the format and the scripts failed' "$RESULTS/scripts.log"
    fi
    finish_run
}

check_format() {
    # shellcheck disable=SC2086  # a list of options
    mvn -B -ntp -q ${CARREL_MAVEN_OPTIONS:-} spotless:check </dev/null
}

check_scripts() {
    if [ -n "$require_all" ] || { have shellcheck && have npm; }; then
        src/build/lint/run || return 1
        sh src/test/sh/lint-test.sh || return 1
    else
        say 'skipped the script linters: they require shellcheck and npm'
    fi
    if have dpkg-deb; then sh src/test/sh/package-test.sh || return 1
    else say 'skipped the package tests: they require dpkg-deb'; fi
    sh src/test/sh/carrel-script-test.sh
}

# Runs Maven with its output in a file, and reports progress meanwhile. A failure sets the verdict.
run_maven() {
    # A Carrel that inherited the runner's variables would warn about unknown settings.
    # shellcheck disable=SC2086  # lists of options
    env -u CARREL_TEST_GITHUB -u CARREL_TEST_SCENARIO_LIMIT mvn -B -ntp "$@" -Dspotless.check.skip=true ${require_all:+-Dcarrel.require=all} $parameters "-Dcarrel.results=$RESULTS" \
        -Dmaven.test.redirectTestOutputToFile=true ${CARREL_MAVEN_OPTIONS:-} >>"$RESULTS/maven.log" 2>&1 </dev/null &
    maven=$!
    trap 'kill "$maven" 2>/dev/null; exit 130' INT TERM
    show_progress_while_alive "$maven"
    wait "$maven" || verdict=FAILED
    trap 'exit 130' INT TERM
}
