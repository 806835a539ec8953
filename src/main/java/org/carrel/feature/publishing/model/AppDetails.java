package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.Digest;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;

/// The picture and the memory limit that the owners of an app chose. The component names are a storage format.
/// @param memoryLimit in bytes, or 0 for the default
public record AppDetails(Latest<Optional<Picture>> picture, Latest<Long> memoryLimit) implements Dependent {
    public static final AppDetails NONE = new AppDetails(Latest.initial(Optional.empty()), Latest.initial(0L));

    /// An image in the archive store.
    public record Picture(Digest digest, String mediaType) {
        /// Returns a value for the picture's URL, so that browsers do not show an earlier picture from their cache.
        public String version() {
            return digest.value().substring(0, 12);
        }
    }

    public AppDetails withPicture(Optional<Picture> next, Instant now, String by) {
        return new AppDetails(picture.setAt(now, next, by), memoryLimit);
    }

    public AppDetails withMemoryLimit(long bytes, Instant now, String by) {
        return new AppDetails(picture, memoryLimit.setAt(now, bytes, by));
    }

    public AppDetails merged(AppDetails other) {
        return new AppDetails(picture.merged(other.picture), memoryLimit.merged(other.memoryLimit));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of("picture", picture, "memory", memoryLimit);
    }
}
