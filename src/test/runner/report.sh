# shellcheck shell=sh
# The output of a test run: a progress line, the failures with their logs, the skipped tests and a summary.
# ResultRecorder appends one line for each test to results.tsv: outcome, class, method, detail.

SERIES_LOGS=${CARREL_TEST_SERIES_LOGS:-}
unset CARREL_TEST_SERIES_LOGS # A Carrel that inherited this variable would warn about an unknown setting.
RESULTS=${SERIES_LOGS:-$TARGET}/test-results
CLASS_LOGS=${SERIES_LOGS:-$TARGET}/surefire-reports
MAX_FAILURES_SHOWN=10
MAX_LOG_LINES=40
# Without a terminal, each progress report is a line of its own.
PROGRESS_INTERVAL_SECONDS=60

start_run() {
    rm -rf "$RESULTS" "$CLASS_LOGS"
    mkdir -p "$RESULTS"
    : >"$RESULTS/results.tsv"
    started=$(date +%s) verdict=passed
}

count() { grep -c "^$1" "$RESULTS/results.tsv" || true; }

elapsed() {
    seconds=$(($(date +%s) - started))
    printf '%d min %02d s' $((seconds / 60)) $((seconds % 60))
}

progress() {
    if [ -s "$RESULTS/results.tsv" ]; then printf '%s tests run, %s failed' "$(count '')" "$(count failed)"
    elif grep -qs 'T E S T S' "$RESULTS/maven.log"; then printf 'running the first test'
    elif [ -n "$SERIES_LOGS" ]; then printf 'starting'
    else printf 'compiling'; fi
    printf ' (%s)' "$(elapsed)"
}

show_progress_while_alive() { # $1: process ID
    ticks=0
    while sleep 0.1 && kill -0 "$1" 2>/dev/null; do
        if [ -t 2 ]; then printf '\r\033[Kcarrel: %s' "$(progress)" >&2
        elif [ $((ticks % PROGRESS_INTERVAL_SECONDS)) -eq 0 ]; then say "$(progress)"; fi
        ticks=$((ticks + 1))
        sleep 0.9
    done
    [ ! -t 2 ] || printf '\r\033[K' >&2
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

# Maven failed although no test did: a compiler error, a formatting error, or a test JVM that crashed.
show_build_errors() {
    grep -q '^\[ERROR\]' "$RESULTS/maven.log" 2>/dev/null || return 0
    printf '\nThe build failed. Errors in %s:\n' "${RESULTS#"$ROOT"/}/maven.log" >&2
    grep -E '^\[(ERROR|WARNING)\]' "$RESULTS/maven.log" | head -n "$MAX_LOG_LINES" | indent
}

finish_run() {
    show_skipped
    if [ "$(count failed)" -gt 0 ]; then
        verdict=FAILED
        show_failures
        show_causes
    elif [ "$verdict" = FAILED ]; then
        show_build_errors
    elif [ "$(count passed)" -eq 0 ]; then
        verdict=FAILED
        say 'no test was run'
    fi
    say "tests $verdict in $(elapsed); logs are in ${RESULTS#"$ROOT"/} and ${CLASS_LOGS#"$ROOT"/}"
    say "$(count passed) passed, $(count failed) failed, $(count skipped) skipped"
    [ "$verdict" = passed ]
}
