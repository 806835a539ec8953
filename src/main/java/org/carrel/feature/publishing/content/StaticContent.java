package org.carrel.feature.publishing.content;

import java.io.IOException;
import java.net.URLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.ReleaseInstaller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams the files of static content, documents and pins from their release, without a session.
public record StaticContent(ReleaseInstaller installer, CurrentRelease current) implements ContentFiles {
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);
    /// Matches what `pages.pl` hides in sessions too. This includes absolute paths and `..`.
    private static final Pattern HIDDEN = Pattern.compile("(^|/)[./]|^(manifest\\.json|carrel\\.yaml)/?\\z");
    private static final Logger log = LoggerFactory.getLogger(StaticContent.class);

    /// Finds the files of a version, which a scheduled run may have replaced.
    public interface CurrentRelease {
        Release of(PublishedApp app, AppVersion version) throws PublishRefusal, IOException, InterruptedException;
    }

    @Override
    public Answer answer(Request request, PublishedApp app, AppVersion version, String path)
            throws PublishRefusal, IOException, InterruptedException {
        if (!app.audienceMayRead(version)) throw ContentFiles.notFound();
        Release release = current.of(app, version);
        Optional<Path> root = unpacked(release);
        if (root.isEmpty())
            return Answer.text(503, "This server does not have the files yet. Try again shortly.\n")
                    .with("Retry-After", "5");
        Path file = find(root.get(), release, path).orElseThrow(() -> new PublishRefusal(404, "file not found"));
        String name = String.valueOf(file.getFileName());
        String type = Objects.requireNonNullElse(URLConnection.guessContentTypeFromName(name), Answer.Download.BINARY);
        return new Answer.Download(
                name, type, OptionalLong.of(Files.size(file)), out -> Files.copy(file, out), () -> {});
    }

    private Optional<Path> unpacked(Release release) throws InterruptedException {
        try {
            return installer.awaitTree(release.files(), FETCH_TIMEOUT);
        } catch (IOException failed) {
            log.warn("could not fetch published files cause=\"{}\"", failed.getMessage());
            return Optional.empty();
        }
    }

    /// No link can lead out of `root`, because archives with links are rejected.
    private static Optional<Path> find(Path root, Release release, String path) {
        try {
            String name = URLDecoder.decode(path.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8);
            if (HIDDEN.matcher(name).find()) return Optional.empty();
            Path file = root.resolve(name.isEmpty() ? release.runtime().getOrDefault("entry", "") : name);
            return Stream.of(file, file.resolve("index.html"), file.resolve("index.htm"))
                    .filter(Files::isRegularFile)
                    .findFirst();
        } catch (IllegalArgumentException invalidName) {
            return Optional.empty();
        }
    }
}
