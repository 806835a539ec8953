package org.carrel.launch.root;

import java.io.IOException;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.Set;
import org.carrel.base.Closer;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Updates the sessions' copies of `/etc/passwd` and `/etc/group` whenever the machine's originals are replaced; see
/// `PasswdOverlay`. The watcher also updates all copies when it starts, because it may have missed a replacement.
public final class PasswdFileWatcher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PasswdFileWatcher.class);
    private static final Set<String> FILES = Set.of("passwd", "group");
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final LocalProcessControl processControl;
    private final Closer closer = new Closer();

    private PasswdFileWatcher(LocalProcessControl processControl, WatchFactory watches) {
        this.processControl = processControl;
        Trigger change = watch(watches);
        Loop loop = Loop.of("session-names", POLL_INTERVAL, () -> {
            refreshSessions();
            return change;
        });
        closer.add(loop.onPlatformThread().start()::stop);
    }

    /// Opens an inotify instance.
    public interface WatchFactory {
        WatchService open() throws IOException;
    }

    public static PasswdFileWatcher open(LocalProcessControl processControl) {
        return open(processControl, processControl.etc().getFileSystem()::newWatchService);
    }

    public static PasswdFileWatcher open(LocalProcessControl processControl, WatchFactory watches) {
        return new PasswdFileWatcher(processControl, watches);
    }

    private Trigger watch(WatchFactory watches) {
        try {
            WatchService watch = closer.add(watches.open());
            processControl.etc().register(watch, StandardWatchEventKinds.ENTRY_CREATE);
            return Trigger.event(() -> awaitReplacement(watch));
        } catch (IOException e) {
            // An exhausted inotify limit must not keep the privileged starter from waking.
            log.warn("could not watch the passwd and group files; polling them instead reason={}", e.toString());
            return Trigger.cadence(POLL_INTERVAL);
        }
    }

    private static void awaitReplacement(WatchService watch) throws InterruptedException {
        while (true) {
            WatchKey key = watch.take();
            boolean replaced = key.pollEvents().stream().anyMatch(PasswdFileWatcher::isRelevant);
            key.reset();
            if (replaced) return;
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
    public void close() {
        closer.close();
    }
}
