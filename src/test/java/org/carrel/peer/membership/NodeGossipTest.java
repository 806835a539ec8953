package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.carrel.cluster.view.Guest;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode.Hint;
import org.carrel.cluster.view.OtherNode.SessionHint;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Estimates;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.Overcommit;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class NodeGossipTest {
    private static final Instant NOW = Instant.parse("2026-11-22T08:00:00Z");
    private static final NodeName N2 = new NodeName("n2");
    private static final MachineReading MACHINE = new MachineReading(12.5, 1L << 30, 8L << 30, 0.75);
    private static final NodeFacts FACTS = new NodeFacts(
            N2,
            "0.2.0 (1a2b3c4d)",
            NOW,
            new Capacity(new Resources(4000, 8L << 30), 40, 2),
            new Resources(500, 1L << 30),
            Optional.empty(),
            new SessionCounts(3, 1, 2, 0),
            true,
            MACHINE,
            "each user has a uid",
            new Metadata(Map.of("service.nginx", "on")),
            List.of(new Guest("eve", 30, 3L << 24, NOW, true, Optional.of("~/thesis"))));
    private static final NodeGossip.NodeDetails MORE = new NodeGossip.NodeDetails(
            new Candidate("10.0.0.2", 7443),
            Map.of("gpu", "no"),
            Set.of(new AppId("faithful"), new AppId("notebook")),
            Set.of("agent"),
            "0123456789abcdef",
            Set.of(new AppId("faithful")));

    @Test
    void gossip_entries_round_trip() {
        Session live = session(1, new SessionState.Reserved(NOW, 0));
        Session ended = session(2, new SessionState.Ended(new End.Stopped("by its user"), NOW));
        Map<String, String> published = new NodeGossip()
                .entries(view(List.of(live, ended)), MORE, Map.of(new NodeId("0000000000000003"), 1.25), 7);
        assertThat(new NodeGossip().read(published, N2, NOW))
                .contains(new Hint(
                        FACTS,
                        MORE.peerAddress(),
                        MORE.labels(),
                        MORE.apps(),
                        List.of(new SessionHint(live.id(), live.key(), "reserved", NOW)),
                        0,
                        Map.of(new NodeId("0000000000000003"), 1.25),
                        MORE.roles(),
                        MORE.homes(),
                        NOW,
                        MORE.incompleteApps()));
    }

    @Test
    void other_nodes_learn_that_the_last_guest_has_left() {
        NodeGossip gossip = new NodeGossip();
        Map<String, String> replicated = new HashMap<>(gossip.entries(view(FACTS), MORE, Map.of(), 1));
        NodeFacts withoutGuests = charging(500);
        replicated.putAll(gossip.entries(view(withoutGuests), MORE, Map.of(), 2));
        assertThat(new NodeGossip()
                        .read(replicated, N2, NOW)
                        .orElseThrow()
                        .facts()
                        .guests())
                .isEmpty();
    }

    @Test
    void accepts_an_older_node_that_has_published_no_guests() {
        Map<String, String> entries = new NodeGossip().entries(view(FACTS), MORE, Map.of(), 1);
        entries.remove(NodeGossip.GUESTS);
        assertThat(new NodeGossip().read(entries, N2, NOW).orElseThrow().facts().guests())
                .isEmpty();
    }

    @Test
    void the_commit_is_a_field_of_its_own_that_older_nodes_leave_out() {
        Map<String, String> entries = new NodeGossip().entries(view(FACTS), MORE, Map.of(), 1);
        String about = entries.get(NodeGossip.ABOUT);
        String commit = ",\"commit\":\"1a2b3c4d\"";
        assertThat(about).contains("\"version\":\"0.2.0\"", commit);
        entries.put(NodeGossip.ABOUT, about.replace(commit, ""));
        Hint older = new NodeGossip().read(entries, N2, NOW).orElseThrow();
        assertThat(older.facts().version()).isEqualTo("0.2.0");
    }

    @Test
    void measured_charges_reach_other_nodes_but_small_changes_wait() {
        NodeGossip gossip = new NodeGossip();
        Map<String, String> entries = gossip.entries(view(charging(500)), MORE, Map.of(), 1);
        assertThat(new NodeGossip().read(entries, N2, NOW).orElseThrow().facts())
                .isEqualTo(charging(500));
        assertThat(load(gossip, charging(510), 2)).isEqualTo(entries.get(NodeGossip.LOAD));
        assertThat(load(gossip, charging(900), 3)).isNotEqualTo(entries.get(NodeGossip.LOAD));
    }

    private static NodeFacts charging(int mib) {
        Overcommit overcommit = new Overcommit(
                new Estimates(Map.of(new AppId("notebook"), 1L << 27)), 2, new Resources(3, 4), new Resources(5, 6), 7);
        return new NodeFacts(
                N2,
                FACTS.version(),
                NOW,
                FACTS.capacity().withOvercommit(true),
                new Resources(mib, (long) mib << 20),
                Optional.of(overcommit),
                new SessionCounts(3, 0, 0, 1),
                false,
                new MachineReading(0, 0, 8L << 30, 0),
                "",
                Metadata.NONE,
                List.of());
    }

    @Test
    void a_stable_load_is_republished_only_periodically() {
        NodeGossip gossip = new NodeGossip();
        String first = load(gossip, FACTS, 1);
        NodeFacts alike = measured(14.5, MACHINE.memoryUsedBytes() + (8 << 20), 0.8);
        for (int beat = 2; beat <= 1 + NodeGossip.MAX_SKIPPED_HEARTBEATS; beat++)
            assertThat(load(gossip, alike, beat)).isEqualTo(first);
        assertThat(load(gossip, alike, 2 + NodeGossip.MAX_SKIPPED_HEARTBEATS)).isNotEqualTo(first);
    }

    @Test
    void a_changed_load_is_published_immediately() {
        List<NodeFacts> changed = List.of(
                measured(40, MACHINE.memoryUsedBytes(), MACHINE.load1()),
                measured(MACHINE.cpuPercent(), 4L << 30, MACHINE.load1()),
                measured(MACHINE.cpuPercent(), MACHINE.memoryUsedBytes(), 2),
                counted(2000, 3, 1, 2, true),
                counted(500, 4, 1, 2, true),
                counted(500, 3, 2, 2, true),
                counted(500, 3, 1, 3, true),
                counted(500, 3, 1, 2, false));
        for (NodeFacts facts : changed) {
            NodeGossip gossip = new NodeGossip();
            assertThat(load(gossip, FACTS, 1)).isNotEqualTo(load(gossip, facts, 2));
        }
        NodeGossip gossip = new NodeGossip();
        assertThat(load(gossip, FACTS, 1))
                .isNotEqualTo(gossip.entries(view(FACTS), MORE, Map.of(new NodeId("0000000000000003"), 0.1), 2)
                        .get(NodeGossip.LOAD));
    }

    private static String load(NodeGossip gossip, NodeFacts facts, long beat) {
        return gossip.entries(view(facts), MORE, Map.of(), beat).get(NodeGossip.LOAD);
    }

    private static NodeFacts measured(double cpuPercent, long memoryUsedBytes, double load1) {
        MachineReading machine = new MachineReading(cpuPercent, memoryUsedBytes, MACHINE.memoryTotalBytes(), load1);
        return facts(FACTS.committed().cpuMillis(), FACTS.sessions(), true, machine);
    }

    private static NodeFacts counted(int cpuMillis, int sessions, int starting, int queued, boolean draining) {
        return facts(cpuMillis, new SessionCounts(sessions, starting, queued, 0), draining, MACHINE);
    }

    private static NodeFacts facts(int cpuMillis, SessionCounts sessions, boolean draining, MachineReading machine) {
        return new NodeFacts(
                N2,
                FACTS.version(),
                NOW,
                FACTS.capacity(),
                new Resources(cpuMillis, 1L << 30),
                Optional.empty(),
                sessions,
                draining,
                machine,
                FACTS.isolation(),
                FACTS.metadata(),
                List.of());
    }

    @Test
    void more_sessions_than_fit_are_left_out_and_counted() {
        List<Session> many = new java.util.ArrayList<>();
        for (int i = 0; i < 5_000; i++) many.add(session(i, new SessionState.Reserved(NOW, 0)));
        Map<String, String> published = new NodeGossip().entries(view(many), MORE, Map.of(), 1);
        assertThat(published.get(NodeGossip.SESSIONS)).hasSizeLessThanOrEqualTo(NodeGossip.MAX_LARGE_ENTRY_LENGTH);
        Hint hint = new NodeGossip().read(published, N2, NOW).orElseThrow();
        assertThat(hint.sessions().size() + hint.sessionsLeftOut()).isEqualTo(5_000);
        assertThat(hint.sessions()).hasSizeGreaterThan(200);
    }

    @Test
    void one_missing_or_invalid_entry_invalidates_all_of_a_nodes_gossip() {
        Map<String, String> published = new NodeGossip().entries(view(List.of()), MORE, Map.of(), 1);
        NodeGossip reader = new NodeGossip();
        for (String entry : published.keySet())
            for (String nonsense :
                    List.of("", "{}", "null", "[]", "{\"live\":[{}]}", "{\"apps\":[\"../x\"]}", "\u0000")) {
                Map<String, String> spoilt = new HashMap<>(published);
                spoilt.put(entry, nonsense);
                assertThat(reader.read(spoilt, N2, NOW))
                        .as("%s=%s", entry, nonsense)
                        .isEmpty();
                assertThat(reader.read(published, N2, NOW))
                        .as("after %s", nonsense)
                        .isPresent();
            }
    }

    @Test
    void a_flipped_character_never_breaks_the_reader() {
        Map<String, String> published = new NodeGossip()
                .entries(view(List.of(session(1, new SessionState.Reserved(NOW, 0)))), MORE, Map.of(), 1);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 200; i++)
            for (String entry : published.keySet()) {
                StringBuilder text = new StringBuilder(published.get(entry));
                text.setCharAt(random.nextInt(text.length()), (char) random.nextInt(128));
                Map<String, String> spoilt = new HashMap<>(published);
                spoilt.put(entry, text.toString());
                assertThat(new NodeGossip().read(spoilt, N2, NOW)).isNotNull();
            }
    }

    @Test
    void ignores_fields_of_a_newer_version() {
        Map<String, String> published = new HashMap<>(new NodeGossip().entries(view(List.of()), MORE, Map.of(), 1));
        published.computeIfPresent(NodeGossip.LOAD, (_, text) -> text.replaceFirst("\\{", "{\"temperature\":50,"));
        assertThat(new NodeGossip().read(published, N2, NOW)).isPresent();
    }

    @Test
    void a_node_publishes_nothing_before_its_agents_first_view() {
        assertThat(new NodeGossip().entries(View.EMPTY, MORE, Map.of(), 1)).isEmpty();
    }

    private static View view(List<Session> sessions) {
        Map<SessionId, Session> all = new HashMap<>();
        for (Session session : sessions) all.put(session.id(), session);
        return new View(1, all, Map.of(), List.of(FACTS));
    }

    private static View view(NodeFacts facts) {
        return new View(1, Map.of(), Map.of(), List.of(facts));
    }

    private static Session session(int number, SessionState state) {
        byte[] random = new byte[10];
        random[8] = (byte) (number >> 8);
        random[9] = (byte) number;
        return new Session(
                SessionId.of(random),
                new SessionKey(new UserId("ada"), new AppId("faithful"), "s" + number),
                new KindId("shiny"),
                Resources.NONE,
                N2,
                NOW,
                state);
    }
}
