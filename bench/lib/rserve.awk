# From lines of JSON to a Markdown table of what stands before Rserve; -v json=FILE for the same as JSON. With medians.awk.

function title(test) {
    if (test == "eval") return "small evals, 16 connections: CPU-s per 100k"
    if (test == "get") return "vectors of 32 MB from R, 2 connections: CPU-s per GB"
    if (test == "put") return "vectors of 32 MB to R, 2 connections: CPU-s per GB"
    if (test == "p50") return "one connection: p50 of an eval, µs"
    if (test == "added") return "of that, added by what stands between, µs"
}

/"machine":/ { machine = $0 }
/"disturbed":/ { disturbed++ }
/"proxy":/ {
    strangers += value("others_s"); measured_s += value("seconds")
    add(text("proxy"), text("test"), text("test") == "eval" ? 1e5 * value("cpu_s") / value("requests") : 1e9 * value("cpu_s") / value("bytes"))
}
/"order":/ {
    split(text("order"), order, " ")
    match($0, /"p50_us":\[[0-9.,]*/)
    split(substr($0, RSTART + 10, RLENGTH - 10), p50, ",")
    for (i = 1; i in order; i++) {
        add(order[i], "p50", p50[i])
        if (i > 1) add(order[i], "added", p50[i] - p50[1])
    }
}

END {
    $0 = machine
    printf "%s, %d cores, Linux %s, %s; Carrel %s, HAProxy %s, nginx %s, wstunnel %s, JDK %s; %s form.\n\n", text("cpu"), value("cores"),
        text("kernel"), substr(text("date"), 1, 10), text("commit"), text("haproxy"), text("nginx"), text("wstunnel"), text("java"), text("form")
    printf "Medians [lowest-highest]; less is better. The last columns are Carrel's by the peer's, the median of the rounds.\n\n"
    print "| | nothing between | HAProxy | WebSocket tunnel | Carrel | / HAProxy | / tunnel |\n|---|---|---|---|---|---|---|"
    split("eval get put p50 added", order, " ")
    for (t = 1; t in order; t++) {
        test = order[t]
        digits = test ~ /^(p50|added)$/ ? 0 : 2
        printf "| %s | %s | %s | %s | %s | %s | %s |\n", title(test), cell("direct", test, digits), cell("haproxy", test, digits),
            cell("tunnel", test, digits), cell("carrel", test, digits), ratio(test, "haproxy"), ratio(test, "tunnel")
        results = results (results == "" ? "" : ",") sprintf("\"%s\":{\"haproxy\":%.4f,\"carrel\":%.4f,\"tunnel\":%.4f}", test,
            median("haproxy", test), median("carrel", test), median("tunnel", test))
    }
    verdict_head()
    judge("CPU of small evals, of HAProxy's", ratio("eval", "haproxy"), "1.15", "x")
    judge("CPU of vectors from R, of HAProxy's", ratio("get", "haproxy"), "1.00", "x")
    judge("CPU of vectors to R, of HAProxy's", ratio("put", "haproxy"), "1.00", "x")
    judge("added latency, of HAProxy's", ratio("added", "haproxy"), "1.20", "x")
    judge("CPU of small evals, of the tunnel's", ratio("eval", "tunnel"), "0.50", "x")
    judge("CPU of vectors from R, of the tunnel's", ratio("get", "tunnel"), "0.50", "x")
    if (disturbed) printf "\n%d measurements were repeated because other processes took more than 8 %% of the machine meanwhile.\n", disturbed
    share = measured_s ? 100 * strangers / (measured_s * value("cores")) : 0
    if (share > 8) printf "\n**Not to be quoted**: other processes took %.0f %% of the machine while it was measured.\n", share
    sub(/}$/, "", machine)
    printf "%s,\"disturbed\":%d,\"strangers_percent\":%.1f,\"results\":{%s},\"lines\":[%s]}\n", machine, disturbed + 0, share, results, verdicts > json
}
