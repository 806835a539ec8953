#!/bin/sh
# One step of a build, as a user of its own (BuildJobs): job.sh COMMAND...
# The command runs in $TMPDIR/work, finds packages in $TMPDIR/library, and leaves what it makes in $TMPDIR/result.
# No path that comes in the environment may become a program's word: those are in /proc for all.
#   CARREL_TREES       directories whose entries make up the library, with colons between
#   CARREL_FILES       a directory of which work is a copy; or, with CARREL_ONLY, that one file of it
#   CARREL_OUTLET      where the result goes, as tar.gz
#   CARREL_FILE_MOST   kilobytes of one file
#   CARREL_DISK_MOST   kilobytes of all
set -eu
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
