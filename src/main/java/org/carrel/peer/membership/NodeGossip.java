package org.carrel.peer.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.ProgramVersion;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.Guest;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode.Hint;
import org.carrel.cluster.view.OtherNode.SessionHint;
import org.carrel.cluster.view.OvercommitJson;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the status that a node gossips to the cluster. The status is split into four JSON entries, so
/// that the entry that changes every second stays small:
///
/// - "about": name, version, capacity, peer address, labels, metadata and apps. At most 96 kB.
/// - "load": committed and measured resources, and the phi value of each monitored node. At most 16 kB.
/// - "sessions": the ID, key and state of live sessions, oldest first. At most 96 kB; further sessions are only
///   counted.
/// - "guests": users who work on the node without a Carrel session. At most 16 kB; versions before 0.17.0 may omit it.
///   COMPAT(0.10.0)
///
/// Together, the entries fit in Pekko's frame size of 256 KiB. Unknown fields are ignored. A missing or invalid field
/// invalidates the whole status.
///
/// Use one instance per node, from a single thread. The instance caches entries, so that an unchanged entry is not
/// encoded or parsed again.
final class NodeGossip {
    static final String ABOUT = "about";
    static final String LOAD = "load";
    static final String SESSIONS = "sessions";
    static final String GUESTS = "guests";
    static final int MAX_LARGE_ENTRY_LENGTH = 96 << 10;
    static final int MAX_SMALL_ENTRY_LENGTH = 16 << 10;
    /// The maximum number of characters of a guest's project name or account name.
    private static final int MAX_GUEST_FIELD_LENGTH = 60;
    private static final int MAX_GUEST_JSON_LENGTH = 300;
    /// While a node's load stays about the same, its load update may be skipped for at most this many heartbeats in
    /// a row.
    static final int MAX_SKIPPED_HEARTBEATS = 4;
    /// An upper bound for the JSON length of one session. The bound holds because IDs and names are short.
    private static final int MAX_SESSION_JSON_LENGTH = 400;

    private final Memoized<About, String> encodedAbout = new Memoized<>();
    private final Memoized<LiveSessions, String> encodedSessions = new Memoized<>();
    private final Memoized<Load, String> encodedLoad = new Memoized<>();
    private final Memoized<GuestList, String> encodedGuests = new Memoized<>();
    private Optional<Load> publishedLoad = Optional.empty();
    private final Memoized<String, About> decodedAbout = new Memoized<>();
    private final Memoized<String, LiveSessions> decodedSessions = new Memoized<>();
    private final Memoized<String, GuestList> decodedGuests = new Memoized<>();

    /// The information about a node that is not in its agent's view.
    record NodeDetails(
            Candidate peerAddress,
            Map<String, String> labels,
            Set<AppId> apps,
            Set<String> roles,
            String homes,
            Set<AppId> incompleteApps) {}

    /// COMPAT(0.10.0): Older nodes omit `overcommits`.
    record About(
            String name,
            String version,
            Instant since,
            int cpuMillis,
            long memoryBytes,
            int maxSessions,
            int starts,
            String isolation,
            String door,
            Map<String, String> labels,
            Map<String, String> metadata,
            List<String> apps,
            List<String> roles,
            @Nullable Integer gpus,
            @Nullable String commit,
            @Nullable String engine,
            @Nullable List<String> incompleteApps,
            @Nullable Boolean overcommits) {}

    /// A node's resource usage.
    /// COMPAT(0.10.0): Older nodes omit `asleep` and `overcommit`.
    /// @param beat the heartbeat's sequence number at the time of measurement. It keeps increasing, so that other
    ///     nodes notice when updates stop
    record Load(
            long beat,
            int cpuMillis,
            long memoryBytes,
            int sessions,
            int starting,
            int queued,
            boolean draining,
            double cpuPercent,
            long memoryUsedBytes,
            long memoryTotalBytes,
            double load1,
            Map<String, Double> watches,
            String homes,
            @Nullable Integer gpus,
            @Nullable Integer asleep,
            @Nullable OvercommitJson overcommit) {
        /// Returns whether the two loads are so similar that no update is needed. Counts must be equal.
        /// Measurements may differ slightly, because they fluctuate even on an idle machine.
        boolean isSimilarTo(Load other) {
            return hasSimilarCharges(other)
                    && orZero(asleep) == orZero(other.asleep)
                    && sessions == other.sessions
                    && starting == other.starting
                    && queued == other.queued
                    && draining == other.draining
                    && Math.abs(cpuPercent - other.cpuPercent) < 5
                    && Math.abs(memoryUsedBytes - other.memoryUsedBytes) < memoryTotalBytes / 100
                    && memoryTotalBytes == other.memoryTotalBytes
                    && Math.abs(load1 - other.load1) < 0.25
                    && isSimilarTo(watches, other.watches)
                    && homes.equals(other.homes)
                    && orZero(gpus) == orZero(other.gpus);
        }

        /// Measured charges change all the time, and can wait for the next regular update.
        private boolean hasSimilarCharges(Load other) {
            if (overcommit != null) return Math.abs(memoryBytes - other.memoryBytes) < memoryTotalBytes / 100;
            return cpuMillis == other.cpuMillis && memoryBytes == other.memoryBytes;
        }

        private static boolean isSimilarTo(Map<String, Double> phis, Map<String, Double> others) {
            for (Map.Entry<String, Double> phi : phis.entrySet()) {
                Double other = others.get(phi.getKey());
                if (other == null || Math.abs(phi.getValue() - other) >= 0.5) return false;
            }
            return phis.size() == others.size();
        }
    }

    record LiveSessions(List<SessionEntry> live, int leftOut) {}

    record GuestList(List<GuestEntry> guests) {}

    /// The resource usage of a guest, a user who works on the node without a Carrel session. CPU usage is rounded
    /// to multiples of 10 percent and memory to multiples of 16 MiB, so that small fluctuations cause no gossip
    /// updates.
    record GuestEntry(
            String account, int cpuPercent, long memoryBytes, Instant since, boolean working, String project) {}

    record SessionEntry(String id, String owner, String app, String name, String state, Instant since) {}

    /// Encodes this node's status as gossip entries.
    /// @param beat the heartbeat number, which increases by one with each call
    /// @return an empty map if the agent has not reported any status yet
    Map<String, String> entries(View own, NodeDetails details, Map<NodeId, Double> watches, long beat) {
        Map<String, String> entries = new HashMap<>();
        if (own.nodes().isEmpty()) return entries;
        NodeFacts facts = own.nodes().getFirst();
        put(entries, ABOUT, encodedAbout.of(about(facts, details), Json::text), MAX_LARGE_ENTRY_LENGTH);
        put(
                entries,
                LOAD,
                encodedLoad.of(loadToPublish(load(facts, details, watches, beat)), Json::text),
                MAX_SMALL_ENTRY_LENGTH);
        put(entries, SESSIONS, encodedSessions.of(live(own), Json::text), MAX_LARGE_ENTRY_LENGTH);
        // An empty list is published too, because an entry that is left out keeps its last value.
        put(entries, GUESTS, encodedGuests.of(guestList(facts.guests()), Json::text), MAX_SMALL_ENTRY_LENGTH);
        return entries;
    }

    private Load loadToPublish(Load now) {
        Load load = publishedLoad
                .filter(published ->
                        now.isSimilarTo(published) && now.beat() - published.beat() <= MAX_SKIPPED_HEARTBEATS)
                .orElse(now);
        publishedLoad = Optional.of(load);
        return load;
    }

    private static void put(Map<String, String> entries, String name, String text, int maxLength) {
        if (text.length() <= maxLength) entries.put(name, text);
    }

    private static About about(NodeFacts facts, NodeDetails details) {
        ProgramVersion version = ProgramVersion.parse(facts.version());
        return new About(
                facts.name().value(),
                version.number(),
                facts.since(),
                facts.capacity().total().cpuMillis(),
                facts.capacity().total().memoryBytes(),
                facts.capacity().sessions(),
                facts.capacity().starts(),
                facts.isolation(),
                details.peerAddress().toString(),
                details.labels(),
                facts.metadata().entries(),
                details.apps().stream().map(AppId::value).sorted().toList(),
                details.roles().stream().sorted().toList(),
                facts.capacity().total().gpus(),
                version.commit(),
                facts.capacity().engine().orElse(null),
                details.incompleteApps().stream().map(AppId::value).sorted().toList(),
                facts.capacity().overcommits() ? true : null);
    }

    /// COMPAT(0.10.0): Treats a count that older nodes do not report as zero.
    private static int orZero(@Nullable Integer count) {
        return count == null ? 0 : count;
    }

    private static Load load(NodeFacts facts, NodeDetails details, Map<NodeId, Double> watches, long beat) {
        Map<String, Double> phis = new HashMap<>();
        watches.forEach((node, phi) -> phis.put(node.value(), phi));
        return new Load(
                beat,
                facts.committed().cpuMillis(),
                facts.committed().memoryBytes(),
                facts.sessions().inUse(),
                facts.sessions().starting(),
                facts.sessions().queued(),
                facts.draining(),
                facts.machine().cpuPercent(),
                facts.machine().memoryUsedBytes(),
                facts.machine().memoryTotalBytes(),
                facts.machine().load1(),
                phis,
                details.homes(),
                facts.committed().gpus(),
                facts.sessions().asleep(),
                OvercommitJson.of(facts.overcommit()));
    }

    private static GuestList guestList(List<Guest> guests) {
        return new GuestList(guests.stream()
                .limit(MAX_SMALL_ENTRY_LENGTH / MAX_GUEST_JSON_LENGTH)
                .map(guest -> new GuestEntry(
                        truncate(guest.account()),
                        (int) Math.round(guest.cpuPercent() / 10) * 10,
                        guest.memoryBytes() >> 24 << 24,
                        guest.since(),
                        guest.working(),
                        guest.project().map(NodeGossip::truncate).orElse("")))
                .toList());
    }

    private static String truncate(String text) {
        return text.length() <= MAX_GUEST_FIELD_LENGTH ? text : text.substring(0, MAX_GUEST_FIELD_LENGTH);
    }

    private static LiveSessions live(View own) {
        List<SessionEntry> all = new ArrayList<>();
        own.sessions().values().stream()
                .filter(session -> session.state().isLive())
                .sorted(Comparator.comparing(Session::since).thenComparing(Session::id))
                .forEach(session -> all.add(new SessionEntry(
                        session.id().value(),
                        session.owner().value(),
                        session.app().value(),
                        session.key().name(),
                        session.state().word(),
                        session.since())));
        int limit = MAX_LARGE_ENTRY_LENGTH / MAX_SESSION_JSON_LENGTH;
        return new LiveSessions(all.subList(0, Math.min(limit, all.size())), Math.max(0, all.size() - limit));
    }

    /// Decodes the gossip entries of another node.
    /// @param name the name under which the node appears in the view
    /// @param receivedAt the time at which an entry last changed
    /// @return empty if any required data is missing or invalid
    Optional<Hint> read(Map<String, String> entries, NodeName name, Instant receivedAt) {
        try {
            About about = decodedAbout.of(text(entries, ABOUT), text -> read(text, About.class));
            Load load = read(text(entries, LOAD), Load.class);
            LiveSessions live = decodedSessions.of(text(entries, SESSIONS), text -> read(text, LiveSessions.class));
            GuestList guestList = entries.containsKey(GUESTS)
                    ? decodedGuests.of(text(entries, GUESTS), text -> read(text, GuestList.class))
                    : new GuestList(List.of());
            return Optional.of(hint(about, load, live, guestList, name, receivedAt));
        } catch (IOException | RuntimeException invalid) {
            return Optional.empty();
        }
    }

    private static String text(Map<String, String> entries, String name) {
        return entries.getOrDefault(name, "");
    }

    private static <T> T read(String text, Class<T> type) throws IOException {
        return Json.readResponse(text.getBytes(StandardCharsets.UTF_8), type);
    }

    private static Hint hint(
            About about, Load load, LiveSessions live, GuestList guestList, NodeName name, Instant receivedAt) {
        NodeFacts facts = new NodeFacts(
                name,
                new ProgramVersion(about.version(), about.commit()).toString(),
                about.since(),
                new Capacity(
                        new Resources(about.cpuMillis(), about.memoryBytes(), orZero(about.gpus())),
                        about.maxSessions(),
                        about.starts(),
                        Optional.ofNullable(about.engine()),
                        Boolean.TRUE.equals(about.overcommits())),
                new Resources(load.cpuMillis(), load.memoryBytes(), orZero(load.gpus())),
                OvercommitJson.read(load.overcommit()),
                new SessionCounts(load.sessions(), load.starting(), load.queued(), orZero(load.asleep())),
                load.draining(),
                new MachineReading(load.cpuPercent(), load.memoryUsedBytes(), load.memoryTotalBytes(), load.load1()),
                about.isolation(),
                new Metadata(about.metadata()),
                guestList.guests().stream()
                        .map(entry -> new Guest(
                                entry.account(),
                                entry.cpuPercent(),
                                entry.memoryBytes(),
                                entry.since(),
                                entry.working(),
                                Optional.of(entry.project()).filter(it -> !it.isEmpty())))
                        .toList());
        Set<AppId> apps = new HashSet<>();
        for (String app : about.apps()) apps.add(new AppId(app));
        List<SessionHint> sessions = new ArrayList<>();
        for (SessionEntry entry : live.live())
            sessions.add(new SessionHint(
                    new SessionId(entry.id()),
                    new SessionKey(Owner.parse(entry.owner()), new AppId(entry.app()), entry.name()),
                    entry.state(),
                    entry.since()));
        Map<NodeId, Double> watches = new HashMap<>();
        load.watches().forEach((node, phi) -> watches.put(new NodeId(node), phi));
        return new Hint(
                facts,
                Candidate.of(about.door()),
                about.labels(),
                apps,
                sessions,
                live.leftOut(),
                watches,
                Set.copyOf(about.roles()),
                load.homes(),
                receivedAt,
                Stream.ofNullable(about.incompleteApps())
                        .flatMap(List::stream)
                        .map(AppId::new)
                        .collect(Collectors.toSet()));
    }
}
