package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.SubjectLookup;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.base.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps asking the providers about their people: a thread for each, so that a slow one holds up nobody else's.
public final class ProviderWatch implements Troubles, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderWatch.class);
    private static final Duration ROUND = Duration.ofMinutes(1);

    private final Map<ProviderId, SubjectChecks> checks;
    private final List<Thread> threads = new ArrayList<>();

    /// @param concerned whom this node asks about, as it is now: each user is one gateway's
    public ProviderWatch(
            Map<ProviderId, SubjectLookup> lookups,
            UserRegister register,
            ProviderEnrolments enrolments,
            Supplier<Predicate<RegisteredUser>> concerned,
            InstantSource clock) {
        checks = new TreeMap<>();
        lookups.forEach((id, lookup) -> checks.put(id, new SubjectChecks(id, lookup, register, enrolments, clock)));
        checks.forEach((id, each) ->
                threads.add(Thread.ofVirtual().name("users of " + id).start(() -> watch(id, each, concerned))));
    }

    private static void watch(ProviderId id, SubjectChecks checks, Supplier<Predicate<RegisteredUser>> concerned) {
        try {
            while (true) {
                Thread.sleep(ROUND);
                try {
                    checks.round(concerned.get());
                } catch (IOException | RuntimeException failed) {
                    LOG.error("could not look up users provider={}", id, failed);
                }
            }
        } catch (InterruptedException _) {
            // closed
        }
    }

    /// Asks about a user now, for what only a fresh answer holds.
    /// @return empty when that happens just now, or there is nobody to ask
    public Optional<Status> ask(RegisteredUser user) throws IOException, InterruptedException {
        Optional<SubjectChecks> theirs =
                user.subject().flatMap(subject -> Optional.ofNullable(checks.get(subject.provider())));
        return theirs.isPresent() ? theirs.get().ask(user.user()) : Optional.empty();
    }

    @Override
    public List<Trouble> present() {
        List<Trouble> all = new ArrayList<>();
        checks.forEach((id, each) -> each.silence()
                .ifPresent(silence -> all.add(new Trouble(
                        "users",
                        "the identity provider " + id + " has not responded since " + silence.since() + ": "
                                + silence.why(),
                        "restore the connection to the identity provider. Until then, the provider's users"
                                + " cannot sign in. Users who are already signed in stay signed in for one day"))));
        return all;
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
