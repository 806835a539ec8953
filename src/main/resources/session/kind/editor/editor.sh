#!/bin/sh
# Prepares the variables, the home and Git for an editor, and then runs the session's command (EditorEnvironment).
#   editor.sh COMMAND...
# No failure here may prevent the start, because a user with a full or damaged home needs a session to repair it.
carrel_directory=${0%/*}

# create_file PATH PRINTER
# An existing file belongs to the user. A full disk must not leave an empty file, which would count as existing.
create_file() {
    [ ! -e "$1" ] && [ ! -L "$1" ] || return
    "$2" >"$1.$$" && mv -n "$1.$$" "$1"
    rm -f "$1.$$"
}

print_bash_profile() {
    cat <<'END'
# Carrel created this file, and will not change it again.

# Restore the session's PATH, which /etc/profile replaces on some systems.
PATH=${CARREL_PATH:+$CARREL_PATH:}$PATH

# Bash skips these files because .bash_profile exists.
if [ -r ~/.bash_login ]; then . ~/.bash_login; elif [ -r ~/.profile ]; then . ~/.profile; fi
END
    # An existing profile decides for itself whether to read .bashrc.
    [ -e "$HOME/.bash_login" ] || [ -e "$HOME/.profile" ] || echo 'if [ -r ~/.bashrc ]; then . ~/.bashrc; fi'
}

print_bashrc() {
    cat <<'END'
# Carrel created this file, and will not change it again.
case $- in *i*) ;; *) return ;; esac
if [ -r /etc/bashrc ]; then . /etc/bashrc; fi

# Show the working directory in the prompt.
case $PS1 in *'\w'* | *'\W'*) ;; *) PS1='$USER:\w\$ ' ;; esac

# Keep the history of all terminals.
shopt -s histappend
END
}

# Git's system level has the lowest precedence. Within it, the machine's own file comes last and therefore wins.
add_git_defaults() {
    # The location of the machine's file depends on how Git was built.
    carrel_machine=$(GIT_EDITOR='printf %s' git config --system --edit) || carrel_machine=/etc/gitconfig
    for carrel_file in "$carrel_directory/git-author" "$carrel_machine"; do
        # Git ignores an unreadable system file, but fails on an unreadable included file.
        [ -r "$carrel_file" ] || continue
        git config --file "$carrel_directory/tmp/.gitconfig" --add include.path "$carrel_file" || return
    done
    export GIT_CONFIG_SYSTEM="$carrel_directory/tmp/.gitconfig"
}

# Another shell reads the files, so that a script which exits or hangs cannot stop the start.
print_machine_variables() {
    # shellcheck disable=SC2016  # That shell expands these variables.
    timeout 10 "$(command -v bash || echo sh)" -c '{
        quotes=$1 carriage_return=$2
        set --
        while IFS== read -r name value; do
            value=${value%"$carriage_return"}
            value=${value#["$quotes"]}
            command export "${name#export }=${value%["$quotes"]}"
        done </etc/environment
        [ ! -r /etc/profile ] || . /etc/profile
    } >/dev/null; exec /bin/sh -c "export -p"' sh "\"'" "$(printf '\r')"
}

# Consoles and kernels get the variables of a login, as terminals do. Those of Carrel and of the app win.
add_machine_variables() {
    carrel_own=$(export -p)
    command eval "$(print_machine_variables)"
    carrel_rest=$PATH:
    command eval "$carrel_own"
    while [ -n "$carrel_rest" ]; do
        carrel_next=${carrel_rest%%:*} carrel_rest=${carrel_rest#*:}
        case :$PATH: in *:"$carrel_next":*) ;; *) PATH=$PATH${carrel_next:+:$carrel_next} ;; esac
    done
}

# An editor cannot save its settings in what root has put into the home. The user may still rename and copy it.
replace_foreign_settings() (
    cd "$HOME" || exit
    for path in .config .config/rstudio .config/rstudio/*.json .config/code-server .jupyter .jupyter/lab .ipython \
        .local .local/share .local/share/code-server .local/share/jupyter .local/share/rstudio .local/share/rstudio-apps; do
        # shellcheck disable=SC3067  # dash, Bash and BusyBox all have -O.
        if [ ! -e "$path" ] || [ -L "$path" ] || [ -O "$path" ] || [ -w "$path" ]; then continue; fi
        kept=$path.read-only-$(date +%s)
        mv "$path" "$kept" 2>/dev/null || continue
        echo "carrel: replaced ~/$path with a copy, because it belongs to another account; the original is ~/$kept" >&2
        cp -RP "$kept" "$path"
        chmod -R u+w "$path"
    done
)

if [ "${CARREL_EDITOR_SETTINGS:-}" = 1 ]; then
    add_machine_variables </dev/null 2>/dev/null
    replace_foreign_settings
fi

case ${SHELL:-} in */nologin | */false) SHELL= ;; esac
command -v "${SHELL:-}" >/dev/null || SHELL=$(command -v bash) || SHELL=/bin/sh
export SHELL

create_file "$HOME/.bash_profile" print_bash_profile 2>/dev/null
create_file "$HOME/.bashrc" print_bashrc 2>/dev/null
[ ! -f "$carrel_directory/git-author" ] || add_git_defaults </dev/null 2>/dev/null

exec "$@"
