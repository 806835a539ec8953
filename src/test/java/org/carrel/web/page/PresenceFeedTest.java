package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Visitor;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.junit.jupiter.api.Test;

class PresenceFeedTest {
    private static final SessionId SESSION = SessionId.of(new byte[10]);
    private static final Principal VISITOR = new Principal(new Visitor("x"), Set.of(), Set.of());

    private final AtomicInteger pages = new AtomicInteger();
    private final AtomicInteger leases = new AtomicInteger(1);

    @Test
    void an_open_feed_counts_as_an_open_page() throws Exception {
        Verdict open = new Verdict.Open(new Endpoint.Tcp(1), ProxyRules.PLAIN, List.of(), new CountingLease());
        Feed<Event> feed = PresenceFeed.of(new IdleFeed(), _ -> open, SESSION, VISITOR);
        assertThat(pages).hasValue(1);
        feed.close();
        feed.close();
        assertThat(pages).hasValue(0);
        assertThat(leases).hasValue(0);
    }

    @Test
    void no_page_is_counted_while_the_session_is_starting() throws Exception {
        Feed<Event> feed = new IdleFeed();
        assertThat(PresenceFeed.of(feed, _ -> new Verdict.Absent(), SESSION, VISITOR))
                .isSameAs(feed);
    }

    private final class CountingLease implements Lease {
        @Override
        public void recordInput(long bytes) {}

        @Override
        public void connections(int change) {
            pages.addAndGet(change);
        }

        @Override
        public boolean stillAllowed() {
            return true;
        }

        @Override
        public void close() {
            leases.decrementAndGet();
        }
    }

    private static final class IdleFeed implements Feed<Event> {
        @Override
        public Optional<Event> next(Duration timeout) {
            return Optional.empty();
        }

        @Override
        public boolean ended() {
            return false;
        }

        @Override
        public void close() {}
    }
}
