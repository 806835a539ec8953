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

/// Updates the sessions' copies of `/etc/passwd` and `/etc/group` whenever the machine's originals are replaced; see
/// `PasswdOverlay`. The watcher also updates all copies when it starts, because it may have missed a replacement.
final class PasswdFileWatcher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PasswdFileWatcher.class);
    private static final Set<String> FILES = Set.of("passwd", "group");

    private final LocalProcessControl processControl;
    private final WatchService watch;

    private PasswdFileWatcher(LocalProcessControl processControl, WatchService watch) {
        this.processControl = processControl;
        this.watch = watch;
    }

    static PasswdFileWatcher open(LocalProcessControl processControl) throws IOException {
        WatchService watch = processControl.etc().getFileSystem().newWatchService();
        processControl.etc().register(watch, StandardWatchEventKinds.ENTRY_CREATE);
        PasswdFileWatcher watcher = new PasswdFileWatcher(processControl, watch);
        Thread.ofPlatform().daemon().name("session-names").start(watcher::run);
        return watcher;
    }

    private void run() {
        try {
            refreshSessions();
            while (true) {
                WatchKey key = watch.take();
                boolean replaced = key.pollEvents().stream().anyMatch(PasswdFileWatcher::isRelevant);
                key.reset();
                if (replaced) refreshSessions();
            }
        } catch (ClosedWatchServiceException | InterruptedException closed) {
            // The watcher was closed, so the thread exits.
        }
    }

    /// Returns whether the event may concern the passwd or group file. An overflow counts, because it means that
    /// events were lost.
    private static boolean isRelevant(WatchEvent<?> event) {
        return event.kind() == StandardWatchEventKinds.OVERFLOW || FILES.contains(String.valueOf(event.context()));
    }

    private void refreshSessions() throws InterruptedException {
        try {
            processControl.refreshPasswdFiles();
        } catch (IOException e) {
            log.warn("could not update the passwd and group files inside running sessions reason={}", e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        watch.close();
    }
}
