package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileTree;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
    private static final AccountId FIRST = AssignmentFixture.account("s1");
    private static final AccountId SECOND = AssignmentFixture.account("s2");

    private final TestClock clock = new TestClock();
    private final Semaphore permits = new Semaphore(1);
    private final ReadAhead ahead = new ReadAhead(permits, clock);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final FileTree tree = new EmptyTree(closed);

    private record EmptyTree(CountDownLatch closed) implements FileTree {
        @Override
        public Optional<FileEntries.Item> next() {
            return Optional.empty();
        }

        @Override
        public Optional<Instant> replicaTime() {
            return Optional.empty();
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    @Test
    void a_folder_is_opened_early_only_while_a_permit_is_free() {
        ahead.start(FIRST, () -> tree);
        ahead.start(SECOND, () -> tree);
        assertThat(ahead.take(SECOND)).isEmpty();
        assertThat(ahead.take(FIRST)).contains(new ReadAhead.Opened(tree, clock.instant()));
        ahead.close();
        assertThat(closed.getCount()).isOne();
        assertThat(permits.availablePermits()).isOne();
    }

    @Test
    void a_folder_that_has_waited_too_long_is_closed_instead_of_used() throws Exception {
        ahead.start(FIRST, () -> tree);
        clock.advance(ReadAhead.MAX_AGE.plusSeconds(1));
        assertThat(ahead.take(FIRST)).isEmpty();
        assertThat(closed.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(permits.availablePermits()).isOne();
    }

    @Test
    void a_failure_leaves_the_folder_to_the_caller() {
        ahead.start(FIRST, () -> {
            throw new IOException("the node is down");
        });
        assertThat(ahead.take(FIRST)).isEmpty();
        assertThat(permits.availablePermits()).isOne();
    }

    @Test
    void an_abandoned_collection_closes_its_folders() throws Exception {
        ahead.start(FIRST, () -> tree);
        ahead.close();
        assertThat(closed.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(permits.availablePermits()).isOne();
    }
}
