# Turns the measurements of a published page into a Markdown table, and into JSON with -v json=FILE. Needs medians.awk.

BEGIN {
    TARGET = 1.5
    titles["plain"] = "HTTP/1.1, uncompressed"; titles["gzip"] = "HTTP/1.1, gzip"; titles["h2"] = "HTTP/2 with TLS, gzip"
}
/"machine":/ { machine = $0 }
/"proxy":/ {
    add(text("proxy"), text("test"), 1e6 * value("cpu_s") / value("requests"))
    background += value("others_s"); seconds += value("seconds")
}

END {
    $0 = machine
    printf "%s, %d cores, Linux %s, %s; Carrel %s, nginx %s, JDK %s.\n\n", text("cpu"), value("cores"), text("kernel"),
        substr(text("date"), 1, 10), text("commit"), text("nginx"), text("java")
    printf "| A page of 100 kB | nginx CPU (µs per request) | Carrel CPU (µs per request) |"
    printf " Ratio (target: at most %.2f) |\n|---|---|---|---|\n", TARGET
    for (t = 1; t <= nt; t++) {
        test = tests[t]; measured = ratio(test, "nginx"); met = measured + 0 <= TARGET
        printf "| %s | %s | %s | %s%s |\n", titles[test], cell("nginx", test, 0), cell("carrel", test, 0), measured,
            met ? "" : " (**missed**)"
        results = results (t > 1 ? "," : "") sprintf("{\"test\":\"%s\",\"ratio\":%s,\"met\":%s}", test, measured, met ? "true" : "false")
    }
    share = 100 * background / seconds / value("cores")
    if (share > 8) printf "\n**Do not quote these results**: other processes used %.0f%% of the CPU.\n", share
    sub(/}$/, "", machine)
    printf "%s,\"documents\":[%s]}\n", machine, results > json
}
