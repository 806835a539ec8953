# shellcheck shell=sh
# Hides the user's settings and packages from the programs that the calling script starts (docs/adr/0148). That script
# sets carrel_base to the session's directory, and carrel_cause to the file that stopped the start, if it is known.
# The user's files stay where they are, so that the user can repair them.
carrel_tmp=${carrel_base:?}/tmp

# Each session gets a new directory, so that one safe start cannot break the next. Writing the file detects a full home.
create_safe_directory() (
    mkdir -p "$HOME/.safe-starts" && directory=$(mktemp -d "$HOME/.safe-starts/$(date +%F)-XXXXXX") &&
        echo 'This folder has the settings and packages of one safe start. You can delete it.' >"$directory/README" &&
        ln -sfn "$directory" "$carrel_tmp/safe"
)

is_personal() {
    case $1 in '' | '~'* | "$HOME" | "$HOME"/*) return 0 ;; *) return 1 ;; esac
}

# redirect NAME VALUE
# A path outside the home counts as the administrator's, and is kept.
redirect() {
    if is_personal "$(printenv "$1")"; then export "$1=$2"; fi
}

print_shared_r_libraries() (
    set -f
    IFS=:
    for library in ${R_LIBS_USER:-}; do is_personal "$library" || printf :%s "$library"; done
)

# A start that used to work most likely fails because of the file that changed last.
print_newest_startup_file() (
    patterns=${CARREL_STARTUP_FILES:-}
    [ -z "${CARREL_LOGIN_FAILED:-}" ] || patterns='.bash_profile .bash_login .profile .zshenv .zprofile .zlogin'
    cd "$HOME" && [ -n "$patterns" ] || exit 0
    # shellcheck disable=SC2012,SC2086  # The patterns must be expanded, and the name is only shown.
    name=$(ls -td -- $patterns 2>/dev/null | head -n 1)
    printf %s "${name:+$HOME/$name}"
)

# Terminals get a bash that reads only the machine's profile.
replace_bash() {
    case ${SHELL:-/bash} in */bash | */nologin | */false) command -v bash >/dev/null || return ;; *) return ;; esac
    cat >"$carrel_tmp/safe-profile" <<'END'
. /etc/profile
PATH=${CARREL_PATH:+$CARREL_PATH:}$PATH
END
    cat >"$carrel_tmp/safe-shell" <<'END'
#!/bin/sh
# A login shell would ignore --rcfile. VS Code passes `-i -l` to find the variables for its extensions.
case "$1 $2" in '-l '*) shift ;; '-i -l') shift 2 && set -- -i "$@" ;; esac
exec bash --noprofile --rcfile "${0%/*}/safe-profile" "$@"
END
    chmod 700 "$carrel_tmp/safe-shell" && export SHELL="$carrel_tmp/safe-shell"
}

mkdir -p "$carrel_tmp"
[ -e "$carrel_tmp/safe" ] || create_safe_directory 2>/dev/null ||
    echo 'carrel: could not write to ~/.safe-starts; new settings and packages will be lost with this session' >&2
carrel_safe=$(readlink "$carrel_tmp/safe") || carrel_safe=$carrel_tmp/safe
mkdir -p "$carrel_safe/config/rstudio" "$carrel_safe/data" "$carrel_safe/jupyter" "$carrel_safe/R"
export CARREL_NORMAL_DATA_HOME="${CARREL_NORMAL_DATA_HOME:-${XDG_DATA_HOME:-$HOME/.local/share}}"
redirect XDG_CONFIG_HOME "$carrel_safe/config"
redirect XDG_DATA_HOME "$carrel_safe/data"
redirect RSTUDIO_CONFIG_HOME "$XDG_CONFIG_HOME/rstudio"
redirect JUPYTER_CONFIG_DIR "$carrel_safe/jupyter"
redirect JUPYTER_DATA_DIR "$XDG_DATA_HOME/jupyter"
redirect IPYTHONDIR "$carrel_safe/ipython"
# PYTHONNOUSERSITE would make pip install into the app's Python, which may be shared, or lost with its container.
redirect PYTHONUSERBASE "$carrel_safe/python"
redirect R_PROFILE_USER /dev/null
redirect R_ENVIRON_USER /dev/null
R_LIBS_USER=$carrel_safe/R$(print_shared_r_libraries)
# With PYTHONSAFEPATH, a file such as random.py in the working directory cannot replace a module of Python 3.11+.
export CARREL_SAFE_START=1 R_LIBS_USER PYTHONSAFEPATH=1
replace_bash

carrel_cause=${carrel_cause:-$(print_newest_startup_file)}
case $carrel_cause in "$HOME"/*) carrel_cause="~${carrel_cause#"$HOME"}" ;; esac
echo "carrel: starting without the user's settings${carrel_cause:+; check $carrel_cause}" >&2
# Carrel reads this file, and tells the user.
(umask 007 && printf %s "$carrel_cause" >"$CARREL_SAFE_REPORT.new" &&
    mv "$CARREL_SAFE_REPORT.new" "$CARREL_SAFE_REPORT") 2>/dev/null
