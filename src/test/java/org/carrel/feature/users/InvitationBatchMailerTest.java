package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.base.mail.TemporaryMailException;
import org.carrel.base.mail.UnconfirmedMailException;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.InvitationBatchMailer.Delivery;
import org.carrel.feature.users.InvitationBatchMailer.Email;
import org.carrel.support.RegisteredUsers;
import org.junit.jupiter.api.Test;

class InvitationBatchMailerTest {
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-10-01T08:00:00Z"));
    private final RegisteredUsers registered = new RegisteredUsers(List::of, now::get);
    private final AtomicInteger deferrals = new AtomicInteger(2);
    private final List<String> received = new CopyOnWriteArrayList<>();

    private void slowServer(String address, String user, String link) throws IOException {
        now.updateAndGet(time -> time.plusSeconds(1));
        if (user.equals("u0")) throw new IOException("no such mailbox");
        if (user.equals("u1") && deferrals.getAndDecrement() > 0) throw new TemporaryMailException("432 busy");
        received.add(user);
        if (user.equals("u2")) throw new UnconfirmedMailException("no response");
    }

    @Test
    void a_repeated_request_sends_the_rest_and_nothing_twice_within_an_hour() throws Exception {
        for (int i = 0; i < 25; i++) registered.with("u" + i);
        List<Email> all = registered.registry.list().stream()
                .map(user -> new Email(user, "a@x.example", "link"))
                .toList();
        InvitationBatchMailer letters = new InvitationBatchMailer(
                this::slowServer, registered.users.service().profiles(), now::get);

        assertThat(letters.send(all).unsent()).isPositive();
        Delivery second = letters.send(all);
        assertThat(second.unsent()).isZero();
        assertThat(second.mailed()).hasSize(24).doesNotContain(new UserId("u0"));
        assertThat(received).hasSize(24).doesNotHaveDuplicates();

        now.updateAndGet(time -> time.plus(InvitationBatchMailer.RESEND_AFTER));
        letters.send(all.subList(1, 2));
        assertThat(received).hasSize(25);
    }
}
