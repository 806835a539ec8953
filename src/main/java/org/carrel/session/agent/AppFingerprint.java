package org.carrel.session.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Published;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Forking;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.session.kind.KindDriver.Site;

/// What a warm parent would load at this moment, as a few hex digits: the app's settings, the files of its directory by
/// name, size and time (hidden ones aside, 5,000 at most), and how this program starts parents.
final class AppFingerprint {
    private static final int MOST_FILES = 5_000;
    private static final int DIGITS = 16;

    /// always the same, so that only what differs between two parents of an app is told apart
    private static final Site ANYWHERE = new Site(
            new SessionId("a".repeat(SessionId.LENGTH)), "/", new Endpoint.Unix("/s"), "/", new Secret("0".repeat(32)));

    private AppFingerprint() {}

    /// @param files what `files` said of the app
    static String digest(NodeName node, App app, Forking forking, List<String> files) {
        return digest(node, forking.parent(app, ANYWHERE), files, List.of());
    }

    /// For a warm session, which was begun with what the app's sessions are to have.
    /// @param edition as in `Launcher`
    /// @param files   what `files` said of the app
    static String digest(NodeName node, App app, KindDriver driver, Optional<String> edition, List<String> files) {
        return digest(
                node,
                driver.plan(app, ANYWHERE),
                files,
                List.of(
                        app.demand().toString() + app.limits(),
                        app.start().word(),
                        app.launching().container().toString(),
                        edition.orElse("")
                                + app.launching()
                                        .published()
                                        .map(AppFingerprint::secrets)
                                        .orElse("")));
    }

    /// Tells whether they have changed, and nothing of them: the digest is in a session's name.
    private static String secrets(Published published) {
        return published.release() + published.secrets().hashCode();
    }

    private static String digest(NodeName node, Plan plan, List<String> files, List<String> more) {
        List<String> all = new ArrayList<>(plan.argv());
        all.addAll(more);
        all.add(node.value());
        all.add(new TreeMap<>(plan.environment()).toString());
        all.add(new TreeMap<>(plan.files()).toString());
        all.addAll(files);
        try {
            byte[] bytes = String.join("\0", all).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes))
                    .substring(0, DIGITS);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every Java has SHA-256
        }
    }

    /// Those near the top first: where there are too many, `app.R` counts and a library below doesn't. What can't
    /// be read is left out: the parent will say so better.
    static List<String> files(App app) {
        return app.directory().map(directory -> files(Path.of(directory))).orElse(List.of());
    }

    private static List<String> files(Path directory) {
        List<String> files = new ArrayList<>();
        Deque<Path> directories = new ArrayDeque<>();
        try {
            Path root = directory.toRealPath(); // a link may lead to the newest of several
            files.add(root.toString());
            directories.add(root);
        } catch (IOException gone) {
            files.add("nothing");
        }
        while (!directories.isEmpty() && files.size() < MOST_FILES)
            try (DirectoryStream<Path> inside =
                    Files.newDirectoryStream(directories.remove(), path -> !isHidden(path))) {
                for (Path path : inside) {
                    if (files.size() + directories.size() >= MOST_FILES) break;
                    BasicFileAttributes own =
                            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                    if (own.isDirectory()) directories.add(path);
                    else files.add(file(path, own.isSymbolicLink() ? behind(path, own) : own));
                }
            } catch (IOException | DirectoryIteratorException unreadable) {
                // as said above
            }
        files.sort(null);
        return files;
    }

    private static String file(Path path, BasicFileAttributes attributes) {
        return path + " " + attributes.size() + " " + attributes.lastModifiedTime();
    }

    /// A linked file is the app's; a linked directory is where it writes.
    private static BasicFileAttributes behind(Path link, BasicFileAttributes own) {
        try {
            BasicFileAttributes file = Files.readAttributes(link, BasicFileAttributes.class);
            return file.isRegularFile() ? file : own;
        } catch (IOException leadsNowhere) {
            return own;
        }
    }

    private static boolean isHidden(Path path) {
        return path.getFileName() != null && path.getFileName().toString().startsWith(".");
    }
}
