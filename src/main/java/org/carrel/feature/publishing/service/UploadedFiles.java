package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.carrel.base.Loop;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;

/// Copies the pictures and original bundles that owners uploaded to this node, so that they survive the loss of the
/// gateway that received them. No session needs these files, so they do not hold up the [ReleaseFetcher].
public final class UploadedFiles implements AutoCloseable {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    private final PublishedAppStore apps;
    private final AppDetailsStore details;
    private final ArchiveStore archives;
    private final PublishPeers others;
    private final Loop loop = Loop.onDemand("published-uploads", RETRY_INTERVAL, this::fetchAll);

    public UploadedFiles(PublishedAppStore apps, AppDetailsStore details, ArchiveStore archives, PublishPeers others) {
        this.apps = apps;
        this.details = details;
        this.archives = archives;
        this.others = others;
    }

    /// Downloads the missing files and deletes replaced pictures in the background.
    public void synchronize() {
        if (!apps.all().isEmpty()) loop.request();
    }

    /// Returns a file, which is downloaded first if necessary.
    public Path get(Digest digest) throws PublishRefusal, InterruptedException {
        try {
            others.fetch(digest, archives);
            return archives.path(digest);
        } catch (IOException missing) {
            throw new PublishRefusal(503, missing.getMessage() + "; try again later");
        }
    }

    /// Returns whether to try again soon. A missing bundle waits for the next call of [#synchronize], because earlier
    /// versions of Carrel did not copy bundles, and the only copy may be gone for good.
    private boolean fetchAll() throws InterruptedException {
        details.deleteUnusedPictures();
        boolean lacksPicture = false;
        for (Digest picture : details.pictures()) lacksPicture |= !tryFetch(picture);
        if (!others.hasLocalEngine())
            for (PublishedApp app : apps.all())
                for (AppVersion version : app.history().versions())
                    if (needsCopy(version, app.history())) tryFetch(version.bundle());
        return lacksPicture;
    }

    /// Most bundles become the files of their release, which is copied anyway. That is known only after the build.
    private static boolean needsCopy(AppVersion version, VersionHistory history) {
        return version.release()
                .map(release -> !release.files().equals(version.bundle()))
                .orElseGet(() ->
                        history.deployments().stream().anyMatch(it -> it.version() == version.id() && !it.runs()));
    }

    private boolean tryFetch(Digest digest) throws InterruptedException {
        try {
            others.fetch(digest, archives);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        loop.close();
    }
}
