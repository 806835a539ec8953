package org.carrel.session.agent.source;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.watch.FileWatch;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;

/// Keeps the result of [AppFingerprint#listFiles] until an app's files change. The supervisors of warm sessions and of
/// parent processes ask for it every second, and an app can have thousands of files.
public final class AppFileListings implements AutoCloseable {
    private final FileTimeouts timeouts;
    private final Duration timeout;
    private final Map<AppId, Listing> listings = new ConcurrentHashMap<>();

    private record Listing(Path directory, FileWatch watch, Optional<List<String>> files) {}

    public AppFileListings(FileTimeouts timeouts, Duration timeout) {
        this.timeouts = timeouts;
        this.timeout = timeout;
    }

    /// Only one thread may call this method.
    /// @return empty if the file system is not responding
    public Optional<List<String>> of(App app) {
        if (app.localDirectory().isEmpty()) return Optional.of(List.of());
        Path directory = Path.of(app.localDirectory().get());
        Listing known = listings.get(app.id());
        if (known == null || !known.directory().equals(directory)) {
            if (known != null) known.watch().close();
            known = new Listing(
                    directory, new FileWatch(paths -> AppFingerprint.selectFiles(directory, paths)), Optional.empty());
        }
        if (known.files().isPresent() && !known.watch().needsPoll()) return known.files();
        Optional<List<String>> files = list(app, known);
        listings.put(app.id(), new Listing(directory, known.watch(), files));
        return files;
    }

    private Optional<List<String>> list(App app, Listing known) {
        try {
            return Optional.of(timeouts.run(known.directory(), timeout, () -> {
                known.watch().renewIfDue();
                return AppFingerprint.listFiles(app);
            }));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (IOException unresponsive) {
            return Optional.empty();
        }
    }

    /// Stops watching the files of all other apps.
    public void retain(Predicate<AppId> isNeeded) {
        listings.forEach((app, listing) -> {
            if (!isNeeded.test(app) && listings.remove(app, listing))
                listing.watch().close();
        });
    }

    @Override
    public void close() {
        retain(_ -> false);
    }
}
