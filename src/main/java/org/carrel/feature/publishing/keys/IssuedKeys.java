package org.carrel.feature.publishing.keys;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.base.Closer;
import org.carrel.base.Loop;
import org.carrel.base.RandomBytes;
import org.carrel.base.Trigger;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.End;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.session.Sessions;

/// Issues the keys of this node's processes, renews them, and ends each key with its process.
public final class IssuedKeys implements AutoCloseable {
    /// How long a key works after its node has failed.
    static final Duration LIFETIME = Duration.ofMinutes(10);

    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(2);
    private static final int KEY_BYTES = 32;
    private static final End OWNER_LEFT =
            End.Stopped.withReason("the app's owners", "an owner was removed, so the API needs a new key");

    private final ReplicatedMap<IssuedKey> records;
    private final NodeName me;
    private final InstantSource wallTime;
    private final Function<String, Optional<PublishedApp>> apps;
    /// The builds and runs in progress, and the sessions that the agent's view does not show yet.
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    private final Closer closer = new Closer();
    private volatile Optional<Loop> loop = Optional.empty();

    /// @param apps finds an app by its GUID
    public IssuedKeys(
            ReplicatedMap<IssuedKey> records,
            NodeName me,
            Function<String, Optional<PublishedApp>> apps,
            InstantSource wallTime) {
        this.wallTime = wallTime;
        this.records = records;
        this.me = me;
        this.apps = apps;
    }

    /// Call this after the runs of the previous Carrel process have been resumed.
    /// @param views the views of this node's agent
    public void start(Views views, Sessions sessions) {
        loop = Optional.of(closer.add(Loop.of("content-keys", Duration.ofSeconds(10), () -> {
                    review(views.current(), sessions);
                    return own().isEmpty() ? Trigger.REQUEST : Trigger.after(RENEWAL_INTERVAL);
                })
                .start()));
        closer.add(
                ViewFollower.atMostEverySecond("content-key-sessions", views.followSessions(), _ -> requestReview()));
    }

    public void requestReview() {
        if (!records.all().isEmpty()) loop.ifPresent(Loop::request);
    }

    /// Returns a new key once the gateways that respond know it.
    String issue(String process, PublishedApp app, AppVersion version) throws IOException {
        String key = ContentKey.PREFIX + RandomBytes.hex(KEY_BYTES);
        running.add(process);
        try {
            // The key is no lasting right, so a full disk need not prevent the start.
            records.enforce(
                    IssuedKey.digest(key),
                    _ -> new IssuedKey(
                            app.guid(),
                            version.id(),
                            me,
                            process,
                            app.owners(),
                            wallTime.instant().plus(LIFETIME),
                            false));
        } catch (WriteRefused full) {
            running.remove(process);
            throw full;
        }
        requestReview();
        records.awaitReplication();
        return key;
    }

    void resume(String process) {
        running.add(process);
    }

    void end(String process) {
        if (!running.remove(process)) return;
        own().forEach((digest, key) -> {
            if (key.process().equals(process)) records.merge(Map.of(digest, key.end()));
        });
        records.awaitReplication();
    }

    void review(View view, Sessions sessions) throws InterruptedException {
        Instant until = wallTime.instant().plus(LIFETIME);
        Map<String, IssuedKey> changed = new HashMap<>();
        List<SessionId> replaced = new ArrayList<>();
        own().forEach((digest, key) -> {
            Optional<Session> session = Optional.of(key.process())
                    .filter(SessionId::isWellFormed)
                    .map(SessionId::new)
                    .flatMap(view::session);
            if (session.isPresent()) running.remove(key.process());
            boolean isRunning = session.map(it -> it.state().isLive()).orElse(running.contains(key.process()));
            if (!isRunning || hasLostOwner(key)) {
                changed.put(digest, key.end());
                // A process of an API may run for months, and no user would think of restarting it.
                session.filter(it -> isRunning && ServiceKeys.isApiProcess(it.key()))
                        .ifPresent(it -> replaced.add(it.id()));
            } else if (!key.until().plus(RENEWAL_INTERVAL).isAfter(until)) changed.put(digest, key.renewedUntil(until));
        });
        records.merge(changed);
        for (SessionId id : replaced) sessions.stop(id, OWNER_LEFT);
    }

    private boolean hasLostOwner(IssuedKey key) {
        return apps.apply(key.item())
                .filter(app -> !AccessPolicy.itemKeepsKey(key.owners(), app.owners()))
                .isPresent();
    }

    private Map<String, IssuedKey> own() {
        return records.all().entrySet().stream()
                .filter(it -> !it.getValue().ended() && it.getValue().node().equals(me))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    @Override
    public void close() {
        closer.close();
    }
}
