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
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer.Event;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionTable;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.View;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNotices;
import org.carrel.support.ManySessions;
import org.carrel.support.Members;
import org.junit.jupiter.api.Test;

/// What an open portal is told, and how much is read for that.
class PortalChangesTest {
    private static final PortalAddress PORTAL = new PortalAddress("http", "localhost");
    private static final OtherNode N2 = Members.node(2, OtherNode.State.UP, 1, Metadata.NONE);

    private final AtomicInteger sessionsFolded = new AtomicInteger();
    private final AtomicInteger ownNodeFolded = new AtomicInteger();
    private final SessionMapper folding = new SessionMapper(
            () -> new Addresses(Set.of("localhost"), Optional.empty()),
            _ -> {
                sessionsFolded.incrementAndGet();
                return ProxyRules.PLAIN;
            },
            PORTAL,
            new FakeAgent(0),
            Accounts.BY_NAME,
            _ -> Optional.empty());
    private final NodeEvents nodes = new NodeEvents(new NodeMapper(new NodeMapper.Own(Set::of, Map.of(), () -> {
        ownNodeFolded.incrementAndGet();
        return Set.of();
    })));

    @Test
    void of_everybodys_sessions_only_the_one_that_has_changed_is_folded_again() {
        SessionTable many = ManySessions.table(200);
        PortalChanges page = page("admin", true);
        page.in(view(many, N2));
        sessionsFolded.set(0);
        assertThat(page.in(view(many.with(ended(many.get(id(7)))).without(id(8)), N2)))
                .extracting(Event::name)
                .containsExactly("session", "gone");
        assertThat(sessionsFolded).hasValue(1);
    }

    @Test
    void the_change_of_anothers_session_folds_none_and_the_nodes_once_for_all_pages() {
        SessionTable many = ManySessions.table(200);
        List<PortalChanges> pages = List.of(page("u1", false), page("u2", false), page("u3", false));
        for (PortalChanges page : pages)
            assertThat(page.in(view(many, N2)))
                    .extracting(Event::name)
                    .containsExactly("node", "node", "session", "notices");
        sessionsFolded.set(0);
        ownNodeFolded.set(0);
        View next = view(many.with(ended(many.get(id(7)))), N2);
        for (PortalChanges page : pages) assertThat(page.in(next)).isEmpty();
        assertThat(sessionsFolded).hasValue(0);
        assertThat(ownNodeFolded).hasValue(1);
    }

    @Test
    void a_session_that_has_not_changed_is_told_again_when_its_machine_falls_silent_and_when_it_gets_a_successor() {
        SessionTable one = SessionTable.EMPTY.with(live(1, "ada", "n2"));
        OtherNode silent = Members.silent(2, FakeAgent.NOW);
        PortalChanges page = page("ada", false);
        page.in(view(one, N2));
        assertThat(page.in(view(one, silent))).extracting(Event::name).containsExactly("node", "session");
        assertThat(page.in(view(one.with(live(2, "ada", "n1")), silent)))
                .extracting(Event::data)
                .hasSize(2)
                .allMatch(data -> data.contains(id(2).value()));
    }

    private PortalChanges page(String user, boolean everybodys) {
        Principal who = new Principal(new UserId(user), Set.of(), Set.of(Scope.USE));
        return new PortalChanges(
                folding,
                nodes,
                new FakeNotices(),
                new SessionMapper.Viewer(who, PORTAL),
                everybodys,
                UserStatuses.NONE);
    }

    private static View view(SessionTable sessions, OtherNode other) {
        return new View(
                1,
                sessions,
                Map.of(),
                List.of(Members.facts(FakeAgent.NODE, Metadata.NONE)),
                Map.of(other.name(), other));
    }
}
