package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.AppDetails;
import org.carrel.feature.publishing.model.AppDetails.Picture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the pictures and memory limits of published apps. Agents read the records too, because they apply the limit.
public final class AppDetailsStore {
    public static final RecordType<AppDetails> TYPE = RecordType.of(
                    "published-details", AppDetails.class, AppDetails::merged, 10 * PublishedApps.MAX_APPS)
            .readBy(NodeGroup.ALL_NODES);

    private static final Logger log = LoggerFactory.getLogger(AppDetailsStore.class);

    private final PerAppRecords<AppDetails> records;
    private final SharedContent archives;
    /// The pictures that this process has seen and not yet deleted.
    private final Set<Digest> seenPictures = ConcurrentHashMap.newKeySet();

    public AppDetailsStore(ReplicatedMap<AppDetails> map, PublishedAppStore apps, SharedContent archives) {
        records = apps.attach(map);
        this.archives = archives;
        map.subscribe((_, details) -> details.picture().value().ifPresent(it -> seenPictures.add(it.digest())));
        // The catalog and the download of archives follow the changes of the apps.
        map.subscribe((_, _) -> apps.signalChange());
    }

    /// Returns the limit that the owners chose, or 0.
    public long memoryLimit(String guid) {
        return records.get(guid).orElse(AppDetails.NONE).memoryLimit().value();
    }

    public void setMemoryLimit(String guid, long bytes) throws PublishRefusal {
        Instant now = records.map().now();
        records.update(guid, known -> known.orElse(AppDetails.NONE).withMemoryLimit(bytes, now, records.writer()));
    }

    public Optional<Picture> picture(String guid) {
        return records.get(guid).flatMap(it -> it.picture().value());
    }

    /// Synchronized, so that the file is not deleted as unused before the record refers to it.
    public synchronized void setPicture(String guid, byte[] image) throws PublishRefusal {
        Picture picture = SynchronousAppStore.save(() -> {
            PictureFormat format = PictureFormat.of(image);
            return new Picture(archives.put(image), format.mediaType());
        });
        Instant now = records.map().now();
        records.update(
                guid, known -> known.orElse(AppDetails.NONE).withPicture(Optional.of(picture), now, records.writer()));
        deleteUnusedPictures();
    }

    /// Deletes the pictures that no app shows any longer. The cleanup would keep them for two days, in which
    /// repeated uploads could fill the disk. It still deletes any picture that this method misses.
    synchronized void deleteUnusedPictures() {
        Set<Digest> unused = new HashSet<>(seenPictures);
        pictures().forEach(unused::remove);
        seenPictures.removeAll(unused);
        try {
            archives.discard(unused);
        } catch (IOException failed) {
            log.warn("could not delete an unused picture cause=\"{}\"", failed.getMessage());
        }
    }

    public void removePicture(String guid) throws PublishRefusal {
        Instant now = records.map().now();
        records.enforce(
                guid, known -> known.orElse(AppDetails.NONE).withPicture(Optional.empty(), now, records.writer()));
    }

    /// Returns the app's picture, once this node has downloaded it.
    Optional<AppCatalog.Logo> logo(String guid) {
        return picture(guid)
                .filter(it -> archives.has(it.digest()))
                .map(it -> new AppCatalog.Logo(archives.path(it.digest()), it.mediaType(), Optional.of(it.version())));
    }

    List<Digest> pictures() {
        return records.all().values().stream()
                .flatMap(it -> it.picture().value().stream())
                .map(Picture::digest)
                .toList();
    }
}
