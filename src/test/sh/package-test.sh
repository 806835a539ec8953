#!/bin/sh
# Tests of src/build/package/build with a stub JDK: what the packages hold, and which versions they say. That they install,
# upgrade and go is seen by src/test/package/run.
set -eu
project=$(cd "$(dirname "$0")/../../.." && pwd -P)
box=$(mktemp -d)
trap 'rm -rf "$box"' EXIT INT TERM
tests=0

mkdir -p "$box/jdk/bin" "$box/release/program/lib/more" "$box/release/examples" "$box/release/docs/guide" "$box/made"
printf 'JAVA_VERSION="25.0.3"\nOS_ARCH="x86_64"\n' >"$box/jdk/release"
cat >"$box/jdk/bin/java" <<'JAVA'
#!/bin/sh
# a line as a library has it that was linked with C libraries of these versions: GLIBC_2.9 GLIBC_2.17
for word; do [ "$word" != --print ] || echo "ExecStart=$1${CARREL_JAVA_HOME:-}"; done
JAVA
printf '#!/bin/sh\necho java.base,java.sql\n' >"$box/jdk/bin/jdeps"
cat >"$box/jdk/bin/jlink" <<'JLINK'
#!/bin/sh
modules=$2
while [ "$1" != --output ]; do shift; done
mkdir -p "$2/bin"
cp "${0%/*}/java" "$2/bin/"
echo "$modules" >"$2/release"
JLINK
chmod +x "$box/jdk/bin/"*
cp "$project/carrel" "$box/release/"
cp "$project/examples/carrel.yaml" "$box/release/examples/"
for file in program/carrel.jar program/lib/a.jar program/lib/more/b.jar docs/guide/install.md; do echo "$file" >"$box/release/$file"; done
echo notices >"$box/release/THIRD-PARTY-NOTICES.txt"
printf '{\n  "components" : [\n    {"name": "a"}\n  ]\n}\n' >"$box/release/sbom.cdx.json"

make() { # version
    rm -rf "$box/made/"*
    JDK="$box/jdk" CARREL_JAVA_HOME="$box/jdk" SOURCE_DATE_EPOCH=1798012265 \
        "$project/src/build/package/build" "$box/release" "$1" "$box/made" 2>"$box/said" ||
        { cat "$box/said"; exit 1; }
}
equal() { # what it is about, wanted, got
    tests=$((tests + 1))
    [ "$2" = "$3" ] || { printf 'FAILED: %s\n    wanted: %s\n    got: %s\n' "$1" "$2" "$3"; exit 1; }
}

make 0.7
deb=$box/made/carrel_0.7_amd64.deb
# shellcheck disable=SC2016  # names that dpkg knows
equal 'what the package says of itself' 'carrel 0.7 amd64 libc6 (>= 2.17)' \
    "$(dpkg-deb -W --showformat='${Package} ${Version} ${Architecture} ' "$deb")$(dpkg-deb -f "$deb" Depends | cut -d, -f1)"
dpkg-deb -x "$deb" "$box/root"
equal 'the command leads to the program' "$(cksum <"$project/carrel")" "$(cksum <"$box/root/usr/bin/carrel")"
equal 'its Java has what jars name, and what is asked for by name' java.base,java.sql,jdk.naming.dns,jdk.jcmd \
    "$(cat "$box/root/usr/lib/carrel/java/release")"
equal 'the unit starts the program where it will lie, and names nothing of this machine' \
    ExecStart=-Dcarrel.program=/usr/lib/carrel/carrel "$(cat "$box/root/usr/lib/systemd/system/carrel.service")"
equal 'an upgrade leaves changed settings alone' /etc/default/carrel "$(dpkg-deb --info "$deb" conffiles)"
equal 'a purge deletes no apps and accounts by itself' '' "$(cd "$box/root/etc/carrel" && find . -type f)"
equal 'everything belongs to root, at the time of the release' '' \
    "$(TZ=UTC dpkg-deb -c "$deb" | grep -v ' root/root .* 2026-12-23 07:51 ' || true)"
rpm=$box/made/carrel-0.7-1.x86_64.rpm
if [ -f "$rpm" ]; then
    equal 'the .rpm holds the same files' "$(dpkg-deb --fsys-tarfile "$deb" | tar -t | grep -v '/$' | cut -c2- | sort)" \
        "$(rpm -qp --qf '[%{FILEMODES:perms} %{FILENAMES}\n]' "$rpm" | grep -v ^d | cut -d' ' -f2 | sort)"
    equal 'and leaves changed settings alone' /etc/default/carrel "$(rpm -qpc "$rpm")"
    rpm -qp --requires "$rpm" | sed -n 's/^perl(\(.*\))$/\1/p' >"$box/modules"
    find "$project/src/main/resources" -name '*.pm' -exec basename {} .pm \; >>"$box/modules"
    equal 'it requires each Perl module that Carrel uses' '' \
        "$(grep -rhoE --include='*.p[lm]' '^use [A-Za-z:]+' "$project/src/main/resources" | cut -c5- | grep -vxFf "$box/modules")"
else
    echo 'package: skipped the .rpm tests: rpmbuild is not installed'
fi

arm64=$box/made/arm64/carrel_0.7_arm64.deb
equal 'the documented pattern matches one package' "$deb" "$(echo "$box/made/"carrel_*.deb)"
equal 'the arm64 package depends on a Java runtime' 'arm64 openjdk-25-jre-headless' \
    "$(dpkg-deb -f "$arm64" Architecture) $(dpkg-deb -f "$arm64" Depends | cut -d' ' -f1)"
equal 'it has the same files, except for Java' "$(dpkg-deb --fsys-tarfile "$deb" | tar -t | grep -v /carrel/java/)" \
    "$(dpkg-deb --fsys-tarfile "$arm64" | tar -t)"
equal 'it watches that runtime for updates' 'interest-noawait /usr/lib/jvm/java-25-openjdk-arm64/lib/modules' \
    "$(dpkg-deb --info "$arm64" triggers | head -n 1)"

components() { dpkg-deb --fsys-tarfile "$1" | tar -xO ./usr/lib/carrel/sbom.cdx.json | sed -n 's/.*"name": "\([^"]*\).*/\1/p' | xargs; }
equal 'the SBOM lists Java only in a package that includes it' 'openjdk a, a' "$(components "$deb"), $(components "$arm64")"

if [ -f "$box/made/carrel-chart-0.7.tgz" ]; then
    # A system on which no known package has the command install.
    mkdir "$box/bin"
    printf '#!/bin/sh\n/usr/bin/dpkg-query "$@" | grep -v /bin/install\n' >"$box/bin/dpkg-query"
    chmod +x "$box/bin/dpkg-query"
    refusal=$(! PATH=$box/bin:$PATH "$project/src/build/package/image-base" "$box/jdk" "$box/base" 2>&1) || refusal=none
    equal 'an incomplete image is not built' 'carrel: cannot build the image: it would lack the command install' "${refusal%%;*}"
fi

first=$(cat "$box/made/"carrel* "$arm64" | cksum)
touch "$box/release/docs/guide/install.md"
make 0.7
equal 'the same release makes the same packages, byte for byte' "$first" "$(cat "$box/made/"carrel* "$arm64" | cksum)"

make 0.8-SNAPSHOT
snapshot=$(dpkg-deb -f "$box/made/"*.deb Version)
equal 'a snapshot says when it was made' 0.8~20261223075105 "$snapshot"
equal 'it comes before its release, and after the last one' yes \
    "$(dpkg --compare-versions "$snapshot" lt 0.8 && dpkg --compare-versions "$snapshot" gt 0.7 && echo yes)"

make "$(sed -n 's:^  <version>\(.*\)</version>.*:\1:p' "$project/pom.xml")"
equal 'the current version upgrades any snapshot of 0.1.0' yes \
    "$(dpkg --compare-versions "$(dpkg-deb -f "$box/made/"*.deb Version)" gt 0.1.0~99991231235959 && echo yes)"

echo "package: $tests tests, 0 failed"
