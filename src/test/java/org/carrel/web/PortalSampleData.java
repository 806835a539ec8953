package org.carrel.web;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppInfo;
import org.carrel.api.AuditInfo;
import org.carrel.api.AuditInfo.AuditEntryInfo;
import org.carrel.api.HomeReplicaInfo;
import org.carrel.api.Me;
import org.carrel.api.NodeInfo;
import org.carrel.api.QuotaInfo;
import org.carrel.api.SessionInfo;
import org.carrel.api.TokenInfo;
import org.carrel.api.TroubleInfo;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.End;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.fronts.web.ConnectionInfo;
import org.carrel.feature.homes.service.ReplicaService;
import org.carrel.feature.homes.web.HomeInfo;
import org.carrel.feature.pools.web.PoolInfo;
import org.carrel.feature.pools.web.SlotInfo;
import org.carrel.feature.secrets.SecretsInfo;
import org.carrel.feature.usage.UsageInfo;
import org.carrel.feature.users.UserInfo;
import org.carrel.feature.users.roster.RosterInfo;
import org.carrel.feature.users.roster.RosterLine;
import org.carrel.web.page.Tabs;
import org.jspecify.annotations.Nullable;

/// The sample data that [PortalStandIn] serves, which describes a small lab on a working day.
final class PortalSampleData {
    static final Message CRASH = End.Exited.how(1);

    private static final long MIB = 1L << 20;
    private final Instant now = Instant.now();
    /// The signed-in user.
    volatile String user = "ada";
    volatile boolean admin = true;
    /// The time zone in which usage is divided into days.
    volatile ZoneId zone = ZoneOffset.UTC;

    /// The sessions that are listed in addition to the default ones.
    volatile List<SessionInfo> extraSessions = List.of();

    Me me() {
        return new Me(user, List.of("stats"), admin, "sample-token", null);
    }

    Tabs.Visible tabs() {
        if (!admin) return new Tabs.Visible(links("home", "files"), List.of(), links("account", "my-usage"));
        return new Tabs.Visible(
                links("home", "files", "courses", "published", "administration"),
                links("overview", "cluster", "pools", "people", "usage", "disk", "history", "audit"),
                links("account"));
    }

    private static List<Tabs.Link> links(String... names) {
        Map<String, String> paths =
                Map.of("home", "", "administration", "admin", "overview", "admin", "my-usage", "usage");
        return Stream.of(names)
                .map(name -> new Tabs.Link(name, "/" + paths.getOrDefault(name, name)))
                .toList();
    }

    List<AppInfo> apps() {
        return List.of(
                app("faithful", "Maps and series", "shiny", "Old Faithful", "Waiting times, as a histogram.", 1400L),
                app("notebook", "Workbenches", "jupyter", "Notebook", "Jupyter with the R kernel.", 3200L),
                app("counter", null, "shiny", "Counter", "Counts in the process and in the page.", 1150L),
                app("hello", null, "web", "Hello", "Who and where you are; needs no R.", 90L),
                app("desk", "Workbenches", "machine", "RStudio", "A machine of your own.", null),
                new AppInfo(
                        "atlas",
                        "shiny",
                        "Rainfall atlas of the northern stations, 1950 to 2025",
                        "Maps and series for every station, with trends.",
                        "/app/atlas",
                        false,
                        "R package sf is missing on n1; install it with install.packages(\"sf\")",
                        null,
                        null,
                        "Maps and series",
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null));
    }

    private static AppInfo app(
            String id,
            @Nullable String category,
            String kind,
            String title,
            String description,
            @Nullable Long typicalStartMs) {
        return new AppInfo(
                id,
                kind,
                title,
                description,
                "/app/" + id,
                true,
                null,
                null,
                typicalStartMs,
                category,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    List<SessionInfo> sessions() {
        List<SessionInfo> all = new ArrayList<>();
        all.add(session("a".repeat(16), "faithful", "default", "ada", "ready", "keep", 118));
        all.add(session("b".repeat(16), "notebook", "thesis", "ada", "ready", "warn", 4));
        all.add(session("c".repeat(16), "counter", "default", "ada", "starting", null, 0));
        all.add(endedSession());
        all.add(session("e".repeat(16), "faithful", "default", "ben", "ready", "keep", 61));
        all.add(session("f".repeat(16), "notebook", "default", "charlotte.dumont", "draining", null, 0));
        all.addAll(extraSessions);
        return all;
    }

    /// Returns two sessions. The node of the first is unreachable. The node of the second has recovered after the
    /// user started a replacement session.
    List<SessionInfo> sessionsAfterOutage() {
        Instant since = now.minus(Duration.ofMinutes(3));
        return List.of(
                outageSession("g".repeat(16), "hello", "n2", since, null),
                outageSession("h".repeat(16), "faithful", "n3", null, "a".repeat(16)));
    }

    private SessionInfo outageSession(String id, String app, String node, Instant unreachableSince, String successor) {
        return new SessionInfo(
                id,
                app,
                "default",
                "ada",
                node,
                "web",
                "ready",
                "/s/" + id + "/",
                now.minus(Duration.ofMinutes(50)),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                unreachableSince,
                successor,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    Map<String, Object> nodeUnreachable() {
        return Map.of(
                "title", "Carrel",
                "appTitle", "Hello",
                "node", "n2",
                "since", now.minus(Duration.ofSeconds(40)).toString(),
                "sessionUrl", "/sessions/" + "g".repeat(16),
                "startUrl", "/app/hello",
                "elsewhereUrl", "/app/hello?carrel-elsewhere=1",
                "anewAt", now.plus(Duration.ofSeconds(80)).toString());
    }

    SessionInfo starting(String id) {
        return session(id, "faithful", "default", "ada", "reserved", null, 0);
    }

    private SessionInfo session(
            String id, String app, String name, String owner, String state, String verdict, long minutesLeft) {
        boolean ready = state.equals("ready");
        boolean warn = "warn".equals(verdict);
        return new SessionInfo(
                id,
                app,
                name,
                owner,
                "n1",
                app.equals("notebook") ? "jupyter" : "shiny",
                state,
                "/s/" + id + "/",
                now.minus(Duration.ofMinutes(ready ? 134 : 0)),
                ready ? 41000L + id.charAt(0) : null,
                ready ? (warn ? 1.4 : 37.0) : null,
                ready ? (warn ? 212 : 148) * MIB : null,
                ready ? cpu(warn) : null,
                ready ? memory(warn) : null,
                ready ? 1 : null,
                ready ? now.minus(Duration.ofMinutes(warn ? 116 : 2)) : null,
                null,
                verdict,
                !ready
                        ? null
                        : warn ? "no input for 1 h 56 min and the kernel is idle" : "no input for 2 min, limit 2 h",
                ready ? now.plus(Duration.ofMinutes(minutesLeft)) : null,
                null,
                state.equals("reserved") ? 0 : null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    List<UserInfo> users() {
        return List.of(
                new UserInfo("ada", List.of("admin"), "file", "active", null, null, null, null),
                new UserInfo(
                        "ben",
                        List.of("stats", "lab"),
                        "register",
                        "invited",
                        now,
                        null,
                        "Ben Groß",
                        "ben@uni.example"),
                new UserInfo("joerg-mueller-luedenscheidt", List.of(), "uni", "disabled", now, now, null, null));
    }

    SecretsInfo secrets() {
        return new SecretsInfo(
                List.of(new SecretsInfo.SecretInfo("DB_PASSWORD", token().created())),
                List.of(new SecretsInfo.SecretEditorInfo("jupyter", "Jupyter", "if-approved", false, false)));
    }

    TokenInfo token() {
        return new TokenInfo("a1b2c3d4e5f6", List.of("use"), now, now.plus(Duration.ofDays(30)));
    }

    RosterInfo roster() {
        return new RosterInfo(
                List.of(
                        new RosterLine(
                                2,
                                "ben",
                                "=Ben",
                                List.of("stats"),
                                "new",
                                null,
                                "https://r.lab.example/invitation?code=1",
                                false,
                                "ben@uni.example",
                                "line 4 was read as the same person",
                                Instant.parse("2030-01-01T00:00:00Z")),
                        RosterLine.skipped(3, "the row has no name or email address")),
                "Windows-1252",
                1,
                List.of(
                        new RosterInfo.RosterColumnInfo("Student", List.of("name")),
                        new RosterInfo.RosterColumnInfo("Grade", List.of())),
                0,
                0);
    }

    QuotaInfo quota() {
        Instant monday = now.plus(Duration.ofDays(3));
        return new QuotaInfo(
                "ada",
                true,
                List.of(new QuotaInfo.LimitInfo("user", null, 2, 2), new QuotaInfo.LimitInfo("app", "hello", 3, 3)),
                List.of(new QuotaInfo.BudgetInfo(null, 34_200, 72_000, monday)),
                List.of(new QuotaInfo.GrantInfo("1f00ba4d", 36_000, 0, monday, "root")),
                List.of());
    }

    Map<String, Object> managed() {
        return Map.of(
                "title", "Carrel",
                "me", me(),
                "app", "faithful",
                "appTitle", "Old Faithful",
                "description", "Waiting times, as a histogram.",
                "startUrl", "https://r.lab.example/app/faithful");
    }

    List<SessionInfo> past() {
        return List.of(endedSession(), ended("v".repeat(16), "faithful", "_visitors"));
    }

    /// @param older whether to return the second and last page
    AuditInfo audit(boolean older) {
        if (older)
            return new AuditInfo(
                    List.of(
                            new AuditEntryInfo(
                                    now.minusSeconds(80),
                                    "n1",
                                    "course",
                                    "ada",
                                    "ok",
                                    Map.of("change", "download-work", "assignment-title", "Week 1"),
                                    null),
                            new AuditEntryInfo(
                                    now.minusSeconds(90), "n1", "of-a-newer-version", "ben", "ok", Map.of(), null)),
                    null,
                    List.of());
        return new AuditInfo(
                List.of(
                        new AuditEntryInfo(
                                now,
                                "n1",
                                "notice",
                                "carrel",
                                "ok",
                                Map.of("text", "<b>" + "long".repeat(70) + "</b>"),
                                null),
                        new AuditEntryInfo(
                                now.minusSeconds(30),
                                "n2",
                                "sign-in",
                                null,
                                "wrong",
                                Map.of("from", "2001:db8:0:0:0:0:0:7"),
                                null),
                        new AuditEntryInfo(
                                now.minusSeconds(60), "n1", "node-drain", "ada", "off", Map.of("node", "n2"), null)),
                "mark",
                List.of("n3"));
    }

    private SessionInfo endedSession() {
        return ended("d".repeat(16), "hello", "ada");
    }

    private SessionInfo ended(String id, String app, String owner) {
        return new SessionInfo(
                id,
                app,
                "default",
                owner,
                "n1",
                "web",
                "ended",
                "/s/" + id + "/",
                now.minus(Duration.ofHours(5)),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                CRASH.text(),
                null,
                null,
                null,
                List.of("Listening on 127.0.0.1:40211", "Error in eval(expr) : object 'stations' not found"),
                null,
                null,
                null,
                null,
                now.minus(Duration.ofHours(4)),
                null,
                null,
                null,
                true,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                CRASH,
                null);
    }

    private static List<Double> cpu(boolean quiet) {
        return IntStream.range(0, 60)
                .mapToObj(i ->
                        quiet ? 1.2 + i % 7 * 0.3 : 8 + 45 * Math.pow(Math.sin(i / 6.0), 2) + (i % 11 == 0 ? 38 : 0))
                .toList();
    }

    private static List<Long> memory(boolean quiet) {
        return IntStream.range(0, 60)
                .mapToObj(i -> quiet ? 212 * MIB : (90 + Math.min(i, 44) * 58L / 44) * MIB)
                .toList();
    }

    List<NodeInfo> nodes() {
        return List.of(new NodeInfo(
                "n1",
                "0.1.0",
                "up",
                now.minus(Duration.ofDays(6)),
                6,
                40,
                1,
                2,
                11L << 30,
                28L << 30,
                5500,
                16000,
                23.4,
                13L << 30,
                31L << 30,
                2.7,
                "Each user's sessions run under a uid of their own.",
                List.of("agent", "gateway"),
                Map.of(),
                List.of("faithful"),
                Map.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                7,
                7L << 30,
                3500,
                null,
                null,
                null,
                0,
                null,
                null));
    }

    volatile List<PoolInfo> pools = List.of(
            pool(
                    "rstudio",
                    false,
                    50.0,
                    "3 warm because 30 users are expected for Statistics 101, which begins in 8 min; 27 of them are here (2 ready, 1 starting)"),
            pool("jupyter", true, null, "1 warm because at least 1 always is (2 ready)"));

    private PoolInfo pool(String name, boolean draining, @Nullable Double ceiling, String plan) {
        List<String> states = List.of(
                "assigned", "assigned", "ready", "assigned", "booting", "ready", "draining", "terminating", "stopped");
        List<SlotInfo> slots = IntStream.rangeClosed(1, 12)
                .mapToObj(i -> slot(i, i <= states.size() ? states.get(i - 1) : "empty"))
                .toList();
        return new PoolInfo(name, 3, 12, 2, 3, plan, draining, 41.27, ceiling, slots);
    }

    /// Returns a copy of the pool in which the given slot is empty.
    static PoolInfo without(PoolInfo pool, int number) {
        List<SlotInfo> slots = pool.slots().stream()
                .map(slot -> slot.number() == number
                        ? new SlotInfo(number, "empty", null, null, null, null, null, null)
                        : slot)
                .toList();
        return new PoolInfo(
                pool.name(),
                pool.minFree(),
                pool.max(),
                pool.free(),
                pool.assigned(),
                pool.plan(),
                pool.draining(),
                pool.spent(),
                pool.ceiling(),
                slots);
    }

    private SlotInfo slot(int number, String state) {
        boolean used = state.equals("assigned") || state.equals("draining");
        boolean empty = state.equals("empty");
        return new SlotInfo(
                number,
                state,
                empty ? null : now.minus(Duration.ofMinutes(7L * number)),
                used ? List.of("ada", "ben", "_1234-abcd", "cyd").get(number % 4) : null,
                used ? "used 2 min ago, limit 2 h" : null,
                empty ? null : "i-0abc" + number,
                empty ? null : "t3.large",
                empty ? null : now.minus(Duration.ofMinutes(8L * number)));
    }

    volatile List<ConnectionInfo> connections = List.of(
            connection("n2-4711", "busy", "10.0.0.5:41210", 3725, 4096L, 12L << 20, 99.8, 350L << 20),
            connection("n2-4712", "left", null, 86, null, null, 100.0, 48L << 20),
            connection(null, "waiting", "10.0.0.6:50112", 2, 0L, 0L, null, null));

    private static ConnectionInfo connection(
            @Nullable String id,
            String state,
            @Nullable String client,
            long seconds,
            @Nullable Long received,
            @Nullable Long sent,
            @Nullable Double cpu,
            @Nullable Long memory) {
        return new ConnectionInfo(
                id,
                "engine",
                state,
                client,
                client == null ? null : "n1",
                id == null ? null : "n2",
                id == null ? null : "e".repeat(16),
                seconds,
                received,
                sent,
                id == null ? null : Long.valueOf(id.substring(3)),
                cpu,
                memory);
    }

    volatile List<TroubleInfo> alerts = List.of(
            new TroubleInfo(
                    "n1",
                    "users",
                    "/etc/carrel/users:7: the password must be hashed",
                    "mend the line, which doesn't count as it is; the file is read again at once",
                    "users.unknown-to-the-page",
                    Map.of(),
                    "error"),
            new TroubleInfo(
                    "n1",
                    "orphan",
                    "a workload of session orphanorphanorph runs and no record says whose it is, pid 4711",
                    "look at it (ps -fp 4711), then end it by hand (kill 4711)",
                    "orphan.process",
                    Map.of("session", "orphanorphanorph", "pid", "4711", "log", "<b>log</b>"),
                    "warning"));

    String log() {
        return """
                Loading required package: shiny

                Listening on http://127.0.0.1:40119
                Warning in plot.window(...) : "breaks" is not a graphical parameter
                """;
    }

    Map<String, Object> waiting(String id) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("title", "Carrel");
        facts.put("session", id);
        facts.put("appTitle", "Old Faithful");
        facts.put("name", "default");
        facts.put("since", Instant.now().toString());
        facts.put("usualMs", 1400);
        facts.put("eventsUrl", "/api/v1/sessions/" + id + "/events");
        facts.put("sessionUrl", "/api/v1/sessions/" + id);
        facts.put("startUrl", "/app/faithful");
        facts.put("landing", "");
        facts.put("me", me());
        return facts;
    }

    Map<String, Object> endedFacts() {
        return Map.of(
                "title",
                "Carrel",
                "appTitle",
                "Old Faithful",
                "sentence",
                CRASH,
                "lastLines",
                List.of("Listening on 127.0.0.1:40211", "Error in eval(expr) : object 'stations' not found"),
                "startUrl",
                "/app/faithful",
                "portalUrl",
                "/");
    }

    Map<String, Object> full() {
        return Map.of(
                "title",
                "Carrel",
                "status",
                503,
                "kind",
                "full",
                "heading",
                "All servers are full right now",
                "text",
                "n1 runs 40 of at most 40 sessions. Stop one of yours, or try again when somebody has left.",
                "nextUrl",
                "",
                "retryAfterSeconds",
                30);
    }

    /// Returns the page data for a user whose home node is down.
    Map<String, Object> homeUnavailable() {
        Map<String, Object> facts = new java.util.HashMap<>(full());
        facts.put("kind", "home-away");
        facts.put(
                "text",
                new PlacementStage.HomeUnavailable(
                                new NodeName("n3"), Message.of("server.unreachable", "is not responding"))
                        .message());
        facts.put(
                "waits",
                Map.of(
                        "eventsUrl", "/api/v1/tickets/desk/events",
                        "ticketUrl", "/tickets/desk",
                        "elsewhereUrl", "/away?carrel-elsewhere=1",
                        "user", "ada",
                        "actions", List.of("replica")));
        return facts;
    }

    HomeInfo home() {
        Instant now = Instant.now();
        return HomeInfo.at("ada", "n3")
                .with(
                        Optional.of(now.minusSeconds(180)),
                        List.of(new HomeReplicaInfo("n2", now.minusSeconds(300), null)),
                        Optional.of(new ReplicaService.Returned(
                                new UserId("ada"), new NodeName("n1"), now, "from n1 2026-01-02 08.30")));
    }

    Map<String, Object> notFound() {
        return Map.of(
                "title",
                "Carrel",
                "status",
                404,
                "kind",
                "not-found",
                "heading",
                "Not found",
                "text",
                "No page has this address.",
                "nextUrl",
                "/");
    }

    /// Returns the sign-in page data for a user who was rejected by one of two identity providers.
    Map<String, Object> rejectedByProvider() {
        String title = "Staff account of the University and its hospitals";
        return Map.of(
                "title",
                "Carrel",
                "next",
                "/",
                "problem",
                "declined",
                "provider",
                title,
                "providers",
                List.of(
                        Map.of("title", title, "url", "/sign-in/uni"),
                        Map.of("title", "Library", "url", "/sign-in/lib")));
    }

    Map<String, Object> signOut() {
        return Map.of("title", "Carrel", "me", me());
    }

    Map<String, Object> consent() {
        return Map.of(
                "title",
                "Carrel",
                "appTitle",
                "Old Faithful",
                "app",
                "faithful",
                "name",
                "default",
                "csrf",
                "sample-token",
                "action",
                "/app/faithful",
                "me",
                me());
    }

    Map<String, Object> join() {
        return Map.of(
                "title", "Carrel",
                "owner", "ben",
                "appTitle", "Old Faithful",
                "code", "sample-code",
                "role", "work",
                "until", Instant.now().plusSeconds(3600),
                "roles", List.of(),
                "me", me());
    }

    Map<String, Object> askToJoin() {
        return Map.of(
                "title", "Carrel",
                "owner", "ben",
                "appTitle", "Old Faithful",
                "session", "abcdefghijklmnop",
                "roles", List.of("view", "work"),
                "me", me());
    }

    /// Returns the JSON state that the toolbar displays for a session.
    String toolbarState(String state, Duration untilStop) {
        return toolbarState(state, untilStop, List.of());
    }

    String toolbarState(End end) {
        String reason = Json.text(end.sentence()) + ",\"reasonMessage\":" + Json.text(end.message());
        return toolbarState("ended", null).replace("\"stopped because nobody used it for 2 h\"", reason);
    }

    /// @param notices the announcements to all users
    String toolbarState(String state, Duration untilStop, List<Map<String, Object>> notices) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("session", "a".repeat(16));
        facts.put("app", "faithful");
        facts.put("appTitle", "Old Faithful");
        facts.put("name", "default");
        facts.put("user", "ada");
        facts.put("state", state);
        facts.put("verdict", untilStop == null ? "keep" : "warn");
        facts.put("reason", state.equals("ended") ? "stopped because nobody used it for 2 h" : "used 2 min ago");
        if (untilStop != null)
            facts.put("stopsAt", Instant.now().plus(untilStop).toString());
        facts.put("portalUrl", "/");
        facts.put("startUrl", "/app/faithful");
        facts.put("notices", notices);
        if (state.equals("silent")) {
            facts.put("state", "ready");
            facts.put("silentSince", now.minus(Duration.ofMinutes(3)).toString());
        }
        return Json.text(facts);
    }

    String appPage() {
        return """
                <!doctype html><html lang="en"><head><meta charset="utf-8"><title>Old Faithful</title>
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <link rel="icon" href="data:,">
                <script defer src=".carrel/bar.js"></script></head>
                <body><h1>Old Faithful Geyser Data</h1><label>Number of bins: <input type="range"></label>
                <p>The app's own page.</p></body></html>
                """;
    }

    /// Returns three weeks of usage by two users, with little use on weekends, either per user or as daily totals.
    UsageInfo usage(boolean byDay) {
        Instant today = LocalDate.now(zone).atStartOfDay(zone).toInstant();
        List<UsageInfo.Line> days = new ArrayList<>();
        for (int day = 20; day >= 0; day--) {
            Instant from = today.minus(Duration.ofDays(day));
            int hours = day % 7 < 2 ? 1 : 6 + day * 5 % 11;
            days.add(line("", from, from.plus(Duration.ofDays(1)), hours));
        }
        Instant from = days.getFirst().from();
        Instant until = days.getLast().until();
        List<UsageInfo.Line> users =
                List.of(line("", from, until, 0), line("ada", from, until, 110), line("ben", from, until, 31));
        return new UsageInfo(
                from, until, ApiProtocol.zoneId(zone), byDay ? "all" : "user", byDay ? days : users, List.of());
    }

    private static UsageInfo.Line line(String name, Instant from, Instant until, int hours) {
        double used = hours * 3600.0;
        return new UsageInfo.Line(
                name,
                from,
                until,
                hours,
                hours * 60,
                3600 * 3,
                used,
                used / 2,
                used / 5,
                hours * 1.5,
                hours * 0.08,
                hours,
                hours * 9);
    }
}
