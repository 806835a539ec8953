# shellcheck shell=sh disable=SC2154,SC2034  # the files of this directory share their variables
# Decides which parts a series has, and which of them still have a valid result. The tables are in groups.sh.

# shellcheck source=src/test/runner/groups.sh
. "$ROOT/src/test/runner/groups.sh"

is_among() { case " $2 " in *[[:space:]]"$1"[[:space:]]*) ;; *) return 1 ;; esac; } # $1: word, $2: words
column_of() { printf '%s\n' "$1" | cut -d '|' -f "$2"; }                            # $1: table, $2: number
cell_of() { column_of "$(printf '%s\n' "$1" | grep "^$2|")" "$3"; }                 # $1: table, $2: row, $3: column
all_groups() { column_of "$RELEASE_GROUPS" 1 && echo external; }
is_group() { is_among "$1" "all $(all_groups)"; }

parts_of() { # $1: group
    if [ "$1" != external ]; then
        cell_of "$RELEASE_GROUPS" "$1" 2
        return
    fi
    for key in $(column_of "$EXTERNAL" 1); do
        [ -z "$(parameter "$key")" ] || cell_of "$EXTERNAL" "$key" 3
    done
}

describe_groups() {
    printf '\nThe groups of the release check:\n'
    printf '%s\n' "$RELEASE_GROUPS" | awk -F '|' '{ printf "  %-22s %s\n", $1, $2 }'
    describe_missing_software
    printf '\nNot in the release check:\n'
    printf '%s\n' "$EXCLUDED" | awk -F '|' '{ printf "  %-22s %s\n", $1, $2 }'
}

describe_missing_software() {
    printf '%s\n' "$EXTERNAL" | while IFS='|' read -r key value whole partial; do
        [ -n "$(parameter "$key")" ] || echo "  $key=$value:${whole:+ $whole}${whole:+${partial:+, and}}${partial:+ parts of $partial}"
    done | awk 'NR == 1 { print "\nNot checked unless you supply external software:" } { print }'
}

# A new scenario must not miss the release check by accident.
check_groups() {
    known=$(describe_scenarios | awk '{ print $1 }')
    placed=$(
        column_of "$RELEASE_GROUPS" 2 | sed 's/@[a-z]*//g'
        column_of "$EXTERNAL" 3
        printf '%s\n' "$EXCLUDED" | sed -n 's/|..*//p'
    )
    for name in $known; do
        is_among "$name" "$placed" ||
            die "the scenario $name is in no group; add it to one in src/test/runner/groups.sh, or give a reason there"
        ! is_group "$name" || die "$name is both a scenario and a group; rename the group"
    done
    for name in $placed $(column_of "$EXTERNAL" 4) $(column_of "$OWN_INPUTS" 2); do
        is_among "$name" "$known" || die "src/test/runner/groups.sh names $name, but there is no such scenario"
    done
}

# Both functions set `selected` to the rows of the table as GROUP/PART, and `pending` to the parts that must run.
select_scenarios() {
    selected='' pending=''
    for name in $(printf %s "$names" | tr , ' '); do
        find_scenario "$name"
        is_among "$scenario" "$pending" || selected="$selected /$scenario" pending="$pending $scenario"
    done
}

select_groups() {
    check_groups
    selected='' pending='' small=yes wanted=$(printf %s "$names" | tr , ' ')
    for name in $wanted; do
        is_group "$name" || die "there is no group named \"$name\"; name either groups or scenarios"
    done
    for group in $(all_groups); do
        is_among all "$wanted" || is_among "$group" "$wanted" || continue
        for name in $(parts_of "$group"); do
            selected="$selected $group/$name"
            has_passed "$name" || pending="$pending $name"
        done
    done
    [ -n "$selected" ] || die 'the group external needs software that you supply; ./carrel test --long lists it'
}

has_passed() { # $1: part
    IFS='	' read -r _ outcome _ _ _ _ tested _ 2>/dev/null <"$SERIES/$1/result" && [ "$outcome" = passed ] || return 1
    current=$(digest_of "$1")
    if [ -n "$keep_passed" ]; then [ "${tested#*-}" = "${current#*-}" ]; else [ "$tested" = "$current" ]; fi
}

# External software goes only to the scenarios that use it, so that supplying it later keeps the other results.
parameters_of() { # $1: part
    for typed in $(typed_parameters); do
        users=$(cell_of "$EXTERNAL" "${typed%%=*}" 3,4 | tr '|' ' ')
        if [ -z "$users" ] || is_among "${1%@*}" "$users"; then printf '%s\n' "$typed"; fi
    done
    case $1 in *@*) echo "engine=${1#*@}" ;; esac
}

# Each step writes a file, because a pipeline would hide a failure, and an incomplete list would keep outdated results.
list_inputs() {
    lists=$SERIES/.inputs
    rm -rf "$lists"
    mkdir "$lists"
    # shellcheck disable=SC2086  # a list of paths
    set -- $INPUTS '(' -name node_modules -o -name __pycache__ ')' -prune -o -type f
    find "$@" -exec sha256sum {} + >"$lists/.all"
    LC_ALL=C sort -k 2 -o "$lists/.all" "$lists/.all"
    env LC_ALL=C "LISTS=$lists" "OWN_INPUTS=$OWN_INPUTS" awk -f src/test/runner/inputs.awk "$lists/.all"
    find "$@" -perm -100 ! -name '*-test.sh' -print | LC_ALL=C sort | cat - "$JDK/release" >>"$lists/.common"
}

short_digest() { sha256sum | cut -c 1-16; }

# Prints the digest of the part's files, a hyphen, and the digest of its size and parameters.
digest_of() { # $1: part
    printf '%s-%s\n' "$(cat "$SERIES/.inputs/.common" "$SERIES/.inputs/${1%@*}" | short_digest)" \
        "$({ echo "$small $RELEASES ${CARREL_RSTUDIO:-}" && parameters_of "$1"; } | short_digest)"
}
