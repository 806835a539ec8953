#!/bin/sh
# Renders the document in the working directory, and then serves it: render-first.sh KIND COMMAND...
# Published documents do not need this script, because their build renders them.
set -eu
kind=$1
shift
mkdir "$TMPDIR/result"
# Sessions that render in the same directory would overwrite each other's files.
if [ -z "${CARREL_WORKING_COPY:-}" ]; then
    if [ "$(du -sLm --exclude=.git --exclude=.venv --exclude=venv . 2>/dev/null | cut -f1)" -gt 1024 ]; then
        echo "Error: the document's directory is larger than 1 GiB; move the data out of it and use absolute paths" >&2
        exit 1
    fi
    mkdir "$TMPDIR/sources"
    tar --create --dereference --ignore-failed-read --mode=u+w --exclude-vcs --exclude-tag-all=pyvenv.cfg --file - . |
        tar --extract --directory "$TMPDIR/sources" --file -
    cd "$TMPDIR/sources"
fi
sh "${0%/*}/render.sh" "$kind" in-place
# Rendered files are not users' data, so they are added to the files that collect.pl does not report.
[ -z "${CARREL_WORKING_COPY:-}" ] || find . -type f -printf '%s %Ts %P\0' >>"$TMPDIR/carrel-app/copied"
CARREL_ENTRY=$(cat "$TMPDIR/result/.entry")
export CARREL_ENTRY
case $kind in
*-shiny) ;;
*) cd "$TMPDIR/result" ;;
esac
exec "$@"
