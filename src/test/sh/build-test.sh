#!/bin/sh
# Tests src/build/compile and src/build/check.sh with the real compiler, on a project of a few files.
# Requires JAVA_HOME (a JDK 25), and Maven for the first run of the checks.
set -eu
project=$(cd "$(dirname "$0")/../../.." && pwd -P)
home=$(mktemp -d)
trap 'rm -rf "$home"' EXIT
cd "$home"
mkdir -p src/main/java/org/carrel src/test/java/org/carrel src/main/resources src/build/lint target/lib
cp "$project/carrel" "$project/pom.xml" .
cp -R "$project"/src/build/*.sh "$project/src/build/compile" "$project/src/build/check" src/build/
cp -R "$project/src/test/runner" src/test/
cp "$project"/target/lib/jspecify-*.jar target/lib/
cp "$project"/target/*.pom "$project"/target/*.classpath target/
ln -s /bin/true src/build/lint/run

write() { # $1: main or test, $2: name of the type, $3: its declaration
    printf 'package org.carrel;\n\n%b\n' "$3" >"src/$1/java/org/carrel/$2.java"
}

fail() {
    echo "FAILED: $1"
    cat output
    exit 1
}

compiles() { # $1: sentence, $2: the number of files in each call of javac
    ./carrel test --compile >output 2>&1 || fail "$1"
    [ "$(sed -n 's/^compiling \([0-9]*\) .*/\1/p' target/build.log | xargs)" = "$2" ] || { cat target/build.log; fail "$1"; }
}

rejects() { # $1: sentence, $2: expected text; then the arguments of ./carrel
    sentence=$1 text=$2
    shift 2
    if ./carrel "$@" >output 2>&1 || ! grep -qF -- "$text" output; then fail "$sentence"; fi
}

base() { write main Base "class Base {\n    static final int LIMIT = $1;\n\n    int $2() {\n        return $3;\n    }\n}"; }
base 1 size 1
write main Child 'class Child extends Base {}'
write main Caller 'class Caller {\n    int size = new Child().size();\n}'
write main Other 'class Other {}'
write test LimitTest 'class LimitTest {\n    int limit = Base.LIMIT;\n}'
echo old >src/main/resources/old.txt
compiles 'the first build compiles everything' '4 1'
compiles 'a second build compiles nothing' ''

base 1 size 2
compiles 'a changed body compiles one file' 1

base 2 size 2
./carrel check-sources >output 2>&1 || fail 'good sources pass the checks'
compiles 'a test gets a new constant, although the program was compiled without the tests first' 1

base 2 length 2
rejects 'a caller of an inherited method is compiled again' Caller.java test --compile
rejects 'the error is reported until it is fixed' Caller.java test --compile

rm src/main/java/org/carrel/Caller.java
mv src/main/resources/old.txt src/main/resources/new.txt
./carrel test --compile >output 2>&1 || fail 'a removed source is not compiled'
[ "$(cd target/classes && find . -name 'Caller*' -o -name '*.txt')" = ./new.txt ] || fail 'removed files leave the output'

rm target/classes/org/carrel/Other.class
compiles 'a deleted class is compiled again' 1

write main Other 'class Other {\n    String name() {\n        return null;\n    }\n}'
rejects 'NullAway fails the checks' '[NullAway]' check-sources --all
write main Other 'class Other {\n    java.util.List raw = java.util.List.of();\n}'
rejects 'a warning fails the checks' '[rawtypes]' check-sources --all
write main Other "/// $(seq -s ' ' 60)\nclass Other {}"
rejects 'a long doc comment is not broken apart' 'wrap it by hand' format
write main Other 'class   Other {}'
rejects 'an unformatted source fails the checks' 'Other.java is not formatted' check-sources --all
./carrel format >output 2>&1 || fail 'formatting succeeds'
grep -qx 'class Other {}' src/main/java/org/carrel/Other.java || fail 'formatting rewrites the source'
echo 'build: all tests passed'
