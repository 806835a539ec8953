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
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer.Event;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.route.Addresses;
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
            new NodeEvents(new NodeMapper(new NodeMapper.LocalProperties(Set::of, Map.of(), () -> {
                localNodeMapped.incrementAndGet();
                return Set.of();
            })));

    @Test
    void only_the_changed_session_is_mapped_again() {
        SessionTable many = ManySessions.table(200);
        PortalChanges page = page("admin", true);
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
        List<PortalChanges> pages = List.of(page("u1", false), page("u2", false), page("u3", false));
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
        PortalChanges page = page("ada", false);
        page.newEvents(view(one, N2));
        assertThat(page.newEvents(view(one, unreachable)))
                .extracting(Event::name)
                .containsExactly("node", "session");
        assertThat(page.newEvents(view(one.with(live(2, "ada", "n1")), unreachable)))
                .extracting(Event::data)
                .hasSize(2)
                .allMatch(data -> data.contains(id(2).value()));
    }

    private PortalChanges page(String user, boolean allUsers) {
        Principal who = new Principal(new UserId(user), Set.of(), Set.of(Scope.USE));
        return new PortalChanges(
                mapper, nodes, new FakeNotices(), new SessionMapper.Viewer(who, PORTAL), allUsers, UserStatuses.NONE);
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
