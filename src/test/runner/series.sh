# shellcheck shell=sh disable=SC2154,SC2034  # the files of this directory share their variables
# Runs a series of long scenarios, such as `--long all`, and prints one table.
# Each scenario is a `./carrel test` of its own, with its logs in target/long/NAME. When it has ended, the file `result`
# there has one line: name, outcome, passed tests, failed tests, seconds, code, reason.

SERIES=$TARGET/long
SMALL_SCENARIO_LIMIT=${CARREL_TEST_SCENARIO_LIMIT:-60m}
# Scenarios link their own R, Python and Quarto into /opt, where the nodes of other scenarios must not find them.
# shellcheck disable=SC2016
WITH_PRIVATE_OPT='for each in R python quarto; do mkdir -p /opt/$each && mount -t tmpfs -o mode=755 none /opt/$each || exit; done
    exec "$@"'

run_series() {
    code=$(identify_code)
    select_scenarios
    mkdir -p "$SERIES"
    exec 8>"$SERIES/.lock"
    flock -n 8 || die 'another series of scenarios is running in this checkout'
    [ -z "$pending" ] || with_machine_lock run_pending 8>&-
    show_table
}

# Prints the commit, and a checksum of the uncommitted changes if there are any.
identify_code() {
    if ! commit=$(git rev-parse --short=9 HEAD 2>/dev/null); then
        find carrel pom.xml src -type f -exec cksum {} + | sort | cksum | cut -d' ' -f1
        return
    fi
    changes=$(git diff --binary HEAD && git ls-files -z --others --exclude-standard | xargs -0 -r cksum)
    echo "$commit${changes:++$(printf %s "$changes" | sha256sum | cut -c 1-6)}"
}

is_among() { case " $(printf %s "$2" | tr '\n' ' ') " in *" $1 "*) ;; *) return 1 ;; esac; } # $1: word, $2: words

# Sets `selected` to the scenarios of the table, and `pending` to those that must run.
select_scenarios() {
    selected='' pending=''
    if [ "$names" != all ]; then
        for name in $(printf %s "$names" | tr , ' '); do
            find_scenario "$name"
            is_among "$scenario" "$selected" || selected="$selected $scenario"
        done
        pending=$selected
        return
    fi
    small=yes
    for name in $(describe_scenarios | awk '{ print $1 }'); do
        is_among "$name" "$RECORDERS" && continue
        selected="$selected $name"
        has_passed "$name" || pending="$pending $name"
    done
    [ "$pending" = "$selected" ] || say "skipping the scenarios that have passed; to run them again, delete ${SERIES#"$ROOT"/}"
}

has_passed() {
    IFS='	' read -r _ outcome _ _ _ tested _ 2>/dev/null <"$SERIES/$1/result" && [ "$outcome" = passed ] || return 1
    [ -n "$keep_passed" ] || [ "$tested" = "$code" ]
}

run_pending() {
    require_all=yes
    need_packages_of full
    compile_tests
    "$ROOT/carrel" build
    rm -rf "$SERIES/.taken" "$SERIES/.dist"
    mkdir "$SERIES/.taken"
    for name in $pending; do rm -f "$SERIES/$name/result"; done
    say "running $(echo "$pending" | wc -w) scenarios, $jobs at a time"
    # The longest lines start first, so that all workers end at about the same time.
    run_workers "$jobs" "$SERIAL$(for name in $pending; do is_among "$name" "$SERIAL $ALONE" || printf '\n%s' "$name"; done)"
    run_workers 1 "$ALONE"
}

run_workers() { # $1: how many, $2: lines of scenarios; one worker runs a whole line
    workers=''
    trap 'interrupt_series' INT TERM HUP
    for _ in $(seq "$1"); do
        printf '%s\n' "$2" | work &
        workers="$workers $!"
    done
    wait
}

interrupt_series() {
    say 'stopping the running scenarios; ./carrel test --long all continues where a run has stopped'
    # shellcheck disable=SC2086  # a list of process IDs
    kill $workers 2>/dev/null || true
    wait
    show_table || true
    exit 130
}

work() {
    trap 'kill "${running:-}" 2>/dev/null || true; wait; exit 130' TERM HUP
    while read -r line; do
        mkdir "$SERIES/.taken/${line%% *}" 2>/dev/null || continue
        for name in $line; do
            if is_among "$name" "$pending"; then run_in_series "$name"; fi
        done
    done
}

run_in_series() { # $1: name
    logs=$SERIES/$1 RESULTS=$SERIES/$1/test-results started=$(date +%s) status=0
    rm -rf "$logs"
    mkdir -p "$RESULTS"
    : >"$RESULTS/results.tsv"
    # shellcheck disable=SC2046  # a list of parameters
    set -- "$ROOT/carrel" test --long "$1" ${small:+--small} $(typed_parameters)
    [ -n "$install" ] || set -- "$@" --no-install
    if [ "$jobs" -gt 1 ] && unshare --mount true 2>/dev/null; then set -- unshare --mount sh -c "$WITH_PRIVATE_OPT" sh "$@"; fi
    say "$name: started"
    CARREL_TEST_SERIES_LOGS=$logs timeout -k 60 "$(size 0 "$SMALL_SCENARIO_LIMIT")" "$@" >"$logs/output.log" 2>&1 </dev/null &
    running=$!
    wait "$running" || status=$?
    record_result
    say "$name: $outcome after $(elapsed)"
}

record_result() {
    if [ "$status" -eq 0 ]; then
        outcome=passed reason=''
    elif [ "$status" -eq 124 ]; then
        outcome=failed reason="did not end within $SMALL_SCENARIO_LIMIT"
    elif [ "$(count failed)" -gt 0 ]; then
        outcome=failed reason=$(sed -n 's/^FAILED: //p' "$logs/output.log" | head -n 1)
    else
        outcome='could not run' reason=$(sed -n 's/^carrel: //p' "$logs/output.log" | tail -n 1)
        if grep -q '^carrel: tests FAILED' "$logs/output.log"; then outcome=failed reason='the test JVM failed, or ran no test'; fi
    fi
    printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$name" "$outcome" "$(count passed)" "$(count failed)" \
        $(($(date +%s) - started)) "$code" "$reason" >"$logs/result"
}

# Fails unless every selected scenario has passed.
show_table() {
    for name in $selected; do
        grep -s . "$SERIES/$name/result" || printf '%s\tnot finished\t-\t-\t0\t-\n' "$name"
    done | awk -F '\t' -v code="$code" -v logs="${SERIES#"$ROOT"/}" '
        BEGIN { row = "%-22s %-13s %6s %6s %6s  %s%s\n"; printf row, "SCENARIO", "RESULT", "PASSED", "FAILED", "TIME", "CODE", "" }
        {
            printf row, $1, $2, $3, $4, sprintf("%d:%02d", $5 / 60, $5 % 60), $6, ($7 == "" ? "" : "  " $7)
            total[$2]++
            if ($2 == "passed" && $6 "" != code "") earlier++
        }
        END {
            printf "\n%d scenarios: %d passed", NR, total["passed"]
            if (earlier) printf " (%d on other code than %s)", earlier, code
            printf ", %d failed, %d could not run", total["failed"], total["could not run"]
            if (total["not finished"]) printf ", %d not finished", total["not finished"]
            printf "\nThe output of each scenario is in %s/NAME/output.log.\n", logs
            exit total["passed"] != NR
        }'
}
