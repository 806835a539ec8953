# From lines of JSON to a Markdown table of what stands before web apps; -v json=FILE for the same as JSON. With
# medians.awk.

function title(test) {
    if (test ~ /^http[0-9]/) return "1 KiB, " substr(test, 5) " connections: CPU-s per 100k requests"
    if (test == "rps64") return "the same, requests per second of one core"
    if (test == "1m") return "1 MiB, 8 connections: CPU-s per GB"
    if (test == "ws") return "WebSocket echo, 64 sockets: CPU-s per 100k echoes"
    if (test == "https") return "TLS, 1 KiB, 64 connections: CPU-s per 100k requests"
    if (test == "h2") return "HTTP/2, 1 KiB, 8 connections of 8 streams: CPU-s per 100k requests"
    if (test == "wss") return "TLS, WebSocket echo, 64 sockets: CPU-s per 100k echoes"
    if (test == "handshake") return "a full handshake and a request: CPU-s per 100k"
    if (test == "resumed") return "a resumed handshake and a request: CPU-s per 100k"
    if (test == "idle") return "idle WebSockets: KB of RSS each"
    if (test == "heap") return "idle WebSockets: KB of live heap each (Java)"
    if (test == "base") return "RSS before them, MB"
    if (test == "p99") return "1 KiB, 64 connections: p99, ms"
    return test
}

function digits_of(test) { return test ~ /^(rps|base)/ ? 0 : test ~ /^(idle|heap|p99)/ ? 1 : 2 }

function judge_one_node(   kb) {
    judge("1 KiB requests, 64 connections, of nginx's CPU", ratio("http64", "nginx"), 0.90, "x", 0.70)
    judge("1 KiB requests, 16 connections, of nginx's CPU", ratio("http16", "nginx"), 0.90, "x", 0.70)
    judge("WebSocket echo, of nginx's CPU", ratio("ws", "nginx"), 0.90, "x", 0.80)
    judge("1 MiB, of HAProxy's CPU", ratio("1m", "haproxy"), 0.80, "x", 0.60)
    judge("p99 at 64 connections, of nginx's", ratio("p99", "nginx"), 1.00, "x", 0.90)
    if (ns["bare"]) judge("Shiny session ready, of the bare command's time", sprintf("%.2f", median("start:carrel", "ready") / median("start:bare", "ready")), 1.10, "x", 1.05)
    judge("HTTPS, of nginx's CPU", ratio("https", "nginx"), 1.00, "x", 0.80)
    judge("HTTP/2, of nginx's CPU", ratio("h2", "nginx"), 1.00, "x", 0.80)
    judge("WebSocket echo over TLS, of nginx's CPU", ratio("wss", "nginx"), 0.90, "x", 0.80)
    judge("full handshakes, of nginx's CPU", ratio("handshake", "nginx"), 1.00, "x", 0.80)
    judge("resumed handshakes, of nginx's CPU", ratio("resumed", "nginx"), 1.00, "x", 0.80)
    kb = median("carrel", "idle") > median("carrel", "heap") ? median("carrel", "idle") : median("carrel", "heap")
    if (kb >= 0) judge("an idle WebSocket", sprintf("%.1f", kb), 8, " KB")
}

function judge_two_hops() {
    judge("two hops, CPU per request at 64 connections, of HAProxy's", ratio("http64", "haproxy"), 1.30, "x")
    judge("two hops, WebSocket echo, of HAProxy's", ratio("ws", "haproxy"), 1.30, "x")
    judge("two hops, 1 MiB, of HAProxy's", ratio("1m", "haproxy"), 1.30, "x")
}

/"unspoken":/ { unspoken[text("unspoken")] = 1 }
/"machine":/ { machine = $0 }
/"disturbed":/ { disturbed++ }
/"proxy":/ {
    proxy = text("proxy"); test = text("test")
    if (value("seconds")) { strangers += value("others_s"); measured_s += value("seconds") }
    if (test ~ /^(http|h2|ws|handshake|resumed)/) {
        add(proxy, test, 1e5 * value("cpu_s") / value("requests"))
        if (test == "http64") { add(proxy, "rps64", value("requests") / value("seconds")); add(proxy, "p99", value("p99_us") / 1000) }
    }
    if (test == "1m") add(proxy, test, 1e9 * value("cpu_s") / value("bytes"))
    if (test == "idle") {
        grown = value("rss_after_kb") - value("rss_before_kb")
        add(proxy, "idle", (grown > 0 ? grown : 0) / value("sockets"))
        if (proxy == "carrel") add(proxy, "heap", (value("heap_after_kb") - value("heap_before_kb")) / value("sockets"))
        add(proxy, "base", value("rss_before_kb") / 1024)
    }
    if (test == "start") {
        starts[proxy, ++ns[proxy]] = value("ms")
        add("start:" proxy, "ready", value("ms"))
        if (proxy == "carrel") add("start:carrel", "page", value("page_ms"))
    }
}

END {
    $0 = machine
    cores = value("cores")
    gateway = text("target") == "gateway"
    printf "%s, %d cores, Linux %s, %s; Carrel %s (%s), nginx %s, HAProxy %s, configurable-http-proxy %s, Undertow %s, JDK %s; %s form.\n\n", text("cpu"),
        value("cores"), text("kernel"), substr(text("date"), 1, 10), text("commit"),
        text("target") == "hop" ? "two nodes, mutual TLS between them, 32 sessions on the farther one" : gateway ? "gateway alone, 5,000 routes" : "`carrel up`, 32 sessions", text("nginx"), text("haproxy"), text("chp"), text("undertow"), text("java"), text("form")
    printf "Medians [lowest-highest]; less is better but for requests per second. The last columns are Carrel's by the peer's, the median of the rounds.\n\n"
    head = "| |"; line = "|---|"
    for (p = 1; p <= np; p++) if (proxies[p] !~ /^(start:|bare)/) { shown[++nshown] = proxies[p]; head = head " " proxies[p] " |"; line = line "---|" }
    for (p = 1; p <= nshown; p++) if (shown[p] != "carrel") { head = head " / " shown[p] " |"; line = line "---|" }
    print head
    print line
    split("http16 http64 http256 rps64 p99 1m ws https h2 wss handshake resumed idle heap base", order, " ")
    for (t = 1; t in order; t++) {
        test = order[t]
        if (!(test in seen_test)) continue
        row = "| " title(test) " |"
        measured = ""
        for (p = 1; p <= nshown; p++) {
            row = row " " cell(shown[p], test, digits_of(test)) " |"
            m = median(shown[p], test)
            if (m >= 0) measured = measured (measured == "" ? "" : ",") sprintf("\"%s\":{\"median\":%.4f,\"low\":%.4f,\"high\":%.4f,\"runs\":%d}", shown[p], m, low, high, n[shown[p], test])
        }
        for (p = 1; p <= nshown; p++) if (shown[p] != "carrel") row = row " " ratio(test, shown[p]) " |"
        print row
        results = results (results == "" ? "" : ",") "\"" test "\":{" measured "}"
    }
    if (ns["bare"]) {
        printf "\nStart of a Shiny session, %d alternating pairs: bare command ready after %s ms; Carrel's session ready after %s ms, its first page after %s ms.\n",
            ns["bare"], cell("start:bare", "ready", 0), cell("start:carrel", "ready", 0), cell("start:carrel", "page", 0)
        results = results (results == "" ? "" : ",") "\"start\":{\"bare_ms\":" median("start:bare", "ready") ",\"carrel_ms\":" median("start:carrel", "ready") "}"
    }
    verdict_head()
    if (text("target") == "hop") judge_two_hops(); else judge_one_node()
    for (which in unspoken) printf "\n%s does not speak HTTP/2.\n", which
    if (disturbed) printf "\n%d measurements were repeated because other processes took more than 8 %% of the machine meanwhile.\n", disturbed
    share = measured_s ? 100 * strangers / (measured_s * cores) : 0
    if (share > 8) printf "\n**Not to be quoted**: other processes took %.0f %% of the machine while it was measured.\n", share
    sub(/}$/, "", machine)
    printf "%s,\"disturbed\":%d,\"strangers_percent\":%.1f,\"results\":{%s},\"lines\":[%s]}\n", machine, disturbed + 0, share, results, verdicts > json
}
