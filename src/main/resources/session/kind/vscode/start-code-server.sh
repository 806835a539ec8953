#!/bin/sh
# Starts code-server in the user's home, on this machine, in an image or on an engine (VsCodeDriver).
#   start-code-server.sh SOCKET PROGRAM [ARGUMENT...]
socket=$1 name=$2
shift 2
base=${0%/*} runtime=${socket%/*}/v

cd "$HOME" || exit 1
if ! program=$(command -v "$name"); then
    echo "carrel: could not find $name (PATH is $PATH);" \
        "use an image or a module that has code-server, or set \`command\` to the program's path" >&2
    exit 127
fi

# VS Code creates more sockets. Their directory must be private.
[ -d "$runtime" ] || mkdir -m 700 "$runtime" || exit 1
# A socket's path may have 107 bytes, and `/vscode-ipc-UUID.sock` takes 53. An open directory has a short path in /proc.
sockets=$runtime
if [ "${#sockets}" -gt 54 ]; then
    exec 8<"$runtime"
    sockets=/proc/$$/fd/8
fi
[ -w "${XDG_RUNTIME_DIR-}" ] || export XDG_RUNTIME_DIR="$sockets"

# The conda package needs its own Node.js on the PATH. Adding its whole directory would hide the user's Python.
target=$(readlink -f "$program")
if [ -d "${target%/*}/../conda-meta" ]; then
    program=$target
    mkdir -p "$runtime/bin" && ln -sf "${program%/*}/node" "$runtime/bin/node" || exit 1
    PATH=$runtime/bin:$PATH
    export CARREL_PATH="$PATH"
fi

# Prints code-server's own configuration file without Carrel's options, the listener and the credentials.
print_other_options() {
    awk -F: '
        /^ *(#|$)|^---/ { next }
        /^[^ -]/ { key = $1; gsub(/[^a-z-]/, "", key) }
        NR == FNR { reserved[key] = 1; next }
        key ~ /^(cert.*|.*password|bind-addr|host|port|.*socket.*|.*base-path|proxy-domain|trusted-origins)$/ { next }
        !(key in reserved)
    ' "$base/code-server.yaml" "$1"
}

config=$base/code-server.yaml
own_config=${CODE_SERVER_CONFIG:-${XDG_CONFIG_HOME:-$HOME/.config}/code-server/config.yaml}
if [ "${CARREL_EDITOR_SETTINGS:-}" = 1 ] && [ -f "$own_config" ] &&
    options=$(print_other_options "$own_config") && [ -n "$options" ]; then
    printf '%s\n' "$options" | cat "$config" - >"$runtime/config.yaml"
    # code-server checks the file before it prints its version.
    if "$program" "$@" --config "$runtime/config.yaml" --version >/dev/null; then
        config=$runtime/config.yaml
    else
        echo "carrel: ignored the settings file $own_config, because code-server rejects it" >&2
    fi
fi

# The conda package would otherwise install extensions in its own directory, where users cannot write.
case "$* $(sed -n 's/^extensions-dir/--&/p' "$config")" in
*--extensions-dir*) ;;
*) set -- "$@" --extensions-dir "${XDG_DATA_HOME:-$HOME/.local/share}/code-server/extensions" ;;
esac

# A safe start has its own data (safe.sh), but shares the backups of unsaved text, so that the next start reopens them.
if [ -n "${CARREL_NORMAL_DATA_HOME:-}" ]; then
    backups=$CARREL_NORMAL_DATA_HOME/code-server/User/Backups safe_data=${XDG_DATA_HOME:?}/code-server/User
    mkdir -p "$backups" "$safe_data" && [ ! -e "$safe_data/Backups" ] && ln -s "$backups" "$safe_data/Backups"
fi

# The port proxy would serve the pages of any local server on this session's origin. It stays off unless own-ports.cjs
# has restricted it, or the app has decided otherwise.
if [ -z "${CS_DISABLE_PROXY+set}" ]; then
    export CS_DISABLE_PROXY=true
    [ -z "${CARREL_PREVIEW_PATH:-}" ] || export NODE_OPTIONS="--require \"$base/own-ports.cjs\" ${NODE_OPTIONS:-}"
fi

# With this variable, code-server would pass the folder to another editor and exit.
unset VSCODE_IPC_HOOK_CLI
exec "$program" "$@" --config "$config" \
    --socket "$socket" --socket-mode 770 --session-socket "$sockets/session" "$HOME"
