package org.carrel.feature.users;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.auth.registry.UserProfiles;
import org.carrel.base.KeyedPermits;
import org.carrel.base.mail.TemporaryMailException;
import org.carrel.base.mail.UnconfirmedMailException;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Emails invitation links to the users in a class list. Sending stops after `TIME_BUDGET`, so that the API client does
/// not time out. Each sent email is recorded. If the client repeats its request, only the remaining emails are sent.
record InvitationBatchMailer(InvitationSender mailer, UserProfiles profiles, InstantSource clock) {
    /// How long one request keeps starting new emails.
    static final Duration TIME_BUDGET = Duration.ofSeconds(15);
    static final Duration RESEND_AFTER = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(InvitationBatchMailer.class);
    private static final Duration TIME_TO_FINISH = Duration.ofSeconds(10);
    /// One email can go while another waits for a retry. More would delay other requests in the `MailQueue`.
    private static final int MAX_CONCURRENT_EMAILS = 2;
    /// Makes a repeated request wait for an email that an earlier request is still sending.
    private static final KeyedPermits<UserId> SENDING = new KeyedPermits<>(1, Integer.MAX_VALUE);

    record Email(RegisteredUser user, String address, String link) {}

    /// @param mailed the users whose invitation the mail server accepted, either in this request or within the last
    ///     `RESEND_AFTER`
    /// @param unsent the number of emails that were not attempted, are in progress, or failed temporarily
    record Delivery(Set<UserId> mailed, int unsent) {
        static final Delivery NONE = new Delivery(Set.of(), 0);
    }

    Delivery send(List<Email> emails) throws InterruptedException {
        Instant start = clock.instant();
        Predicate<Email> isSent =
                email -> profiles.invitationMailed(email.user().id()).isAfter(start.minus(RESEND_AFTER));
        List<Email> remaining = new ArrayList<>(emails);
        remaining.removeIf(isSent);
        // In a fixed order, the same few failing addresses could use up the time of every request.
        Collections.shuffle(remaining);
        Queue<Email> queue = new ConcurrentLinkedQueue<>(remaining);
        AtomicInteger unsent = new AtomicInteger(queue.size());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        for (int i = 0; i < MAX_CONCURRENT_EMAILS; i++)
            threads.execute(() -> sendUntil(start.plus(TIME_BUDGET), queue, isSent, unsent));
        // The threads are not interrupted. If a slow server confirms an email after the response, they record it.
        threads.shutdown();
        if (!threads.awaitTermination(TIME_BUDGET.plus(TIME_TO_FINISH).toMillis(), TimeUnit.MILLISECONDS))
            LOG.info("invitation emails are still waiting for the mail server");
        int left = unsent.get();
        return new Delivery(
                emails.stream().filter(isSent).map(it -> it.user().user()).collect(Collectors.toSet()), left);
    }

    private void sendUntil(Instant deadline, Queue<Email> queue, Predicate<Email> isSent, AtomicInteger unsent) {
        try {
            while (clock.instant().isBefore(deadline)) {
                Email email = queue.poll();
                if (email == null || !SENDING.tryAcquire(email.user().user(), TIME_BUDGET)) return;
                try {
                    if (!isSent.test(email)) sendAndRecord(email);
                    unsent.decrementAndGet();
                } catch (TemporaryMailException _) {
                    queue.add(email);
                } catch (IOException | RuntimeException refused) {
                    unsent.decrementAndGet();
                    UserId user = email.user().user();
                    LOG.warn("could not send invitation email user={}", user, refused);
                } finally {
                    SENDING.release(email.user().user());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void sendAndRecord(Email email) throws IOException {
        UserId user = email.user().user();
        try {
            mailer.send(email.address(), user.externalName(), email.link());
        } catch (UnconfirmedMailException unconfirmed) {
            LOG.warn("could not confirm invitation email user={} cause=\"{}\"", user, unconfirmed.getMessage());
        }
        profiles.recordInvitationMailed(email.user().id(), clock.instant());
    }
}
