# Turns the measurements of idle nodes into a Markdown table. Needs medians.awk.

function row(kind, program, name) {
    printf "| %s | %s | %s | %s | %s |\n", kind, name,
        cell(program, kind " anonymous", 0), cell(program, kind " cpu", 3), cell(program, kind " wakeups", 1)
}

BEGIN { split("anonymous cpu wakeups", fields, " ") }

{
    if (!seen_kind[text("kind")]++) kinds[++kind_count] = text("kind")
    for (f in fields) if (index($0, "\"" fields[f] "\":")) add(text("program"), text("kind") " " fields[f], value(fields[f]))
}

END {
    print "| node | program | anonymous memory, MB | CPU, % of a core | wake-ups a second |"
    print "|---|---|---|---|---|"
    for (k = 1; k <= kind_count; k++) {
        row(kinds[k], "carrel", "Carrel")
        row(kinds[k], "hub", "JupyterHub")
    }
}
