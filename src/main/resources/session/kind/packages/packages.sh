#!/bin/sh
# Sets up the package libraries of R and Python, and then runs the session's command (SessionPackages).
#   packages.sh personal|app-only COMMAND...
# No failure here may prevent the start, because a user with a full or damaged home needs a session to repair it.
carrel_directory=${0%/*} carrel_mode=$1
shift

# R ignores a personal library that does not exist, and a notebook cannot ask the user whether to create it.
create_r_library() (
    [ -x "$1" ] || return
    # Starting R takes time and memory, so the default library's name is read from R's files.
    default=$(sed -n 's|^Built: R \([0-9]*\.[0-9]*\)[^;]*; \([^;]*\);.*|\2-library/\1|p' \
        "$("$1" RHOME)/library/utils/DESCRIPTION")
    [ -z "${R_LIBS_USER:-}" ] && [ -n "$default" ] && exec mkdir -p "$HOME/R/$default"
    R_DEFAULT_PACKAGES=NULL timeout 10 "$1" --slave --no-init-file --no-site-file \
        -e 'path <- sub(":.*", "", Sys.getenv("R_LIBS_USER")); if (path != "NULL") dir.create(path, FALSE, TRUE)'
)

sets_r_libs() (
    [ -x "$1" ] || return
    [ -n "${R_LIBS:-}" ] || grep -qs '^ *R_LIBS *=' "$("$1" RHOME)"/etc/Renviron* "${R_ENVIRON:-/dev/null}"
)

if [ "$carrel_mode" = personal ]; then
    for carrel_r in "$(command -v R)" /opt/R/*/bin/R; do
        create_r_library "$carrel_r" </dev/null >/dev/null 2>&1
        if [ -z "${CARREL_R_PROFILE+set}" ] && sets_r_libs "$carrel_r"; then
            export CARREL_R_PROFILE="${R_PROFILE:-}" R_PROFILE="$carrel_directory/libraries.R"
        fi
    done
    # Jupyter's images set CONDA_DIR. If it is writable, conda would create environments in the image.
    if [ -w "${CONDA_DIR:-}" ] && [ -z "${CONDA_ENVS_PATH:-}${CONDA_ENVS_DIRS:-}" ]; then
        grep -qs '^envs_dirs' "$HOME/.condarc" || export CONDA_ENVS_PATH="$HOME/.conda/envs"
    fi
    # An externally managed Python (PEP 668) refuses even to install into the home. With this variable, pip installs
    # there, provided that it cannot write to the system's directories.
    [ -w /usr/local/lib ] || export PIP_BREAK_SYSTEM_PACKAGES="${PIP_BREAK_SYSTEM_PACKAGES:-1}"
    # The user's programs come last, so that they cannot replace the app's own program.
    export CARREL_PERSONAL_PACKAGES=1 PATH="$PATH:${PYTHONUSERBASE:-$HOME/.local}/bin"
    # Login shells restore this PATH (editor.sh), and it shows which Python belongs to the app (sitecustomize.py).
    export CARREL_PATH="$PATH"
    # Notebooks need `pip install` even in a read-only virtual environment. Other apps rely on its isolation.
    [ -z "${CARREL_JUPYTER_SERVER:-}" ] || export CARREL_EXTEND_VENVS=1
fi

if [ -n "${CARREL_R_ENVIRONMENT:-}" ]; then
    # R installs into its first library, so the personal one stays first. R replaces %v with its minor version
    # (?.libPaths), so other versions of R do not find the environment.
    R_LIBS_USER=${R_LIBS_USER:-$HOME/R/%p-library/%v}
    carrel_personal=${R_LIBS_USER%%:*}
    export R_LIBS_USER="$carrel_personal:$CARREL_R_ENVIRONMENT/r-%v${R_LIBS_USER#"$carrel_personal"}"
fi

if [ -n "${CARREL_PYTHON_ENVIRONMENT:-}" ]; then
    carrel_data=$CARREL_PYTHON_ENVIRONMENT/library/_python/wheel-data
    export JUPYTER_PATH="${JUPYTER_PATH:+$JUPYTER_PATH:}$carrel_data/share/jupyter"
    export JUPYTER_CONFIG_PATH="${JUPYTER_CONFIG_PATH:+$JUPYTER_CONFIG_PATH:}$carrel_data/etc/jupyter"
fi

# The module gets its own directory, so that Python cannot import the session's other files.
if mkdir -p "$carrel_directory/tmp/.python" &&
    ln -sf "$carrel_directory/sitecustomize.py" "$carrel_directory/tmp/.python/"; then
    export PYTHONPATH="$carrel_directory/tmp/.python${PYTHONPATH:+:$PYTHONPATH}"
fi

exec "$@"
