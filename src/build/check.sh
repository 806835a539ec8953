# shellcheck shell=sh
# `./carrel check-sources` and `./carrel format`: the checks that the compiler alone does not make (ADR 130).
# The script `carrel` sources this file after checkout.sh, and provides ROOT, TARGET, JDK, say, die, have and find_jdk.

ERROR_PRONE='-Xplugin:ErrorProne -XepDisableAllWarnings -Xep:NullAway:ERROR -Xep:RemoveUnusedImports:ERROR -XepOpt:NullAway:AnnotatedPackages=org.carrel'
# Error Prone and the formatter use the internals of javac.
JAVAC_PACKAGES='api code comp file main model parser processing tree util'

check_usage() {
    cat <<'END'
usage: ./carrel check-sources [--all]   Run the compiler's warnings, Error Prone, NullAway, the format check and the linters.
       ./carrel format [--all]          Format Java and JavaScript.

Both look only at the files that differ from the upstream branch, or from the last commit if there is none.
  --all  Look at every file, as CI does.
END
}

run_source_command() { # $1: check-sources or format, $2: option
    case ${2:-} in
    '') scope=changed ;;
    --all) scope=all ;;
    -h | --help) check_usage; exit ;;
    *) die "unknown argument \"$2\"; see ./carrel $1 --help" ;;
    esac
    find_jdk
    cd "$ROOT" || exit
    if [ "$1" = format ]; then
        format_sources "$scope"
    else
        with_build_lock compile_classes
        check_sources "$scope" || die 'the checks of the sources failed'
        say 'the checks of the sources passed'
    fi
}

# Sets `lists` to a new directory, in which the files `all`, `java` and `program` list the selected files.
select_sources() { # $1: all or changed
    mkdir -p "$TARGET"
    lists=$(mktemp -d "$TARGET/checking.XXXXXX")
    if [ "$1" = changed ] && [ -e .git ]; then
        base=$(git merge-base HEAD '@{upstream}' 2>/dev/null) || base=HEAD
        git diff --name-only --diff-filter=d "$base" && git ls-files --others --exclude-standard
    else
        find src -name '*.java'
    fi >"$lists/all" || die 'could not list the sources'
    sed -n '/^src\/\(main\|test\)\/java\/.*\.java$/p; /^src\/build\/\(compile\|check\)\/.*\.java$/p' "$lists/all" >"$lists/java"
    sed -n '/^src\/main\//p' "$lists/java" >"$lists/program"
}

# Runs every check, even after one has failed. The program must have been compiled.
check_sources() { # $1: all or changed
    select_sources "$1"
    checks_status=0
    check_program || checks_status=1
    run_formatter check || checks_status=1
    run_linters "$1" || checks_status=1
    rm -rf "$lists"
    return "$checks_status"
}

format_sources() { # $1: all or changed
    select_sources "$1"
    format_status=0
    run_formatter apply || format_status=1
    run_linters "$1" --format || format_status=1
    rm -rf "$lists"
    return "$format_status"
}

# Sets `checkers` to the class path of the checks, and `checker_options` to the options of their JVM.
need_checkers() {
    resolve_class_path 'fetching the checks' "$ROOT/src/build/check/pom.xml" "$TARGET/checks.classpath"
    checkers=$(cat "$TARGET/checks.classpath")
    # A check ends before the optimizing compiler would pay off.
    checker_options='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms512m'
    for package in $JAVAC_PACKAGES; do
        checker_options="$checker_options --add-opens=jdk.compiler/com.sun.tools.javac.$package=ALL-UNNAMED"
    done
}

check_program() {
    [ -s "$lists/program" ] || return 0
    need_checkers
    # shellcheck disable=SC2086  # a list of options
    "$JDK/bin/java" $checker_options com.sun.tools.javac.Main --release 25 -encoding UTF-8 -parameters \
        -Xlint:all,-processing,-serial,-this-escape,-classfile -Werror -proc:none \
        -XDcompilePolicy=simple --should-stop=ifError=FLOW -XDaddTypeAnnotationsToSymbol=true \
        -processorpath "$checkers" "$ERROR_PRONE" -cp "target/classes:$(program_libraries)" -d "$lists/classes" "@$lists/program"
}

run_formatter() { # $1: check or apply
    [ -s "$lists/java" ] || return 0
    need_checkers
    # shellcheck disable=SC2086  # a list of options
    "$JDK/bin/java" $checker_options -cp "$checkers" src/build/check/Format.java "$1" "$lists/java"
}

run_linters() { # $1: all or changed; then options of src/build/lint/run
    linted=$1
    shift
    # The test runner sets `install` and `require_all`.
    [ -n "${install-yes}" ] || set -- "$@" --no-install
    [ -n "${require_all:-}" ] || [ "$(id -u)" -eq 0 ] || set -- "$@" --skip-missing
    if [ "$linted" = changed ] && [ -e .git ]; then
        grep -qv '\.java$' "$lists/all" || return 0
        while IFS= read -r file; do set -- "$@" "$file"; done <"$lists/all"
    fi
    if [ -n "${require_all:-}" ] || { have shellcheck && have npm; }; then src/build/lint/run "$@"
    else say 'skipped the script linters: they require shellcheck and npm'; fi
}
