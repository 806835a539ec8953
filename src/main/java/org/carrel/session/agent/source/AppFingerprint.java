package org.carrel.session.agent.source;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.carrel.base.Digests;
import org.carrel.base.file.watch.WatchedPaths;
import org.carrel.domain.app.App;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.app.Published;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Forking;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.session.kind.KindDriver.Site;

/// Computes a short hexadecimal digest of an app's current version. Parent processes and warm sessions load an app in
/// advance, and the digest shows whether they are outdated.
///
/// The digest covers the app's settings, its launch command and up to 5,000 non-hidden files in its directory. Each
/// file contributes its name, size and modification time.
public final class AppFingerprint {
    private static final int MAX_FILES = 5_000;
    private static final int DIGITS = 16;

    /// A constant placeholder that keeps session-specific values from affecting the fingerprint.
    private static final Site PLACEHOLDER_SITE = new Site(
            new SessionId("a".repeat(SessionId.LENGTH)), "/", new Endpoint.Unix("/s"), "/", new Secret("0".repeat(32)));

    private AppFingerprint() {}

    /// Returns the fingerprint for a parent process, from which sessions are forked.
    /// @param files the result of `listFiles`
    public static String digest(NodeName node, App app, Forking forking, List<String> files) {
        return digest(node, forking.parent(app, PLACEHOLDER_SITE), files, List.of());
    }

    /// Returns the fingerprint for a warm session. This fingerprint also covers the session's resources and limits.
    /// @param edition the edition that the `Launcher` reports for the app
    /// @param files the result of `listFiles`
    public static String digest(
            NodeName node, App app, KindDriver driver, Optional<String> edition, List<String> files) {
        return digest(
                node,
                driver.plan(app, PLACEHOLDER_SITE),
                files,
                List.of(
                        app.demand().toString() + app.limits(),
                        app.start().word(),
                        app.launching().container()
                                + app.launching()
                                        .engine()
                                        .map(EngineOptions::toString)
                                        .orElse(""),
                        edition.orElse("")
                                + app.launching()
                                        .published()
                                        .map(AppFingerprint::secretsVersion)
                                        .orElse("")));
    }

    /// Returns a value that changes when a published app's release or secrets change. The value goes into the
    /// fingerprint, and the fingerprint appears in session names. The value must therefore not reveal the secrets.
    private static String secretsVersion(Published published) {
        return published.release() + published.secrets().hashCode();
    }

    private static String digest(NodeName node, Plan plan, List<String> files, List<String> more) {
        List<String> all = new ArrayList<>(plan.argv());
        all.addAll(more);
        all.add(node.value());
        all.add(new TreeMap<>(plan.environment()).toString());
        all.add(new TreeMap<>(plan.files()).toString());
        all.addAll(files);
        return HexFormat.of().formatHex(Digests.sha256(String.join("\0", all))).substring(0, DIGITS);
    }

    /// Lists up to `MAX_FILES` of the app's files, with their sizes and modification times.
    ///
    /// The traversal is breadth-first, so the limit cuts off nested libraries rather than `app.R`. Unreadable files
    /// are skipped, because the process that loads the app reports a more useful error.
    public static List<String> listFiles(App app) {
        return app.localDirectory()
                .map(directory -> listFiles(Path.of(directory), _ -> {}, _ -> {}))
                .orElse(List.of());
    }

    /// Selects the paths whose changes can affect `listFiles`.
    static void selectFiles(Path directory, WatchedPaths paths) {
        listFiles(directory, paths::addDirectory, paths::addFile);
    }

    private static List<String> listFiles(Path directory, Consumer<Path> onDirectory, Consumer<Path> onFile) {
        onDirectory.accept(directory);
        List<String> files = new ArrayList<>();
        Deque<Path> directories = new ArrayDeque<>();
        try {
            // The directory may be a symbolic link to the newest of several versions.
            Path root = directory.toRealPath();
            files.add(root.toString());
            directories.add(root);
        } catch (IOException gone) {
            files.add("nothing");
        }
        while (!directories.isEmpty() && files.size() < MAX_FILES)
            try (DirectoryStream<Path> inside =
                    Files.newDirectoryStream(directories.remove(), path -> !isHidden(path))) {
                for (Path path : inside) {
                    if (files.size() + directories.size() >= MAX_FILES) break;
                    BasicFileAttributes own =
                            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                    (own.isDirectory() ? onDirectory : onFile).accept(path);
                    if (own.isDirectory()) directories.add(path);
                    else files.add(describeFile(path, own.isSymbolicLink() ? targetAttributes(path, own) : own));
                }
            } catch (IOException | DirectoryIteratorException unreadable) {
                // Skip the unreadable directory. The parent process reports a more useful error.
            }
        files.sort(null);
        return files;
    }

    private static String describeFile(Path path, BasicFileAttributes attributes) {
        return path + " " + attributes.size() + " " + attributes.lastModifiedTime();
    }

    /// If the link points to a regular file, returns that file's attributes. Otherwise, returns the link's own
    /// attributes. Links to directories are not followed, because apps write their output to such directories.
    private static BasicFileAttributes targetAttributes(Path link, BasicFileAttributes own) {
        try {
            BasicFileAttributes file = Files.readAttributes(link, BasicFileAttributes.class);
            return file.isRegularFile() ? file : own;
        } catch (IOException brokenLink) {
            return own;
        }
    }

    private static boolean isHidden(Path path) {
        return path.getFileName() != null && path.getFileName().toString().startsWith(".");
    }
}
