# shellcheck shell=sh disable=SC2154,SC2034  # the files of this directory share their variables
# Runs a series of long scenarios, such as `--long all`, and prints one table.
# Each scenario is a `./carrel test` of its own, with its logs in target/long/NAME. When it has ended, the file `result`
# there has one line: name, outcome, passed tests, failed tests, seconds, code, digest of the inputs, reason.
# target/long/times.tsv collects these lines from all runs.

SERIES=$TARGET/long
SMALL_SCENARIO_LIMIT=${CARREL_TEST_SCENARIO_LIMIT:-60m}
# Scenarios link their own R, Python and Quarto into /opt, where the nodes of other scenarios must not find them.
# shellcheck disable=SC2016
WITH_PRIVATE_OPT='for each in R python quarto; do mkdir -p /opt/$each && mount -t tmpfs -o mode=755 none /opt/$each || exit; done
    exec "$@"'

run_series() {
    code=$(identify_code)
    mkdir -p "$SERIES"
    exec 8>"$SERIES/.lock"
    flock -n 8 || die 'another series of scenarios is running in this checkout'
    list_inputs
    if is_group "${names%%,*}"; then select_groups; else select_scenarios; fi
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

run_pending() {
    require_all=yes
    have micromamba || say 'micromamba is not on the PATH, so no scenario can install software from conda-forge'
    need_packages_of full
    compile_tests
    "$ROOT/carrel" build
    rm -rf "$SERIES/.taken" "$SERIES/.dist"
    mkdir "$SERIES/.taken"
    for name in $pending; do rm -f "$SERIES/$name/result"; done
    say "running $(echo "$pending" | wc -w) of $(echo "$selected" | wc -w) scenarios, $jobs at a time"
    if [ "$jobs" = 1 ]; then
        run_workers 1 "$(for name in $pending; do printf '%s ' "${name#*@}"; done)"
        return
    fi
    # The longest lines start first, so that all workers end at about the same time.
    run_workers "$jobs" "$SERIAL$(for name in $pending; do is_among "${name#*@}" "$SERIAL $ALONE" || printf '\n%s' "${name#*@}"; done)"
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
    shared_engine='' shared_directory=''
    trap 'kill "${running:-}" 2>/dev/null || true; wait; share_engine ""; exit 130' TERM HUP
    while read -r line; do
        mkdir "$SERIES/.taken/${line%% *}" 2>/dev/null || continue
        for name in $pending; do
            is_among "${name#*@}" "$line" || continue
            case $name in *@*) share_engine "${name#*@}" ;; *) share_engine '' ;; esac
            run_in_series "$name"
            # A failed test may have left pods or jobs behind.
            [ "$outcome" = passed ] || share_engine ''
        done
    done
    share_engine ''
}

# Stops the shared cluster unless it has this engine, and chooses the directory of the next one.
share_engine() { # $1: an engine, or empty for none
    [ "$1" != "$shared_engine" ] || return 0
    if [ -d "$shared_directory" ]; then
        "$ROOT/src/test/engines/cluster" stop "$shared_directory" </dev/null || say "could not stop the cluster $shared_directory"
    fi
    shared_engine=$1 shared_directory=${1:+$(new_cluster_path)}
}

run_in_series() { # $1: part
    logs=$SERIES/$1 RESULTS=$SERIES/$1/test-results started=$(date +%s) status=0
    rm -rf "$logs"
    mkdir -p "$RESULTS"
    : >"$RESULTS/results.tsv"
    # shellcheck disable=SC2046  # a list of parameters
    set -- "$ROOT/carrel" test --long "${1%@*}" ${small:+--small} $(parameters_of "$1")
    [ -n "$install" ] || set -- "$@" --no-install
    # The next scenario must see the mounts of a shared cluster.
    if [ "$jobs" -gt 1 ] && [ -z "$shared_engine" ] && unshare --mount true 2>/dev/null; then
        set -- unshare --mount sh -c "$WITH_PRIVATE_OPT" sh "$@"
    fi
    say "$name: started"
    CARREL_TEST_SERIES_LOGS=$logs CARREL_TEST_SHARED_CLUSTER=$shared_directory \
        timeout -k 60 "$(size 0 "$SMALL_SCENARIO_LIMIT")" "$@" >"$logs/output.log" 2>&1 </dev/null &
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
    printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$name" "$outcome" "$(count passed)" "$(count failed)" \
        $(($(date +%s) - started)) "$code" "$(digest_of "$name")" "$reason" | tee -a "$SERIES/times.tsv" >"$logs/result"
}

# Fails unless every selected part has passed. awk gets the group, the current digest and the result of each part.
show_table() {
    table_status=0
    for row in $selected; do
        printf '%s\t%s\t' "${row%/*}" "$(digest_of "${row#*/}")"
        grep -as . "$SERIES/${row#*/}/result" || printf '%s\tnot finished\t-\t-\t0\t-\n' "${row#*/}"
    done | awk -F '\t' -v logs="${SERIES#"$ROOT"/}" '
        function minutes(seconds) { return sprintf("%d:%02d", seconds / 60, seconds % 60) }
        function end_group() {
            if (group != "") printf row, group, verdict, "", "", minutes(time[group]), "", ""
            for (i = 1; i <= size; i++) printf "%s", parts[i]
        }
        BEGIN { row = "%-30s %-13s %6s %6s %6s  %s%s\n"; printf row, "SCENARIO", "RESULT", "PASSED", "FAILED", "TIME", "CODE", "" }
        $1 != group { end_group(); group = $1; size = 0; verdict = "passed" }
        {
            note = $10
            if ($4 == "passed" && $9 != $2) { earlier++; note = "its inputs have changed" }
            if ($4 != "passed" && verdict != "failed") verdict = $4
            parts[++size] = sprintf(row, (group == "" ? "" : "  ") $3, $4, $5, $6, minutes($7), $8, (note == "" ? "" : "  " note))
            total[$4]++; time[group] += $7; sum += $7
        }
        END {
            end_group()
            printf "\n%d scenarios: %d passed", NR, total["passed"]
            if (earlier) printf " (%d with other inputs)", earlier
            printf ", %d failed, %d could not run", total["failed"], total["could not run"]
            if (total["not finished"]) printf ", %d not finished", total["not finished"]
            printf "\nTheir times add up to %d minutes. The output of each is in %s/NAME/output.log.\n", sum / 60, logs
            exit total["passed"] != NR
        }' || table_status=1
    ! is_group "${names%%,*}" || describe_missing_software
    return "$table_status"
}
