package org.carrel.base.file.watch;

import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.MountPoints;
import org.jspecify.annotations.Nullable;

/// Shares one inotify instance among all watches of the process. The instance is opened on first use.
final class DirectoryEvents {
    /// An event costs about as much as a poll, so files in a busy directory are cheaper to poll.
    private static final int MAX_UNRELATED_EVENTS = 120;
    /// The limit for one subscription. Before Linux 5.11, a user had only 8,192 watches by default.
    static final int MAX_DIRECTORIES = 2_000;

    static final DirectoryEvents SHARED =
            new DirectoryEvents(FileSystems.getDefault()::newWatchService, MountPoints::types, MAX_UNRELATED_EVENTS);

    private final FileTimeouts.Work<WatchService> opener;
    private final FileTimeouts.Work<Map<String, String>> mountTypes;
    private final int maxUnrelatedEvents;
    private final Set<Subscription> subscriptions = new HashSet<>();
    private @Nullable WatchService service;

    DirectoryEvents(
            FileTimeouts.Work<WatchService> opener,
            FileTimeouts.Work<Map<String, String>> mountTypes,
            int maxUnrelatedEvents) {
        this.opener = opener;
        this.mountTypes = mountTypes;
        this.maxUnrelatedEvents = maxUnrelatedEvents;
    }

    Map<String, String> mountTypes() throws IOException {
        return mountTypes.run();
    }

    /// @param onEnd must not block
    synchronized Subscription subscribe(Runnable onEnd) {
        Subscription subscription = new Subscription(onEnd);
        subscriptions.add(subscription);
        return subscription;
    }

    private WatchKey register(Path directory) throws IOException {
        if (service == null) {
            WatchService opened = opener.run();
            service = opened;
            Loop.of("file-events", Duration.ofSeconds(1), () -> receive(opened)).start();
        }
        return directory.register(
                service,
                StandardWatchEventKinds.ENTRY_CREATE,
                StandardWatchEventKinds.ENTRY_DELETE,
                StandardWatchEventKinds.ENTRY_MODIFY);
    }

    private Trigger receive(WatchService opened) throws InterruptedException {
        try {
            dispatch(opened.take());
            return Trigger.NOW;
        } catch (ClosedWatchServiceException closed) {
            return Trigger.END;
        }
    }

    private synchronized void dispatch(WatchKey key) {
        List<WatchEvent<?>> events = key.pollEvents();
        // A key becomes invalid when its directory is deleted or unmounted.
        boolean isValid = key.reset();
        for (Subscription subscription : List.copyOf(subscriptions))
            if (subscription.names.containsKey(key) && (!isValid || subscription.isEndedBy(key, events)))
                subscription.end();
    }

    /// A set of directory entries. The subscription is active until one of them may have changed.
    final class Subscription {
        /// Stands for every entry of a directory. No file can have this name.
        static final String ANY_NAME = "/";

        private final Runnable onEnd;
        private final Map<Path, WatchKey> keys = new HashMap<>();
        private final Map<WatchKey, Set<String>> names = new HashMap<>();
        private long unrelatedEvents;
        private volatile boolean isActive = true;

        private Subscription(Runnable onEnd) {
            this.onEnd = onEnd;
        }

        boolean isActive() {
            return isActive;
        }

        /// Adds an entry, which need not exist. Subscriptions share keys, so the lock must cover the
        /// registration.
        /// @param directory a directory on a local file system, because a hanging server would block all
        ///     watches
        void add(Path directory, String name) throws IOException {
            synchronized (DirectoryEvents.this) {
                if (!isActive) return;
                WatchKey key = keys.get(directory);
                if (key == null) {
                    if (keys.size() == MAX_DIRECTORIES)
                        throw new IOException("the files are in more than " + MAX_DIRECTORIES + " directories");
                    key = register(directory);
                    keys.put(directory, key);
                }
                Set<String> watched = names.computeIfAbsent(key, _ -> new HashSet<>());
                if (!watched.contains(ANY_NAME)) watched.add(name);
            }
        }

        private boolean isEndedBy(WatchKey key, List<WatchEvent<?>> events) {
            Set<String> watched = names.getOrDefault(key, Set.of());
            for (WatchEvent<?> event : events) {
                if (event.kind() == StandardWatchEventKinds.OVERFLOW
                        || watched.contains(ANY_NAME)
                        || watched.contains(String.valueOf(event.context()))) return true;
                unrelatedEvents += event.count();
            }
            return unrelatedEvents > maxUnrelatedEvents;
        }

        void end() {
            synchronized (DirectoryEvents.this) {
                if (!subscriptions.remove(this)) return;
                isActive = false;
                for (WatchKey key : names.keySet())
                    if (subscriptions.stream().noneMatch(other -> other.names.containsKey(key))) key.cancel();
                names.clear();
                keys.clear();
            }
            onEnd.run();
        }
    }
}
