#!/bin/sh
# Runs one build step as a separate user (BuildStepRunner): job.sh COMMAND...
# The command runs in $TMPDIR/work, finds packages in $TMPDIR/library, and writes its output to $TMPDIR/result.
# Never pass a path from the environment as an argument, because all users can read arguments in /proc.
#   CARREL_TREES       colon-separated directories whose entries make up the library
#   CARREL_FILES       the directory to copy to work; with CARREL_ONLY, only that file is copied
#   CARREL_OUTLET      the destination of the result, as tar.gz
#   CARREL_FILE_MOST   the maximum size of one file, in kilobytes
#   CARREL_DISK_MOST   the maximum total size, in kilobytes
set -eu
# If the machine runs out of memory, the kernel must not prefer to kill a session (ADR 162).
{ echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null || true
look_seconds=2
outlet=$CARREL_OUTLET
# in blocks of 512 bytes
ulimit -f $((CARREL_FILE_MOST * 2))

fits() {
    [ "$(du -sk "$TMPDIR" 2>/dev/null | cut -f1)" -gt "$CARREL_DISK_MOST" ] || return 0
    echo "Disk quota exceeded"
    return 1
}
{
    while fits; do sleep "$look_seconds"; done
    kill -TERM 0
} &

cd "$TMPDIR"
mkdir library work result
perl -e 'for my $tree (split /:/, $ENV{CARREL_TREES}) {
    opendir my $entries, $tree or die "could not open the directory of a package: $!\n";
    symlink "$tree/$_", "library/$_" for grep !/^\./, readdir $entries;
}'
[ -z "${CARREL_FILES:-}" ] || (cd "$CARREL_FILES" && cp -Rp --parents -- "${CARREL_ONLY:-.}" "$TMPDIR/work")
unset CARREL_TREES CARREL_FILES CARREL_ONLY CARREL_OUTLET

cd work
"$@" </dev/null
fits
cd "$TMPDIR/result"
tar --create --gzip --dereference --hard-dereference --file - . >"$outlet"
