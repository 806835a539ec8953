package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.junit.jupiter.api.Test;

class MultiplexedFeedTest {
    @Test
    void closing_wakes_the_reader() throws Exception {
        MultiplexedFeed joined = new MultiplexedFeed(List.of(Optional.of(new IdleFeed())));
        FutureTask<Optional<Event>> read = new FutureTask<>(() -> joined.next(Duration.ofHours(1)));
        Thread reader = Thread.ofPlatform().daemon().start(read);
        while (reader.getState() != Thread.State.TIMED_WAITING) Thread.sleep(1);
        joined.close();
        assertThat(read.get(20, TimeUnit.SECONDS)).isEmpty();
        assertThat(joined.ended()).isTrue();
    }

    private static final class IdleFeed implements Feed<Event> {
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public Optional<Event> next(Duration timeout) throws InterruptedException {
            boolean _ = closed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return Optional.empty();
        }

        @Override
        public boolean ended() {
            return closed.getCount() == 0;
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }
}
