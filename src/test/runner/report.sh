# shellcheck shell=sh
# The output of a test run: a progress line, the failures with their logs, the skipped tests and a summary.
# ResultRecorder appends one line for each test to results.tsv: outcome, class, method, detail.
# CostRecorder appends one line for each class to costs.tsv: class, seconds, CPU seconds.

SERIES_LOGS=${CARREL_TEST_SERIES_LOGS:-}
unset CARREL_TEST_SERIES_LOGS # A Carrel that inherited this variable would warn about an unknown setting.
RESULTS=${SERIES_LOGS:-$TARGET}/test-results
CLASS_LOGS=$RESULTS/classes
MAX_FAILURES_SHOWN=10
MAX_LOG_LINES=40
DEAREST_CLASSES_SHOWN=10
# A class of the default tier should need less than 8 seconds of CPU. The limit leaves room for slower machines.
MAX_CLASS_CPU_SECONDS=30
# Without a terminal, each progress report is a line of its own.
PROGRESS_INTERVAL_SECONDS=60

start_run() {
    rm -rf "$RESULTS"
    mkdir -p "$CLASS_LOGS"
    : >"$RESULTS/results.tsv"
    started=$(date +%s) verdict=passed
    compile_tests
}

count() { grep -c "^$1" "$RESULTS/results.tsv" || true; }

elapsed() {
    seconds=$(($(date +%s) - started))
    printf '%d min %02d s' $((seconds / 60)) $((seconds % 60))
}

progress() {
    if [ -s "$RESULTS/results.tsv" ]; then printf '%s tests run, %s failed' "$(count '')" "$(count failed)"
    else printf 'running the first test'; fi
    printf ' (%s)' "$(elapsed)"
}

is_any_alive() {
    for process; do ! kill -0 "$process" 2>/dev/null || return 0; done
    return 1
}

show_progress_while_alive() { # process IDs
    ticks=0
    while sleep 0.25 && is_any_alive "$@"; do
        ticks=$((ticks + 1))
        if [ -t 2 ]; then [ $((ticks % 4)) -ne 0 ] || printf '\r\033[Kcarrel: %s' "$(progress)" >&2
        elif [ $((ticks % (4 * PROGRESS_INTERVAL_SECONDS))) -eq 0 ]; then say "$(progress)"; fi
    done
    [ ! -t 2 ] || printf '\r\033[K' >&2
}

record_failure() { # $1: class, $2: reason
    printf '%s\n' "$2" >"$RESULTS/$1.txt"
    printf 'failed\t%s\t-\t%s.txt\n' "$1" "$1" >>"$RESULTS/results.tsv"
}

# A worker writes into a class's file in `taken` when the class has ended. A test can end the JVM with any status.
record_unfinished_classes() {
    for taken in "$RESULTS"/taken/*; do
        [ ! -e "$taken" ] || [ -s "$taken" ] ||
            record_failure "${taken##*/}" "The JVM ended during this class. See ${RESULTS#"$ROOT"/}/jvms.log."
    done
}

show_dearest_classes() {
    [ -s "$RESULTS/costs.tsv" ] || return 0
    sort -t '	' -k 3,3 -n -r "$RESULTS/costs.tsv" | awk -F '\t' -v shown="$DEAREST_CLASSES_SHOWN" '
        BEGIN { print "carrel: the classes that used the most CPU:"; printf "  %7s %9s  %s\n", "CPU", "ELAPSED", "CLASS" }
        NR <= shown { sub(/.*\./, "", $1); printf "  %5d s %7d s  %s\n", $3, $2, $1 }
        { total += $3 }
        END { printf "  %5d s %9s  all %d classes\n", total, "", NR }' >&2
}

# Only the tests of the whole program may be expensive.
enforce_class_budget() {
    [ -s "$RESULTS/costs.tsv" ] || return 0
    awk -F '\t' -v limit="$MAX_CLASS_CPU_SECONDS" '$3 > limit && $1 !~ /^org\.carrel\.e2e\./' "$RESULTS/costs.tsv" |
        while read -r class _ cpu; do
            record_failure "$class" "The class used $cpu s of CPU, and the default tier allows $MAX_CLASS_CPU_SECONDS s. Make it cheaper, or tag it \"slow\"."
        done
}

indent() { cut -c 1-300 | sed 's/^/    /' >&2; }

show_log() { # $1: heading, $2: file
    [ -s "$2" ] || return 0
    printf '  %s. Last lines of %s:\n' "$1" "${2#"$ROOT"/}" >&2
    tail -n "$MAX_LOG_LINES" "$2" | indent
}

show_failures() {
    grep ^failed "$RESULTS/results.tsv" | {
        shown=0
        while IFS='	' read -r _ class method trace; do
            test=${class##*.}
            [ "$method" = - ] || test=$test#$method
            printf '\nFAILED: %s\n' "$test" >&2
            if [ $((shown += 1)) -le "$MAX_FAILURES_SHOWN" ]; then
                head -n "$MAX_LOG_LINES" "$RESULTS/$trace" | indent
                show_log 'Log of the test class' "$CLASS_LOGS/$class-output.txt"
            fi
            printf '  Full stack trace: %s\n' "${RESULTS#"$ROOT"/}/$trace" >&2
            printf '  To run it again: ./carrel test %s\n' "${repeat_arguments:-"'$test'"}" >&2
        done
    }
}

# A CI service may keep only the end of the output, where the logs would crowd out the causes.
show_causes() {
    printf '\nCauses:\n' >&2
    grep ^failed "$RESULTS/results.tsv" | head -n "$MAX_FAILURES_SHOWN" | while IFS='	' read -r _ class _ trace; do
        printf '  %s\n' "${class##*.}" >&2
        awk -v class="$class" '/^\tat / { if (index($0, class)) { print; exit } } !/^\tat / && ++lines <= 4' "$RESULTS/$trace" | indent
    done
}

# One line for each reason, with the classes that it applies to.
show_skipped() {
    awk -F '\t' '$1 == "skipped" {
            sub(/.*\./, "", $2)
            if (!seen[$4, $2]++) classes[$4] = classes[$4] (classes[$4] ? ", " : "") $2
        }
        END { for (reason in classes) print "carrel: skipped, " reason ": " classes[reason] }' "$RESULTS/results.tsv" |
        sort >&2
}

finish_run() {
    show_skipped
    if [ "$(count failed)" -gt 0 ]; then
        verdict=FAILED
        show_failures
        show_causes
    elif [ "$verdict" = FAILED ]; then
        show_log 'Output of the test JVMs' "$RESULTS/jvms.log"
    elif [ "$(count passed)" -eq 0 ]; then
        verdict=FAILED
        say 'no test was run'
    fi
    say "tests $verdict in $(elapsed); logs are in ${RESULTS#"$ROOT"/}"
    say "$(count passed) passed, $(count failed) failed, $(count skipped) skipped"
    [ "$verdict" = passed ]
}
