# shellcheck shell=bash
# The functions of a session's batch job. SlurmJobScript appends the calls, so an incomplete script starts no app.
# Other users can read the arguments of a process, so only shell builtins handle the contents of files.

# fail STATUS DETAIL
# There is no connection to Carrel yet, so the exit status names the step (SlurmJobSetupFailure), and the job's comment
# has the detail. A log file would have to be in the home directory, which may be full.
fail() {
    local detail=${2//[[:cntrl:]]/ }
    scontrol update "JobId=$SLURM_JOB_ID" "Comment=carrel: ${detail:0:400}"
    exit "$1"
}

# create_directory PATH
create_directory() {
    local error
    carrel_directory=$1
    # The job can be canceled at any moment, so the traps come first. Bash runs them after mkdir has finished.
    trap delete_directory EXIT
    trap 'exit 143' TERM
    # Without -p, mkdir fails if someone else has created the path.
    if ! error=$(trap '' TERM && mkdir -m 700 "$1" 2>&1); then
        trap - EXIT
        fail 81 "${error##*: }"
    fi
    error=$(mkdir "$1/tmp" "$1/run" 2>&1) || fail 81 "${error##*: }"
}

delete_directory() {
    # Carrel cancels the job as soon as the app has ended, and that signal must not interrupt rm.
    trap '' TERM
    [[ -O $carrel_directory && ! -L $carrel_directory ]] || return
    chmod -R u+rwX "$carrel_directory"
    if [[ -n ${carrel_log:-} && -s $carrel_directory/.undelivered ]]; then
        install -m 600 "$carrel_directory/.undelivered" "$HOME/$carrel_log"
    fi
    rm -rf "$carrel_directory"
}

# write_file NAME CONTENT
write_file() {
    (umask 077 && printf %s "$2" >"$carrel_directory/$1") || fail 81 "could not write $1"
}

# load_module NAME
load_module() {
    module load "$1" >|"$carrel_directory/.errors" 2>&1 || fail 82 "$1: $(<"$carrel_directory/.errors")"
}

# require STATUS COMMAND...
require() {
    local error
    error=$("${@:2}" 2>&1) || fail "$1" "$error"
}

# run_session CARREL [LOG]
# LOG is a file in the home directory for the output that could not be delivered to Carrel.
run_session() {
    carrel_log=${2:-}
    # These variables would pass --export=NONE on to every srun and sbatch that the user runs in the session.
    unset SLURM_EXPORT_ENV SLURM_GET_USER_ENV
    export LANG=${LANG:-C.UTF-8}
    (
        # A background command would otherwise ignore these signals, and so would the app.
        trap - INT QUIT
        exec "$1" inside session --credentials "$carrel_directory/.credentials" --directory "$carrel_directory" \
            -- /bin/bash "$carrel_directory/.start"
    ) >/dev/null 2>|"$carrel_directory/.errors" &
    carrel_pid=$!
    trap stop_session TERM
    wait "$carrel_pid"
    local status=$?
    [[ -e $carrel_directory/.started ]] || fail 83 "$(head -n 1 "$carrel_directory/.errors")"
    exit "$status"
}

# Slurm follows SIGTERM with SIGKILL, by default after 30 seconds. The directory must be deleted before that.
stop_session() {
    trap '' TERM
    kill "$carrel_pid"
    local deadline=$((SECONDS + 15))
    while kill -0 "$carrel_pid" && ((SECONDS < deadline)); do sleep 0.1; done
    exit 143
}
