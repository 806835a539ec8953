#!/bin/sh
# Tests the release check with the real runner and stub scenarios, and checks that every real scenario has a place.
set -eu
project=$(cd "$(dirname "$0")/../../.." && pwd -P)
box=$(mktemp -d)
trap 'rm -rf "$box"' EXIT
mkdir "$box/a checkout"
cd "$box/a checkout"
mkdir -p src/main src/test/java src/test/engines src/test/own docs/guide docs/adr
cp -R "$project/src/test/runner" src/test/
mkdir src/build
touch src/build/check.sh release pom.xml
export CARREL_TEST_CACHE="$box/cache" CARREL_TEST_LOCK="$box/lock" TMPDIR="$box"
unset CARREL_TEST_GITHUB CARREL_TEST_SCENARIO_LIMIT

cat >carrel <<'END'
#!/bin/sh
set -eu
ROOT=$PWD TARGET=$PWD/target JDK=$PWD
say() { echo "carrel: $*" >&2; }
die() { say "$@"; exit 1; }
have() { command -v "$1" >/dev/null; }
with_progress() { shift 2; "$@"; }
. src/test/runner/run.sh
for stub in find_jdk compile_tests need_root need_packages need_packages_of need_conda; do eval "$stub() { :; }"; done
CLUSTERS=$TMPDIR
case $1 in test) shift; run_tests "$@" ;; guard) check_groups ;; esac
END
cat >src/test/engines/cluster <<'END'
#!/bin/sh
echo "$1" >>runs
if [ "$1" = start ]; then mkdir -p "$2/control/log"; else rm -r "$2"; fi
END
chmod +x carrel src/test/engines/cluster

fail() {
    echo "FAILED: $sentence: $1"
    cat output
    exit 1
}

it() { sentence=$1; }
shows() { grep -q -- "$1" output || fail "the output lacks \"$1\""; }
edit() { for file; do echo changed >>"$file"; done; }

runs() { # $1: exit status, $2: what must run; then the arguments after --long
    expected="$1 $2" status=0
    shift 2
    : >runs
    ./carrel test --long "$@" >output 2>&1 || status=$?
    [ "$status $(xargs <runs)" = "$expected" ] || fail "expected \"$expected\", but got \"$status $(xargs <runs)\""
}

it 'every real scenario is in a group or has a reason'
./carrel guard >output 2>&1 || fail 'the guard failed'

cat >src/test/runner/scenarios.sh <<'END'
MERGED=old:one
stub() {
    echo "$scenario$(size -full '')" >>runs
    [ ! -f "$scenario.hangs" ] || script sh -c 'echo $$ >pid; exec sleep 60'
    script test ! -f "$scenario.fails"
}
scenario_one() { stub OneTest; }
scenario_two() {
    stub TwoTest
}
scenario_three() { [ ! -f three.lacks ] || die 'a program is missing'; stub; }
scenario_needy() { need_parameter key 'a key' && stub; }
scenario_queue() { on_each_engine stub; }
scenario_batch() { start_cluster slurm; stub; }
END
cat >src/test/runner/groups.sh <<'END'
RELEASE_GROUPS='first|one two
second|three'
EXTERNAL='key|KEY|needy|two'
EXCLUDED='queue|A reason.
batch|A reason.'
INPUTS='carrel src docs/guide' OWN_INPUTS='src/test/own/|three' SERIAL='one two' ALONE=three
END
printf '/// See UnitTest.\nclass OneTest { Helper helper; }\n' >src/test/java/OneTest.java
echo 'class Helper { int size = OtherTest.SIZE; }' >src/test/java/Helper.java
echo 'class OtherTest { String page = "used.md"; }' >src/test/java/OtherTest.java
guide=docs/guide

it 'a failed part fails the check, and the other parts still run'
touch two.fails three.lacks
runs 1 'one two' all --jobs=2
shows '^3 scenarios: 1 passed, 1 failed, 1 could not run$'
shows '^first  *failed'
shows 'three  *could not run .*a program is missing'

it 'the next run repeats only the parts that have not passed'
rm two.fails three.lacks
runs 0 two first
runs 0 three all
[ "$(wc -l <target/long/times.tsv)" -eq 5 ] || fail 'the times were not recorded'

it 'external software is listed apart, and counts only when it is supplied'
shows 'key=KEY: needy, and parts of two'
touch needy.fails
runs 1 'two needy' all key=1
runs 0 two all

it 'an unrelated page, decision or unit test keeps all results'
edit "$guide/other.md" docs/adr/new src/test/java/UnitTest.java
runs 0 '' all

it 'a class, page, script or function invalidates only the scenarios that use it'
for input in src/test/java/OtherTest.java "$guide/used.md"; do
    edit "$input"
    runs 0 one all
done
edit src/test/own/script
sed -i 's/stub TwoTest/& size=2/' src/test/runner/scenarios.sh
runs 0 'two three' all

it 'the product and the classes of the runner invalidate all results, except with --keep-passed'
for input in src/main/Product.java src/test/java/TestWorker.java; do
    edit "$input"
    runs 0 '' all --keep-passed
    shows '3 passed (3 with other inputs)'
    runs 0 'one two three' all
done

it 'a result with other parameters never counts'
runs 0 three second faults=few
runs 0 three all --keep-passed

it 'named scenarios always run, at their full size'
runs 0 'one-full two-full' old two
shows '2 scenarios: 2 passed'

it 'an interrupted check stops its scenario, and continues within the group'
rm -r target/long
touch two.hangs
./carrel test --long all >interrupted 2>&1 &
series=$!
timeout 60 sh -c 'until [ -s pid ]; do sleep 0.1; done' || fail 'the scenario did not start'
runs 1 '' all
shows 'another series'
kill "$series"
if wait "$series"; then fail 'the check passed'; fi
mv interrupted output
shows '1 passed, 0 failed, 0 could not run, 2 not finished'
! grep -qs sleep "/proc/$(cat pid)/cmdline" || fail 'the scenario still runs'
if CARREL_TEST_SCENARIO_LIMIT=1s ./carrel test --long first >output 2>&1; then fail 'the check passed'; fi
shows 'did not end within 1s'
rm two.hangs
runs 0 'two three' all

it 'a scenario without a group or a reason fails the check'
echo "EXCLUDED='queue|'" >>src/test/runner/groups.sh
runs 1 '' all
shows 'the scenario queue is in no group'

it 'parts share an engine, but not after a failure'
echo "RELEASE_GROUPS='first|one two three queue@slurm batch@slurm'" >>src/test/runner/groups.sh
runs 0 'start queue batch stop' all
rm -r target/long/*@slurm
touch queue.fails
runs 1 'start queue stop start batch stop' all

echo 'series: all tests passed'
