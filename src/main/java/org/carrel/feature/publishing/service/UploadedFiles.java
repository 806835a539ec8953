package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.carrel.cluster.content.ContentUser;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.content.RetryPace;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;

/// Keeps the pictures, original bundles and build logs of apps on this node, so that they survive the loss of the node
/// that received them. No session needs these files, so they do not hold up the [PublishedReleases].
public record UploadedFiles(
        PublishedAppStore apps, AppDetailsStore details, SharedContent archives, PublishPeers others)
        implements ContentUser {
    public void start() {
        apps.onChange(archives.add("published-uploads", RetryPace.SLOWING, this));
    }

    /// Returns a file, which is downloaded first if necessary.
    public Path get(Digest digest) throws PublishRefusal, InterruptedException {
        try {
            return archives.fetch(digest);
        } catch (IOException missing) {
            throw new PublishRefusal(503, missing.getMessage() + "; try again later");
        }
    }

    @Override
    public List<Digest> needed() {
        return files((_, _) -> true);
    }

    @Override
    public List<Digest> wanted() {
        return others.hasLocalEngine() ? details.pictures() : files(UploadedFiles::needsCopy);
    }

    @Override
    public boolean install() {
        details.deleteUnusedPictures();
        return true;
    }

    private List<Digest> files(BiPredicate<AppVersion, VersionHistory> includesBundle) {
        List<Digest> files = new ArrayList<>(details.pictures());
        for (PublishedApp app : apps.all()) {
            for (AppVersion version : app.history().versions())
                if (includesBundle.test(version, app.history())) files.add(version.bundle());
            for (Deployment deployment : app.history().deployments())
                deployment.outcome().log().ifPresent(files::add);
        }
        return files;
    }

    /// Most bundles become the files of their release, which is copied anyway. That is known only after the build.
    private static boolean needsCopy(AppVersion version, VersionHistory history) {
        return version.release()
                .map(release -> !release.files().equals(version.bundle()))
                .orElseGet(() ->
                        history.deployments().stream().anyMatch(it -> it.version() == version.id() && !it.runs()));
    }
}
