# The verdicts of several runs, from their result.json, as one table: the median of each line. With medians.awk.

{
    runs++
    if (value("strangers_percent") > 8) spoilt = spoilt " " FILENAME
    rest = substr($0, index($0, "\"lines\":["))
    for (pieces = split(rest, piece, "}"); ++at < pieces; ) {
        $0 = piece[at]
        if ((line = text("line")) == "") continue
        add("carrel", line, value("measured"))
        limits[line] = value("limit"); goals[line] = value("goal"); units[line] = text("unit")
        each[line] = each[line] (each[line] == "" ? "" : ", ") sprintf("%.2f", value("measured"))
    }
    at = 0
}

END {
    if (!nt) { print "bench: no verdicts in these files; bench/run --verdict writes some" > "/dev/stderr"; exit 1 }
    printf "The median of %d runs, each run's figure in brackets.\n", runs
    verdict_head()
    for (t = 1; t <= nt; t++) {
        line = tests[t]
        judge(line, sprintf("%.2f", median("carrel", line)), limits[line], units[line], goals[line], " (" each[line] ")")
    }
    if (spoilt != "") printf "\n**Not to be quoted**: the machine was busy during%s.\n", spoilt
}
