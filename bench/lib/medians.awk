# Medians, spans and ratios of figures, and the verdicts on them; for the reports beside this file. Figures come as lines
# of JSON, flat objects. A ratio is within this run; below 1 is less than the peer.

function text(name,   at) { return match($0, "\"" name "\":\"[^\"]*\"") ? substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 5) : "" }
function value(name) { return match($0, "\"" name "\":[0-9.]+") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) + 0 : 0 }

function add(proxy, test, figure,   key) {
    key = proxy SUBSEP test
    figures[key, ++n[key]] = figure
    if (!(proxy in seen_proxy)) { seen_proxy[proxy] = 1; proxies[++np] = proxy }
    if (!(test in seen_test)) { seen_test[test] = 1; tests[++nt] = test }
}

# @return the median; leaves low and high
function median(proxy, test,   key, i, k, held, sorted) {
    key = proxy SUBSEP test
    if (!n[key]) return -1
    for (i = 1; i <= n[key]; i++) {
        held = figures[key, i]
        for (k = i - 1; k >= 1 && sorted[k] > held; k--) sorted[k + 1] = sorted[k]
        sorted[k + 1] = held
    }
    low = sorted[1]; high = sorted[n[key]]
    return n[key] % 2 ? sorted[(n[key] + 1) / 2] : (sorted[n[key] / 2] + sorted[n[key] / 2 + 1]) / 2
}

# The median of the rounds' ratios: a shared machine changes its speed from minute to minute, less within a round.
function ratio(test, peer,   ours, theirs, rounds, i) {
    ours = median("carrel", test); theirs = median(peer, test)
    if (ours < 0 || theirs <= 0) return ""
    rounds = n["carrel", test]
    if (rounds != n[peer, test] || low <= 0) return sprintf("%.2f", ours / theirs)
    n["ratio", test] = rounds
    for (i = 1; i <= rounds; i++) figures["ratio", test, i] = figures["carrel", test, i] / figures[peer, test, i]
    return sprintf("%.2f", median("ratio", test))
}

function cell(proxy, test, digits,   m) {
    m = median(proxy, test)
    if (m < 0) return "-"
    if (n[proxy, test] == 1) return sprintf("%.*f", digits, m)
    return sprintf("%.*f [%.*f-%.*f]", digits, m, digits, low, digits, high)
}

function verdict_head() { print "\n| line | measured | at least | goal | |\n|---|---|---|---|---|" }

# Less is better. limit: what must be reached; goal, if any: what is wished for; aside, if any: stands behind the figure.
function judge(what, measured, limit, unit, goal, aside,   met) {
    if (measured == "") return
    met = measured + 0 <= limit + 0
    printf "| %s | %s%s%s | %.2f%s | %s | %s |\n", what, measured, unit, aside, limit, unit, goal + 0 ? sprintf("%.2f%s", goal, unit) : "",
        !met ? "**missed**" : goal + 0 && measured + 0 <= goal + 0 ? "goal met" : "met"
    verdicts = verdicts (verdicts == "" ? "" : ",") sprintf("{\"line\":\"%s\",\"measured\":%s,\"unit\":\"%s\",\"limit\":%s,%s\"met\":%s}",
        what, measured, unit, limit, goal + 0 ? "\"goal\":" goal "," : "", met ? "true" : "false")
}
