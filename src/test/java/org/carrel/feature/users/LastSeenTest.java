package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.UserId;
import org.carrel.support.AuthNode;
import org.carrel.support.Await;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastSeenTest {
    private static final UserId ADA = new UserId("ada");

    private final TestClock clock = new TestClock();
    private final AuthNode node;
    private final LastSeen seen;

    LastSeenTest(@TempDir Path directory) throws Exception {
        node = new AuthNode(directory, clock);
        seen = new LastSeen(node.store, node.registry);
        node.auth.identities().onAuthenticated(seen::note);
        node.users.add(ADA, Optional.of(AuthNode.hash("first")), Set.of());
    }

    @Test
    void cookies_and_tokens_count_but_not_every_request_is_stored() throws Exception {
        assertThat(seen.of(ADA)).isEmpty();
        visit(node.signIn(ADA));
        clock.advance(LastSeen.INTERVAL);
        visit(node.token(ADA));
        Optional<Instant> stored = seen.of(ADA);
        clock.advance(Duration.ofMinutes(1));
        node.identify(node.signIn(ADA));
        seen.close();
        assertThat(seen.of(ADA)).isEqualTo(stored);
    }

    @Test
    void the_time_is_erased_with_the_user_and_a_new_user_starts_again() throws Exception {
        try (var _ = new RemovedUserDetails(node.registry, List.of(seen.records())).start()) {
            visit(node.signIn(ADA));
            node.users.remove(ADA);
            Await.until("the record is erased", () -> seen.records().all().isEmpty());
            node.users.add(ADA, Optional.of(AuthNode.hash("second")), Set.of());
            visit(node.signIn(ADA));
        }
    }

    private void visit(TestRequest request) throws Exception {
        node.identify(request);
        Await.until("the visit is stored", () -> seen.of(ADA).equals(Optional.of(clock.instant())));
    }
}
