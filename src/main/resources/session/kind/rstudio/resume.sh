#!/bin/sh
# Prepares the state of earlier sessions for this session's first R (docs/adr/0089). RStudio would otherwise restore
# the old variables and library paths over the current ones (r/session/RSessionState.cpp).
cd "$RSTUDIO_DATA_HOME" || exit
saved=suspended-session-data

# remove_lines FILE GREP_ARGUMENT...
remove_lines() {
    file=$1
    shift
    [ -f "$file" ] || return
    LC_ALL=C grep -a -v "$@" "$file" >"$CARREL_RSTUDIO_TMP/kept"
    cat "$CARREL_RSTUDIO_TMP/kept" >"$file"
}

forget_settings() {
    # Loaded packages would come from the earlier build of the app's environment.
    packages=$(sed -n 's/^CARREL_R_ENVIRONMENT="\(.*\)"$/\1/p' "$1/environment_vars" 2>/dev/null)
    [ -z "$packages" ] || remove_lines "$1/search_path/package_paths" -F -e "$packages"
    # Without the previous session's list, the user's own variables cannot be recognized.
    [ -s carrel-variables ] || rm -f "$1/environment_vars"
    remove_lines "$1/environment_vars" -f carrel-variables -f "$CARREL_RSTUDIO_TMP/variables" -e ^R_LIBS -e ^CARREL_
    # An interrupted save leaves its temporary file behind.
    rm -f "$1/libpaths" "$1"/environmentTmp*
}

minor_version() {
    sed -n '1s/^\([0-9][0-9]*\.[0-9][0-9]*\).*/\1/p'
}

set_aside_if_from_other_version() {
    [ -f "$1/rversion" ] || return
    other=$(minor_version <"$1/rversion")
    [ -n "$other" ] && [ "$other" != "$version" ] || return
    mkdir -p "workspaces/R-$other" && rm -rf "workspaces/R-$other/$saved" && mv "$1" "workspaces/R-$other/$saved"
}

bring_back_workspace() {
    [ -d "workspaces/R-$version/$saved" ] || return
    # If the user has quit R, there is no session. RStudio then moves this directory into the new one (RSession.cpp).
    target=suspended-session
    for session in sessions/active/session-*; do [ ! -d "$session" ] || target=$session/$saved; done
    [ ! -e "$target" ] && mv "workspaces/R-$version/$saved" "$target" && rmdir "workspaces/R-$version"
}

# A line within a value must not pass for a name, because it may be part of a secret.
LC_ALL=C tr '\n\0' ' \n' </proc/$$/environ |
    LC_ALL=C sed -n 's/^\([A-Za-z_][A-Za-z0-9_]*=\).*/^\1/p' >"$CARREL_RSTUDIO_TMP/variables"
for state in sessions/active/session-*/"$saved" suspended-session workspaces/*/"$saved" ctx/*; do
    [ ! -d "$state" ] || forget_settings "$state"
done
cat "$CARREL_RSTUDIO_TMP/variables" >carrel-variables
# Each terminal has its own copy of all variables (SessionConsoleProcessPersist.cpp).
rm -f console*/*.env projects/*/console*/*.env sessions/active/session-*/console*/*.env

version=$(echo "${RSTUDIO_DEFAULT_R_VERSION:-}" | minor_version)
if [ -n "$version" ]; then
    for state in suspended-session sessions/active/session-*/"$saved"; do set_aside_if_from_other_version "$state"; done
    bring_back_workspace
fi
[ -z "${CARREL_START_FRESH:-}" ] || /bin/sh "${0%/*}/workspace.sh" discard "$RSTUDIO_DATA_HOME"
