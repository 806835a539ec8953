package org.carrel.cluster.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.ManySessions.ended;
import static org.carrel.support.ManySessions.id;
import static org.carrel.support.ManySessions.live;

import java.util.List;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.junit.jupiter.api.Test;

class SessionTableTest {
    private final Session adas = live(1, "ada", "n1");
    private final Session bens = live(2, "ben", "n1");
    private final SessionTable table = SessionTable.EMPTY.with(adas).with(bens);

    @Test
    void unchanged_sessions_return_the_same_table() {
        assertThat(table.withOnly(List.of(live(2, "ben", "n1"), adas))).isSameAs(table);
    }

    @Test
    void an_omitted_session_is_removed_from_all_indexes() {
        Session cys = live(3, "cy", "n1");
        SessionTable next = table.withOnly(List.of(ended(adas), cys));
        assertThat(next.changedSince(table)).containsExactlyInAnyOrder(id(1), id(2), id(3));
        assertThat(next.ofKey(adas.key())).containsExactly(ended(adas));
        assertThat(next.ofKey(bens.key())).isEmpty();
        assertThat(next.ofOwner(bens.owner())).isEmpty();
    }

    @Test
    void a_claimed_warm_session_is_indexed_only_under_its_user() {
        SessionKey key = new SessionKey(new Owner.OfApp("hello", Owner.Role.WARM), adas.app(), "w");
        Session warm = new Session(adas.id(), key, adas.kind(), adas.demand(), adas.node(), adas.since(), adas.state());
        SessionTable before = SessionTable.EMPTY.with(warm);
        assertThat(before.warm()).containsExactly(warm);
        SessionTable claimed = before.with(adas);
        assertThat(claimed.warm()).isEmpty();
        assertThat(claimed.ofKey(key)).isEmpty();
        assertThat(claimed.ofOwner(key.owner())).isEmpty();
        assertThat(claimed.ofOwner(adas.owner()).values()).containsExactly(adas);
    }
}
