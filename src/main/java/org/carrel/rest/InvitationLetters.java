package org.carrel.rest;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The letters to one class: some at once, and only as long as whoever asked waits for an answer.
final class InvitationLetters {
    private static final Logger LOG = LoggerFactory.getLogger(InvitationLetters.class);
    private static final int AT_ONCE = 8;
    private static final int PATIENCE_SECONDS = 20;

    private InvitationLetters() {}

    record Letter(String address, String user, String link) {}

    /// @return the users whose letter the mail server took; the others' links are to be handed out
    static Set<String> send(InvitationPost post, List<Letter> letters) throws InterruptedException {
        Set<String> sent = ConcurrentHashMap.newKeySet();
        List<Callable<Boolean>> all = letters.stream()
                .<Callable<Boolean>>map(letter -> () -> isTaken(post, letter) && sent.add(letter.user()))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(
                AT_ONCE, Thread.ofVirtual().name("letter-", 0).factory());
        try {
            threads.invokeAll(all, PATIENCE_SECONDS, TimeUnit.SECONDS);
        } finally {
            threads.shutdownNow();
        }
        return Set.copyOf(sent);
    }

    private static boolean isTaken(InvitationPost post, Letter letter) {
        try {
            post.send(letter.address(), letter.user(), letter.link());
            return true;
        } catch (IOException refused) {
            LOG.warn("could not send invitation email user={}", letter.user(), refused);
            return false;
        }
    }
}
