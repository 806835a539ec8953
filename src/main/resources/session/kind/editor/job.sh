#!/bin/sh
# Runs a job's command with the R and Python that the editor's own terminal would find (JobPlan).
#   job.sh [WRAPPER...]
# The file job-editor sets the arguments KIND PROGRAM [ARGUMENT...], and job-command sets SECONDS DIRECTORY COMMAND...
[ $# = 0 ] || exec "$@" /bin/sh "$0"

# Prints the real directory of the first program that exists.
find_directory() (
    for program; do
        path=$(command -v -- "$program") || continue
        # The Python of a virtual environment is a link that leads out of the environment.
        case ${path##*/} in python*) ;; *) path=$(readlink -f "$path") ;; esac
        dirname "$path"
        return
    done
    return 1
)

use_python_of_jupyter() {
    [ "$1" != jupyter-lab ] || set -- "$1" jupyter-notebook /opt/conda/bin/jupyter
    # Unlike the server, a job prefers the user's own packages (sitecustomize.py).
    unset CARREL_JUPYTER_SERVER
    carrel_programs=$(find_directory "$@") || return
    [ "$(find_directory python3)" = "$carrel_programs" ] || PATH=$carrel_programs:$PATH
}

# Prints the R that rserver would start, if an option or a variable selects one.
find_r() (
    config=/etc/rstudio/rserver.conf r='' previous=''
    for argument; do
        for option in "$previous=$argument" "$argument"; do
            case $option in --rsession-which-r=*=* | --config-file=*=*) continue ;; esac
            case $option in --rsession-which-r=*) r=${option#*=} ;; --config-file=*) config=${option#*=} ;; esac
        done
        previous=$argument
    done
    [ -n "$r" ] || r=$(sed -n 's/^ *rsession-which-r *= *//p' "$config" 2>/dev/null)
    printf %s "${r:-${RSTUDIO_WHICH_R:-}}"
)

use_r_of_rstudio() {
    carrel_programs=$(find_directory "$(find_r "$@")") && PATH=$carrel_programs:$PATH
    # RStudio includes Quarto and Pandoc, which the machine may otherwise lack.
    carrel_programs=$(find_directory "$1" /usr/lib/rstudio-server/bin/rserver) || return
    PATH=$PATH:$carrel_programs/quarto/bin
    for carrel_tools in "quarto/bin/tools/$(uname -m)" quarto/bin/tools pandoc; do
        [ ! -x "$carrel_programs/$carrel_tools/pandoc" ] ||
            export RSTUDIO_PANDOC="${RSTUDIO_PANDOC:-$carrel_programs/$carrel_tools}"
    done
}

# Prints the IDs of the command and of all processes that it has started, even those that have left its process group.
# The process group itself cannot be signaled, because it includes the program that records the exit status.
find_processes() {
    if kill -0 $$; then echo $$; fi
    grep -lsF "CARREL_JOB=$$:$0" /proc/[0-9]*/environ | cut -d/ -f3
}

# Stops the command after SECONDS, because Carrel may not be running then. Returns early if the command ends.
enforce_time_limit() {
    IFS=. read -r start _ </proc/uptime || return
    # This function keeps the output open, so a short command must not have to wait for a whole second.
    pause=0.1
    while :; do
        sleep "$pause" || return
        kill -0 $$ || return
        IFS=. read -r now _ </proc/uptime || return
        [ $((now - start)) -le "$1" ] || break
        pause=1
    done
    # JobPlan looks for this line.
    echo 'carrel: the job has reached its time limit'
    for process in $(find_processes | sort -u); do kill -TERM "$process"; done
    for _ in 1 2 3 4 5; do
        [ -n "$(find_processes)" ] || return
        sleep 1
    done
    for process in $(find_processes); do kill -KILL "$process"; done
}

# shellcheck source=/dev/null
. "${0%/*}/job-editor"
case $1 in
jupyter) use_python_of_jupyter "$2" ;;
rstudio) shift && use_r_of_rstudio "$@" ;;
esac
# Python would otherwise hold back its output, and lose it if the job is stopped.
export CARREL_PATH="$PATH" PYTHONUNBUFFERED="${PYTHONUNBUFFERED-1}"

# shellcheck source=/dev/null
. "${0%/*}/job-command"
carrel_seconds=$1
shift
case $1 in /*) carrel_directory=$1 ;; *) carrel_directory=$HOME/$1 ;; esac
# A tilde means the home, unless a folder really has that name.
case $1 in \~ | \~/*) [ -d "$carrel_directory" ] || carrel_directory=$HOME${1#?} ;; esac
shift
if ! cd "$carrel_directory" 2>/dev/null; then
    printf 'carrel: could not enter the directory %s\n' "$carrel_directory" >&2
    exit 126
fi
if ! command -v -- "$1" >/dev/null; then
    printf 'carrel: the program %s was not found or is not executable\n' "$1" >&2
    exit 127
fi
# The subshell keeps the timer from becoming a child of the command, which may wait for all of its children.
(enforce_time_limit "$carrel_seconds" </dev/null 2>/dev/null &)
export CARREL_JOB="$$:$0"
exec "$@" </dev/null
