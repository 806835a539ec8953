package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.ManySessions.ended;
import static org.carrel.support.ManySessions.id;
import static org.carrel.support.ManySessions.live;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer.Event;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNotices;
import org.carrel.support.ManySessions;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

/// Tests which events an open portal page receives, and how many sessions and nodes are mapped to produce the events.
class PortalChangesTest {
    private static final PortalAddress PORTAL = new PortalAddress("http", "localhost");
    private static final OtherNode N2 = TestMembers.node(2, OtherNode.State.UP, 1, Metadata.NONE);

    private final AtomicInteger sessionsMapped = new AtomicInteger();
    private final AtomicInteger localNodeMapped = new AtomicInteger();
    private final SessionMapper mapper = new SessionMapper(
            () -> new Addresses(Set.of("localhost"), Optional.empty()),
            _ -> {
                sessionsMapped.incrementAndGet();
                return ProxyRules.PLAIN;
            },
            PORTAL,
            new FakeAgent(0),
            Accounts.BY_NAME,
            _ -> Optional.empty());
    private final NodeEvents nodes =
            new NodeEvents(new NodeMapper(new NodeMapper.LocalProperties(Optional.empty(), Set::of, Map.of(), () -> {
                localNodeMapped.incrementAndGet();
                return Set.of();
            })));

    @Test
    void only_the_changed_session_is_mapped_again() {
        SessionTable many = ManySessions.table(200);
        PortalChanges page = page("admin", SessionSelection.ALL);
        page.newEvents(view(many, N2));
        sessionsMapped.set(0);
        assertThat(page.newEvents(view(many.with(ended(many.get(id(7)))).without(id(8)), N2)))
                .extracting(Event::name)
                .containsExactly("session", "gone");
        assertThat(sessionsMapped).hasValue(1);
    }

    @Test
    void another_users_change_maps_no_session_and_maps_the_nodes_once_for_all_pages() {
        SessionTable many = ManySessions.table(200);
        List<PortalChanges> pages = List.of(
                page("u1", SessionSelection.OWN), page("u2", SessionSelection.OWN), page("u3", SessionSelection.OWN));
        for (PortalChanges page : pages)
            assertThat(page.newEvents(view(many, N2)))
                    .extracting(Event::name)
                    .containsExactly("node", "node", "session", "notices");
        sessionsMapped.set(0);
        localNodeMapped.set(0);
        View next = view(many.with(ended(many.get(id(7)))), N2);
        for (PortalChanges page : pages) assertThat(page.newEvents(next)).isEmpty();
        assertThat(sessionsMapped).hasValue(0);
        assertThat(localNodeMapped).hasValue(1);
    }

    @Test
    void a_session_is_resent_when_its_node_becomes_unreachable_or_it_gets_a_successor() {
        SessionTable one = SessionTable.EMPTY.with(live(1, "ada", "n2"));
        OtherNode unreachable = TestMembers.unreachable(2, FakeAgent.NOW);
        PortalChanges page = page("ada", SessionSelection.OWN);
        page.newEvents(view(one, N2));
        assertThat(page.newEvents(view(one, unreachable)))
                .extracting(Event::name)
                .containsExactly("node", "session");
        assertThat(page.newEvents(view(one.with(live(2, "ada", "n1")), unreachable)))
                .extracting(Event::data)
                .hasSize(2)
                .allMatch(data -> data.contains(id(2).value()));
    }

    @Test
    void a_page_of_the_newest_sessions_maps_five_for_each_node_and_the_viewers_own() {
        SessionTable many = ManySessions.table(500).with(live(600, "ben", "n2"));
        List<Event> first = page("u7", SessionSelection.NEWEST).newEvents(view(many, N2));
        assertThat(idsIn(first, "session")).containsExactlyInAnyOrderElementsOf(ids(7, 495, 496, 497, 498, 499, 600));
        assertThat(sessionsMapped).hasValue(7);
    }

    @Test
    void a_page_of_the_newest_sessions_follows_arrivals_and_departures_but_not_older_sessions() {
        SessionTable many = ManySessions.table(500);
        PortalChanges page = page("admin", SessionSelection.NEWEST);
        page.newEvents(view(many, N2));
        SessionTable withoutOld = many.with(ended(many.get(id(7))));
        assertThat(page.newEvents(view(withoutOld, N2))).isEmpty();

        Session arrival = live(500, "ben", "n1");
        List<Event> arrived = page.newEvents(view(withoutOld.with(arrival), N2));
        assertThat(idsIn(arrived, "session")).isEqualTo(ids(500));
        assertThat(idsIn(arrived, "gone")).isEqualTo(ids(495));

        List<Event> left = page.newEvents(view(withoutOld.with(ended(arrival)), N2));
        assertThat(idsIn(left, "session")).isEqualTo(ids(495));
        assertThat(idsIn(left, "gone")).isEqualTo(ids(500));
    }

    @Test
    void all_pages_share_one_selection_of_the_newest_sessions() {
        SessionTable many = ManySessions.table(500);
        assertThat(many.newest()).hasSize(5).isSameAs(many.newest());
    }

    @Test
    void a_warm_session_is_not_among_the_newest() {
        Session user = live(1, "ada", "n1");
        SessionKey warmKey = PreloadedSessionKeys.of(Owner.Role.WARM, user.app(), "ab", 1);
        Session warm = new Session(id(2), warmKey, user.kind(), user.demand(), user.node(), user.since(), user.state());
        assertThat(SessionTable.EMPTY.with(user).with(warm).newest()).containsOnlyKeys(id(1));
    }

    private static List<String> ids(int... numbers) {
        return IntStream.of(numbers).mapToObj(it -> id(it).value()).toList();
    }

    private static List<String> idsIn(List<Event> events, String name) {
        return events.stream()
                .filter(it -> it.name().equals(name))
                .map(it -> it.data().replaceFirst("^\\{\"id\":\"(\\w+)\".*", "$1"))
                .toList();
    }

    private PortalChanges page(String user, SessionSelection selection) {
        Principal who = new Principal(new UserId(user), Set.of(), Set.of(Scope.USE));
        return new PortalChanges(
                mapper, nodes, new FakeNotices(), new SessionMapper.Viewer(who, PORTAL), selection, UserStatuses.NONE);
    }

    private static View view(SessionTable sessions, OtherNode other) {
        return new View(
                1,
                sessions,
                Map.of(),
                List.of(TestMembers.facts(FakeAgent.NODE, Metadata.NONE)),
                Map.of(other.name(), other));
    }
}
