package org.carrel.base.mail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.domain.user.MailAddress;
import org.carrel.support.Await;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MailQueueTest {
    private final TestClock clock = new TestClock();
    private final List<String> attempts = new CopyOnWriteArrayList<>();
    private final MailQueue queue = new MailQueue(this::server, 30, clock);

    private void server(Mail mail) throws IOException {
        boolean isFirst = !attempts.contains(mail.subject());
        attempts.add(mail.subject());
        if (mail.subject().equals("unknown")) throw new IOException("550 no such mailbox");
        if (mail.subject().equals("slow")) clock.advance(MailQueue.SEND_TIMEOUT);
        if (isFirst && mail.subject().matches("deferred|slow")) throw new TemporaryMailException("432 busy");
    }

    private static Mail mail(String subject) {
        return new Mail(new MailAddress("ada@lab.example"), subject, "");
    }

    private void submit(MailQueue.Priority priority, String subject) {
        queue.submit(priority, subject, server -> server.send(mail(subject)));
    }

    @AfterEach
    void close() {
        queue.close();
    }

    @Test
    void only_a_temporary_refusal_is_retried_and_it_blocks_no_other_email() throws Exception {
        for (String subject : List.of("unknown", "deferred", "good")) submit(MailQueue.Priority.BULK, subject);
        Await.until("the good email is sent", () -> attempts.contains("good"));
        clock.advance(Duration.ofSeconds(1));
        Await.until("an email is retried", () -> attempts.size() > 3);
        assertThat(attempts).containsExactly("unknown", "deferred", "good", "deferred");
        assertThat(queue.activeAlerts()).singleElement().asString().contains("no such mailbox");
    }

    @Test
    void an_email_whose_caller_received_a_failure_is_not_sent_later() {
        assertThatThrownBy(() -> queue.send(mail("slow")))
                .isInstanceOf(TemporaryMailException.class)
                .hasMessage("432 busy");
        assertThat(queue.size()).isZero();
    }

    @Test
    void a_more_urgent_email_overtakes_those_that_wait_for_their_turn() throws Exception {
        for (int i = 0; i < 5; i++) queue.send(mail("burst"));
        submit(MailQueue.Priority.BULK, "bulk");
        submit(MailQueue.Priority.NORMAL, "urgent");
        clock.advance(Duration.ofSeconds(3));
        Await.until("one more email is sent", () -> attempts.size() > 5);
        assertThat(attempts).hasSize(6).endsWith("urgent");
    }

    @Test
    void an_email_that_is_already_waiting_is_not_queued_again() throws Exception {
        for (int i = 0; i < 5; i++) queue.send(mail("burst"));
        for (String subject : List.of("a", "b", "a")) submit(MailQueue.Priority.BULK, subject);
        assertThat(queue.size()).isEqualTo(2);
    }

    @Test
    void no_minute_has_more_emails_than_the_limit() {
        for (int limit : List.of(10, 30, 601)) {
            MailPace pace = new MailPace(limit);
            List<Instant> times = new ArrayList<>();
            for (int i = 0; i < 3 * limit; i++) {
                times.add(Collections.max(List.of(clock.instant(), pace.nextAllowed())));
                pace.recordSent(times.getLast());
                if (i >= limit)
                    assertThat(times.get(i - limit).until(times.get(i)))
                            .isBetween(Duration.ofSeconds(60), Duration.ofSeconds(75));
            }
        }
    }
}
