#!/bin/sh
# Tests of src/build/lint/run: each linter rejects a bad file, accepts a good one, and skips the files that are older.
# They need all linters, which the first run installs.
# shellcheck disable=SC2016  # The texts are scripts, with variables of their own.
set -eu
project=$(cd "$(dirname "$0")/../../.." && pwd -P)
box=$(mktemp -d)
trap 'rm -rf "$box"' EXIT INT TERM
export CARREL_LINT_ROOT="$box" CARREL_LINT_TOOLS="$project/target/lint"
tests=0

write() { # $1: file, $2: text
    mkdir -p "$(dirname "$box/$1")"
    printf '%b' "$2" >"$box/$1"
}

lint() {
    tests=$((tests + 1))
    "$project/src/build/lint/run" "$@" >"$box/output.txt" 2>&1
}

fail() {
    echo "FAILED: $1"
    cat "$box/output.txt"
    exit 1
}

rejects() { # $1: the only check that must fail, $2: text in its output, $3: file, $4: text of the file
    write "$3" "$4"
    ! lint "$3" || fail "$3 was accepted"
    grep -q "$2" "$box/output.txt" || fail "$2 was not found in $3"
    grep -qx "lint: these checks failed: $1" "$box/output.txt" || fail "$1 was not the only check that rejected $3"
    rm "$box/$3"
}

UNTYPED_JAVASCRIPT='export function same(a) {\n  return a;\n}\n'
UNFORMATTED_JAVASCRIPT='export const a   = "text"\n'
UNTYPED_PYTHON='def same(a):\n    return a\n'

rejects shellcheck SC2086 bench/new '#!/bin/sh\necho $1\n'
rejects eslint no-undef src/test/new.js 'export const a = missing;\n'
rejects typescript TS7006 src/main/web/new.js "$UNTYPED_JAVASCRIPT"
rejects prettier 'run --format' src/test/new.js "$UNFORMATTED_JAVASCRIPT"
rejects ruff F401 src/test/new.py 'import os\n'
rejects ruff invalid-syntax src/test/new '#!/usr/bin/env python3\ndef (\n'
rejects mypy no-untyped-def src/main/new.py "$UNTYPED_PYTHON"
rejects perlcritic RequireUseStrict src/main/new.pl 'print "text";\n'
rejects lintr assignment_linter src/main/new.R 'a = 1\n'

# Good files pass, and tests need no types.
write src/test/same.js "$UNTYPED_JAVASCRIPT"
write src/test/same.py "$UNTYPED_PYTHON"
write src/main/good.py 'def same(a: int) -> int:\n    return a\n'
write src/main/good.pl 'use strict;\nuse warnings;\nprint "text";\n'
write src/main/good.R 'a <- 1\n'
# Bad files pass if they have the names of older files.
write bench/run '#!/bin/sh\necho $1\n'
write bench/replay/shiny.mjs "$UNFORMATTED_JAVASCRIPT"
write bench/lib/weigh.py "import os\n$UNTYPED_PYTHON"
write src/main/resources/launch/root/files.pl 'print "text";\n'
write bench/lib/faithful.R 'a = 1\n'
lint || fail 'a good file or an older file was rejected'

# An older file is skipped only by the checks that are newer than the file.
rejects eslint no-undef bench/replay/record.mjs 'export const a   = missing\n'

write src/test/new.js "$UNFORMATTED_JAVASCRIPT"
lint --format || fail '--format failed'
[ "$(cat "$box/src/test/new.js")" = 'export const a = "text";' ] || fail '--format did not rewrite a new file'
grep -q 'a   = "text"' "$box/bench/replay/shiny.mjs" || fail '--format rewrote an older file'

echo "lint: $tests tests, 0 failed"
