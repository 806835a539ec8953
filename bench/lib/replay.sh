# shellcheck shell=sh disable=SC2154,SC2034
# A recorded Shiny session, replayed by more and more users through Carrel and through nginx, both before the same R
# processes; sourced by bench/run --replay. Nothing is kept to a core: what a proxy takes, R lacks.

R_PROCESSES=4 BEARABLE_MS=200

start_replay_sides() {
    ORIGINS=0 # no other sessions
    FAITHFUL=", per-user: $R_PROCESSES, memory-limit: unlimited" ALL_CORES=0-$(($(getconf _NPROCESSORS_ONLN) - 1))
    share_programs
    start_up carrel "$CARREL_PORT" "$ALL_CORES"
    for n in $(seq 0 $((R_PROCESSES - 1))); do
        id=$(begin_session carrel faithful "r$n")
        wait_for "the Shiny session $id" is_ready carrel "$id"
        echo "$(to carrel) /s/$id - $cookie" >>"$work/carrel.routes"
    done
    for socket in "$work"/carrel/run/*/s; do
        ln -s "$socket" "$work/o$ORIGINS"
        ORIGINS=$((ORIGINS + 1))
    done
    r_pids=$(grep -lzs "^CARREL_SOCKET=$work/" /proc/[0-9]*/environ | cut -d/ -f3 | paste -s -d, -)
    COOKIE=$cookie ROTATION=$ORIGINS
    start_nginx "$ALL_CORES"
}

# Made anew in each run, since files and plots depend on the versions of R and Shiny.
record() {
    say "recording a session in Chromium"
    node "$root/bench/replay/record.mjs" "http://$(to nginx)/s/$(first_id)/" "$work/chromium" >"$out/recording.json" ||
        die "the session could not be recorded"
}

# $1: proxy, $2: users, $3: seconds; leaves a line of JSON in $work/one
replay() {
    node "$root/bench/replay/replay.mjs" "$out/recording.json" "$work/$1.routes" "$2" "$3" "$(cat "$work/$1.pids")" "$r_pids" \
        >"$work/replayed" || die "$1 failed with $2 users: a wrong answer is not a result"
    sed "s/^{/{\"proxy\":\"$1\",\"bearable_ms\":$BEARABLE_MS,/" "$work/replayed" >"$work/one"
}

# Both get every number of users, until neither bears it.
run_replay() {
    say "warming up"
    replay carrel $((2 * R_PROCESSES)) "$warm"
    for count in $users; do
        borne=no
        for proxy in nginx carrel; do
            replay $proxy "$count" "$seconds"
            cat "$work/one" >>"$out/raw.jsonl"
            p95=$(sed 's/.*"p95_ms":\([0-9]*\).*/\1/' "$work/one")
            say "$count users through $proxy: 95 of 100 outputs within $p95 ms"
            [ "$p95" -gt $BEARABLE_MS ] || borne=yes
        done
        [ $borne = yes ] || break
    done
}
