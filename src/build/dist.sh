# shellcheck shell=sh
# `./carrel dist`: builds the release archive, and then the packages and the image with the scripts in `package`.
# The script `carrel` sources this file after checkout.sh, and provides ROOT, TARGET, say, die and find_jdk.

# The archive must contain Netty's native libraries for each of these platforms.
NATIVES='linux-x86_64 linux-aarch_64'

run_dist() {
    case ${1:-} in
    '') dist ;;
    --image) dist_image ;;
    -h | --help) echo 'usage: ./carrel dist [--image]
  Build a release in target/. The archive carrel-VERSION.tar.gz runs on any Linux machine with Java 25 (amd64, arm64).
  The .deb package, and the .rpm if rpmbuild is installed, include a Java runtime for the architecture of this machine.
  So does the container image for the Helm chart, which is built on Debian and Ubuntu.
  On amd64, target/arm64 gets a .deb for arm64, which depends on the Java 25 of the system.
  --image            Build only the image, reusing unchanged layers, and print its path
  SOURCE_DATE_EPOCH  Timestamp of the files in the release (default: the time of the last commit)' ;;
    *) die "unknown argument \"$1\"; usage: ./carrel dist [--image]" ;;
    esac
}

dist() {
    find_jdk
    need_maven
    # The jar names its commit, and committing changes no file time.
    commit=$(git -C "$ROOT" rev-parse HEAD 2>/dev/null) || commit=
    [ -z "$commit" ] || grep -qs "$commit" "$TARGET/.build-ended" || rm -f "$TARGET/carrel.jar"
    build
    identify_release
    name=carrel-$version stage=$TARGET/dist/carrel-$version
    rm -rf "$TARGET/dist"
    stage_files
    collect_libraries
    cp -R "$libraries/." "$stage/"
    pack_archive
    if [ -x "$JDK/bin/jlink" ]; then "$ROOT/src/build/package/build" "$stage" "$version" "$TARGET"
    else say "skipped the .deb and .rpm packages and the image: they bundle a Java runtime, and $JDK has no jlink to build it"; fi
    rm -rf "$TARGET/dist"
}

identify_release() {
    version=$(program_version)
    case $version in '' | *[!A-Za-z0-9.+-]*) die "could not read the version from $ROOT/pom.xml" ;; esac
    [ -n "${SOURCE_DATE_EPOCH:-}" ] || SOURCE_DATE_EPOCH=$(git -C "$ROOT" log -1 --format=%ct 2>/dev/null) ||
        SOURCE_DATE_EPOCH=$(stat -c %Y "$ROOT/pom.xml")
    export JDK SOURCE_DATE_EPOCH
}

dist_image() {
    find_jdk
    build
    identify_release
    collect_libraries
    stage=$(mktemp -d "$TARGET/image.XXXXXX")
    trap 'rm -rf "$stage"' EXIT
    cp -R "$libraries/." "$stage/"
    cp "$TARGET/carrel.jar" "$stage/program/"
    "$ROOT/src/build/package/image" "$stage/program" "$version" "$TARGET"
}

stage_files() {
    mkdir -p "$stage/program" "$stage/docs" "$stage/demo" "$stage/examples"
    cp "$TARGET/carrel.jar" "$stage/program/"
    cp "$ROOT/carrel" "$ROOT/LICENSE" "$ROOT"/*.md "$stage/"
    cp -R "$ROOT/docs/." "$stage/docs/"
    cp -R "$ROOT/demo/apps" "$ROOT/demo/samples" "$stage/demo/"
    cp -R "$ROOT/examples/." "$stage/examples/"
}

# Sets `libraries` to a directory with program/lib, the SBOM and the third-party notices, which later runs reuse.
collect_libraries() {
    libraries=$TARGET/release-libraries
    inputs=$(cat "$JDK/release" "$ROOT/pom.xml" "$ROOT"/src/build/*.sh "$ROOT/src/build/notices/"* | sha256sum)
    if have flock; then exec 8>"$libraries.lock" && flock 8; fi
    if [ ! -d "$libraries" ] || ! grep -qsxF "$inputs" "$libraries.inputs"; then copy_libraries; fi
    exec 8>&-
}

# Maven copies and trims the libraries again, because the trimmed jars of a release have fixed times.
copy_libraries() {
    rm -rf "$libraries" "$libraries.inputs"
    export TZ=UTC # A jar stores local times.
    copy_program_libraries 'collecting libraries' "$libraries.log" "$libraries/program/lib" -Dreproducible \
        org.cyclonedx:cyclonedx-maven-plugin:makeBom
    for native in $NATIVES; do
        set -- "$libraries/program/lib"/*"$native".jar
        [ -f "$1" ] || die "no library for $native was found; a release must support all of these platforms: $NATIVES"
    done
    "$JDK/bin/java" -XX:TieredStopAtLevel=1 -cp "$libraries/program/lib/*" "$ROOT/src/build/notices/Inventory.java" \
        "$TARGET/bom.json" "$ROOT/src/build/notices" "$libraries"
    echo "$inputs" >"$libraries.inputs"
}

# The order, times, owners and modes are fixed, so that the same commit always produces the same bytes.
pack_archive() {
    tar -C "$TARGET/dist" --format=ustar --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
        --mode=u=rwX,go=rX -cf "$TARGET/dist/$name.tar" "$name"
    gzip -4 -n <"$TARGET/dist/$name.tar" >"$TARGET/dist/$name.tar.gz"
    mv -f "$TARGET/dist/$name.tar.gz" "$TARGET/$name.tar.gz"
    say "created $TARGET/$name.tar.gz ($(du -k "$TARGET/$name.tar.gz" | cut -f1) KiB, sha256 $(sha256sum <"$TARGET/$name.tar.gz" | cut -d' ' -f1))"
    say "to try it on any machine with Java 25, run: tar -xzf $name.tar.gz && $name/carrel demo"
}
