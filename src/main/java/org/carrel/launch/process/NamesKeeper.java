package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sees when the machine's files of users are replaced, upon which sessions get theirs anew (`SessionNames`). That may
/// have happened before it was opened, so it begins with a look at all.
final class NamesKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NamesKeeper.class);
    private static final Set<String> FILES = Set.of("passwd", "group");

    private final LocalProcessControl hands;
    private final WatchService watch;

    private NamesKeeper(LocalProcessControl hands, WatchService watch) {
        this.hands = hands;
        this.watch = watch;
    }

    static NamesKeeper open(LocalProcessControl hands) throws IOException {
        WatchService watch = hands.etc().getFileSystem().newWatchService();
        hands.etc().register(watch, StandardWatchEventKinds.ENTRY_CREATE);
        NamesKeeper keeper = new NamesKeeper(hands, watch);
        Thread.ofPlatform().daemon().name("session-names").start(keeper::keep);
        return keeper;
    }

    private void keep() {
        try {
            renew();
            while (true) {
                WatchKey key = watch.take();
                boolean replaced = key.pollEvents().stream().anyMatch(NamesKeeper::isOfUsers);
                key.reset();
                if (replaced) renew();
            }
        } catch (ClosedWatchServiceException | InterruptedException closed) {
            // nobody is there to be named for
        }
    }

    /// More may have happened than was told.
    private static boolean isOfUsers(WatchEvent<?> event) {
        return event.kind() == StandardWatchEventKinds.OVERFLOW || FILES.contains(String.valueOf(event.context()));
    }

    private void renew() throws InterruptedException {
        try {
            hands.renewNames();
        } catch (IOException e) {
            log.warn("could not update the passwd and group files inside running sessions because={}", e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        watch.close();
    }
}
