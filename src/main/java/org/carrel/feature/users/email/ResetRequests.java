package org.carrel.feature.users.email;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Loop;
import org.carrel.base.TokenBuckets;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.ClientNetwork;
import org.carrel.base.http.RequestHead;

/// Takes the requests from the form *Forgot your password?*. Accounts are looked up only in the background, so
/// neither the response nor its timing depends on whether an account exists.
public final class ResetRequests implements AutoCloseable {
    static final Duration PERIOD = Duration.ofMinutes(15);
    /// A whole class may share one network address.
    static final int MAX_PER_NETWORK = 200;
    /// Counts each network separately, so that a stranger cannot use up a user's requests.
    static final int MAX_PER_NAME = 5;

    private static final int MAX_BUCKETS = 20_000;
    private static final int MAX_WAITING = 1_000;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final PasswordResets resets;
    private final Audit audit;
    private final InstantSource time;
    private final TokenBuckets<String> names = new TokenBuckets<>(MAX_BUCKETS);
    private final TokenBuckets<String> networks = new TokenBuckets<>(MAX_BUCKETS);
    private final Queue<Waiting> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
    private final Loop loop = Loop.onDemand("password-resets", RETRY_DELAY, this::queueLinks);

    private record Waiting(String typed, Audit.Entry entry) {}

    public ResetRequests(PasswordResets resets, Audit audit, InstantSource time) {
        this.resets = resets;
        this.audit = audit;
        this.time = time;
    }

    /// @param typed a user name or an email address
    /// @return how long the client must wait, or zero if the request was accepted
    Duration add(String typed, RequestHead request) {
        String name = typed.toLowerCase(Locale.ROOT);
        String network = ClientNetwork.of(request.remote());
        long now = TimeUnit.MILLISECONDS.toNanos(time.millis());
        // The name comes first, so that one impatient student does not use up the requests of the class.
        Duration wait = names.take(network + " " + name, MAX_PER_NAME, PERIOD, now);
        if (wait.isZero()) wait = networks.take(network, MAX_PER_NETWORK, PERIOD, now);
        if (wait.isPositive()) return wait;
        Audit.Entry entry = Audit.Entry.of(Audit.EventType.USER_INVITED, "", Audit.Entry.OK)
                .with("action", "reset-link")
                .withRequest(request);
        if (!waiting.offer(new Waiting(name, entry))) return RETRY_DELAY;
        loop.request();
        return Duration.ZERO;
    }

    private boolean queueLinks() {
        while (!waiting.isEmpty()) {
            Waiting next = waiting.remove();
            resets.queue(next.typed(), user -> audit.note(next.entry().with("user", user)));
        }
        return false;
    }

    @Override
    public void close() {
        loop.close();
    }
}
