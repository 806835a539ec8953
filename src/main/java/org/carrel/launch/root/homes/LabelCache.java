package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.home.HomeLabel;

/// Lets the periodic listing of all homes read only the labels whose files have changed. Code that changes a
/// directory must read the label from `HomeLabels` instead.
final class LabelCache {
    /// Timestamps are coarse, so a file that has just changed can change again without getting a new one.
    private static final Duration MIN_AGE = Duration.ofSeconds(3);

    private final Path directory;
    private final HomeLabels labels;
    private final Map<String, Known> byName = new ConcurrentHashMap<>();

    private record Known(Map<String, Object> stamp, HomeLabel label) {}

    LabelCache(Path homes, HomeLabels labels) {
        this.directory = homes.resolve(HomeLabels.DIRECTORY);
        this.labels = labels;
    }

    HomeLabel read(String name, Instant now) throws IOException {
        Map<String, Object> stamp;
        try {
            stamp = Files.readAttributes(directory.resolve(name), "unix:dev,ino,size,ctime");
        } catch (NoSuchFileException unlabeled) {
            return HomeLabel.NONE;
        }
        Known known = byName.get(name);
        if (known != null && known.stamp().equals(stamp)) return known.label();
        HomeLabel label = labels.read(name);
        if (stamp.get("ctime") instanceof FileTime changed
                && changed.toInstant().isBefore(now.minus(MIN_AGE))) byName.put(name, new Known(stamp, label));
        return label;
    }

    void retain(Set<String> names) {
        byName.keySet().retainAll(names);
    }
}
