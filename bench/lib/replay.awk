# From lines of JSON to a Markdown table of a replayed Shiny session; -v json=FILE for the same as JSON. With medians.awk.

function most(proxy) { return (proxy in left ? "" : "at least ") borne[proxy] + 0 }

/"machine":/ { machine = $0 }
/"proxy":/ {
    proxy = text("proxy"); bearable = value("bearable_ms")
    if (value("p95_ms") > bearable) left[proxy] = 1
    else if (!(proxy in left)) borne[proxy] = value("users")
    rows = rows sprintf("| %d | %s | %d | %d | %d | %d | %.1f | %.0f | %.0f |\n", value("users"), proxy, value("outputs"), value("p50_ms"), value("p95_ms"),
        value("page_p95_ms"), value("proxy_percent"), value("r_percent"), value("replayer_percent"))
    strangers += value("others_percent"); measured++
    steps = steps (steps == "" ? "" : ",") $0
}

END {
    $0 = machine
    printf "%s, %d cores, Linux %s, %s; Carrel %s, nginx %s, JDK %s.\n\n", text("cpu"), value("cores"), text("kernel"),
        substr(text("date"), 1, 10), text("commit"), text("nginx"), text("java")
    print "| users | through | outputs | wait for one, median, ms | p95, ms | page and its files, p95, ms | proxy, % of a core | R | replayer |"
    printf "|---|---|---|---|---|---|---|---|---|\n%s\n", rows
    printf "Users until the 95th percentile leaves %d ms: %s through Carrel, %s through nginx.\n", bearable, most("carrel"), most("nginx")
    share = strangers / measured / value("cores")
    if (share > 8) printf "\n**Not to be quoted**: other processes took %.0f %% of the machine while it was measured.\n", share
    sub(/}$/, "", machine)
    printf "%s,\"users\":{\"carrel\":%d,\"nginx\":%d},\"steps\":[%s]}\n", machine, borne["carrel"], borne["nginx"], steps > json
}
