# Lists the inputs of each long scenario (ADR 163). Reads the output of sha256sum for all INPUTS of groups.sh, and writes
# into the directory $LISTS one file for each scenario, and `.common` for the inputs of all scenarios.
#
# A test class or a page of the guide counts if the scenario or the runner names it, directly or through other classes.
# Names are compared without their packages, which can only add inputs. Files without a rule count for all scenarios.

BEGIN {
    common = ENVIRON["LISTS"] "/.common"
    for (row = split(ENVIRON["OWN_INPUTS"], rows, "\n"); row > 0; row--) {
        split(rows[row], columns, "[|]")
        owners[columns[1]] = " " columns[2] " "
    }
}

{
    path = substr($0, 67)
    base = path
    sub(/.*\//, "", base)
    checksums[NR] = $0
}

path ~ /^src\/test\/(sh\/.*-test\.sh$|sim\/passed\/|runner\/groups\.sh$)/ { next }
path == "src/test/runner/scenarios.sh" { read_scenarios(); next }
path ~ /^docs\// { declare(base); next }
path ~ /^src\/test\/java\/.*\.java$/ { sub(/\.java$/, "", base); declare(base); read_names(NR); next }
path ~ /^src\/test\/(runner\/|resources\/(META-INF\/|logback|junit))/ { read_names(".common") }

{
    for (directory in owners) if (index(path, directory) == 1) { declare(directory); read_names(NR); next }
    print > common
}

END { for (scenario in bodies) write_list(scenario) }

# Records that a name stands for the current file.
function declare(name) { files[name] = files[name] " " NR }

function read_names(user,    line, type) {
    while ((getline line < path) > 0) {
        add_names(user, line)
        # A Java file can have further top-level types.
        if (line ~ /^[a-z]/ && match(line, /(class|interface|enum|record) [A-Za-z0-9_]+/)) {
            split(substr(line, RSTART, RLENGTH), type, " ")
            declare(type[2])
        }
    }
    close(path)
}

function add_names(user, line,    name) {
    if (line ~ /^ *(\/\/|# )/) return
    while (match(line, /[A-Z][A-Za-z0-9_]*|[a-z0-9-]+\.md/)) {
        name = substr(line, RSTART, RLENGTH)
        line = substr(line, RSTART + RLENGTH)
        if (!named[user, name]++) names[user] = names[user] " " name
    }
}

# A scenario depends on its own function, and on the code between the functions.
function read_scenarios(    line, current) {
    while ((getline line < path) > 0) {
        if (line ~ /^(#|$)/) continue
        if (line ~ /^scenario_/) {
            current = substr(line, 10, index(line, "(") - 10)
            gsub(/_/, "-", current)
        }
        if (current == "") { print line > common; add_names(".common", line) }
        else { bodies[current] = bodies[current] line "\n"; add_names(current, line) }
        if (line == "}" || line ~ /^scenario_.*[}]$/) current = ""
    }
    close(path)
}

function write_list(name,    list, own, done, file) {
    split("", reached)
    queued = 0
    reach(names[".common"] names[name])
    for (own in owners) if (index(owners[own], " " name " ")) reach(own)
    for (done = 1; done <= queued; done++) reach(names[queue[done]])
    list = ENVIRON["LISTS"] "/" name
    printf "%s", bodies[name] > list
    for (file = 1; file <= NR; file++) if ((file "") in reached) print checksums[file] > list
    close(list)
}

# Queues the files that these names stand for.
function reach(text,    words, found, i, j) {
    for (i = split(text, words, " "); i > 0; i--)
        for (j = split(files[words[i]], found, " "); j > 0; j--)
            if (!reached[found[j] ""]++) queue[++queued] = found[j]
}
