package org.carrel.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.file.FileStamp;
import org.carrel.base.file.watch.WatchedPaths;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.config.AppReader.InferredSettings;
import org.carrel.config.catalog.ShinyFiles;
import org.carrel.config.detection.DirectoryManifest;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;

/// Scans the apps directory, in which each subdirectory is an app. The files in a subdirectory determine the kind of
/// app, and an optional `carrel.yaml` holds its settings. An error in one subdirectory does not affect the others.
final class AppsDirectory {
    static final String APP_SETTINGS_FILE = "carrel.yaml";
    static final Pattern IGNORED_NAME = Pattern.compile("(?i).*(~|\\.(old|bak|backup|orig|off|disabled))");
    private static final int MAX_DIRECTORIES = 1_000;

    private final Path directory;
    private final List<App> configured;
    private final AppKinds kinds;
    private final Setting<?> appKeys;
    private final AppReader reader;

    /// Whether an app's path is the target of its link; see [Revision#appsDirectory].
    private final boolean resolvesLinks;

    AppsDirectory(Settings settings, Configuration configuration) {
        this(settings, configuration.schema(), configuration.revision().isPresent());
    }

    AppsDirectory(Settings settings, SettingsSchema schema, boolean resolvesLinks) {
        this.resolvesLinks = resolvesLinks;
        this.directory = settings.storage().appsDirectory();
        this.configured = settings.catalog().apps();
        this.kinds = schema.kinds();
        this.appKeys = schema.apps();
        ContainerReader containers = ContainerReader.of(settings.node().docker().images());
        this.reader = new AppReader(
                schema, HostClaims.of(settings), containers, settings.signIn().providers());
    }

    /// @param app the app, or empty if the directory looks like an app but has errors
    record FoundApp(AppId id, Optional<App> app) {}

    /// @param taken the IDs of apps that are defined elsewhere and take precedence
    List<FoundApp> scan(Set<AppId> taken, SettingsReport.Collector findings) {
        return scan(taken, new RewrittenFiles(InstantSource.system()), findings);
    }

    /// @param rewritten knows the apps' settings files from the previous scan
    List<FoundApp> scan(Set<AppId> taken, RewrittenFiles rewritten, SettingsReport.Collector findings) {
        List<FoundApp> all = new ArrayList<>();
        findings.addFile(directory);
        Map<AppId, Path> claimed = new HashMap<>();
        // A directory whose name is already a valid app name keeps that name.
        List<Path> children = children(findings).stream()
                .sorted(Comparator.comparing(
                        child -> !AppId.isWellFormed(child.getFileName().toString())))
                .toList();
        List<Path> inUse = configured.stream()
                .flatMap(app -> app.directory().stream())
                .map(path -> realPath(Path.of(path)))
                .toList();
        for (Path child : children) {
            String name = child.getFileName().toString();
            if (IGNORED_NAME.matcher(name).matches()) continue;
            // A second app with the same files would bypass the `users` and `groups` of the configured app.
            Path real = realPath(child);
            if (inUse.stream().anyMatch(path -> path.startsWith(real)) && !isExplicitApp(child)) continue;
            SourcePosition where = SourcePosition.of(child.toString());
            if (isUnreadable(child)) {
                findings.warning(where, "this directory is not readable by Carrel; run: chmod -R o+rX " + child);
                continue;
            }
            if (!looksLikeAnApp(child)) {
                findings.warning(
                        where,
                        "this directory is not an app: it contains no Shiny app, Python web app, plumber.R,"
                                + " document, notebook, index.html or " + APP_SETTINGS_FILE);
                continue;
            }
            Optional<AppId> id = AppId.nearest(name);
            if (id.isEmpty()) {
                findings.error(
                        where, "the directory name must contain a letter from a to z or a digit; rename the directory");
                continue;
            }
            Path other = claimed.putIfAbsent(id.get(), child);
            if (other != null)
                findings.error(
                        where,
                        "the app name " + id.get() + " is already used by " + other
                                + "; rename one of the directories");
            else if (taken.contains(id.get()))
                findings.warning(
                        where,
                        "this directory is ignored, because the settings file already defines an app named "
                                + id.get());
            else all.add(new FoundApp(id.get(), app(id.get(), child, rewritten, findings)));
        }
        return all;
    }

    /// Returns the subdirectories that may be apps, but that this process cannot look into.
    List<Path> unreadable() {
        return children(new SettingsReport.Collector()).stream()
                .filter(child ->
                        !IGNORED_NAME.matcher(child.getFileName().toString()).matches())
                .filter(AppsDirectory::isUnreadable)
                .toList();
    }

    /// A directory that can be entered but not listed still works if its files have the expected names.
    private static boolean isUnreadable(Path child) {
        return !Files.isExecutable(child) && !child.endsWith("lost+found");
    }

    /// Returns the path relative to the apps directory that leads to the same file, if there is one.
    Optional<Path> relativize(Path path) {
        Path real = realPath(path);
        return children(new SettingsReport.Collector()).stream()
                .filter(child -> real.startsWith(realPath(child)))
                .findFirst()
                .map(child -> child.getFileName().resolve(realPath(child).relativize(real)));
    }

    /// Returns a string for detecting changes in the apps directory. It covers the name, modification time and size
    /// of each file that `scan` examines.
    String fingerprint() {
        StringBuilder text = new StringBuilder();
        for (Path child : children(new SettingsReport.Collector())) {
            text.append(child.getFileName()).append(isUnreadable(child) ? "!\n" : "\n");
            text.append(stamp(child.resolve(APP_SETTINGS_FILE)));
            for (Path file : decidingFiles(child))
                text.append(file.getFileName()).append(' ').append(stamp(file));
        }
        return text.toString();
    }

    /// Selects the paths whose changes can affect `fingerprint`, including files that do not exist yet.
    void selectFiles(WatchedPaths paths) {
        paths.addDirectory(directory);
        // Unlike `children`, this list includes links whose targets are missing.
        List<Path> entries = Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> !name.startsWith("."))
                .map(directory::resolve)
                .toList();
        for (Path child : entries) {
            paths.addDirectory(child);
            paths.addFile(child.resolve(APP_SETTINGS_FILE));
            List<Path> shiny = ShinyFiles.relevantFiles(child);
            shiny.forEach(paths::addFile);
            if (hasRCode(shiny)) continue;
            paths.addFile(child.resolve("www/index.html"));
            DirectoryManifest.candidateFiles(child).forEach(paths::addFile);
        }
    }

    private static boolean hasRCode(List<Path> files) {
        return files.stream()
                .anyMatch(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".r"));
    }

    /// Returns the files that determine the app's kind. This method can run every second, so it avoids listing the
    /// directory of an ordinary Shiny app.
    private static List<Path> decidingFiles(Path child) {
        List<Path> shiny = ShinyFiles.relevantFiles(child);
        return hasRCode(shiny)
                ? shiny
                : Stream.concat(shiny.stream(), DirectoryManifest.relevantFiles(child).stream())
                        .distinct()
                        .toList();
    }

    /// Returns the modification time, size and inode of a file, or `-;` if the file does not exist.
    static String stamp(Path file) {
        return FileStamp.of(file).map(FileStamp::toString).orElse("-") + ";";
    }

    private Optional<App> app(AppId id, Path child, RewrittenFiles rewritten, SettingsReport.Collector findings) {
        SettingsReport.Collector appFindings = new SettingsReport.Collector();
        Path fragment = child.resolve(APP_SETTINGS_FILE);
        SettingsTree.Fields tree = SettingsTree.Fields.empty(SourcePosition.of(child.toString()));
        if (Files.exists(fragment))
            tree = YamlTreeParser.file(fragment, fragment.toString(), appFindings)
                    .orElse(tree);
        Optional<App> app = read(id, child, tree, appFindings);
        SettingsReport report = appFindings.report();
        findings.addAll(report);
        // The directory may be a symbolic link. The paths that its settings name are not recorded, because a backup
        // follows recorded paths, and the app's author could name any path.
        findings.addFile(child);
        if (report.hasErrors()) {
            rewritten.skip(fragment);
            return Optional.empty();
        }
        MissingEnd end = rewritten.complete(fragment, tree, "apps." + id + ".", appFindings.endsWithinLine());
        return end.paths().isEmpty() ? app : read(id, child, end.completed(), new SettingsReport.Collector());
    }

    private Optional<App> read(AppId id, Path child, SettingsTree.Fields tree, SettingsReport.Collector appFindings) {
        SectionReader section = new SectionReader(appKeys.entry(id.value()), tree, "", appFindings);
        if (section.has(AppKeys.PATH) && !EngineReader.namesEngine(tree))
            appFindings.error(
                    section.keyPosition(AppKeys.PATH.key()),
                    "`path` cannot be set in this file; the app's path is the directory that contains the file");
        Optional<String> title = Optional.of(child.getFileName().toString())
                .filter(name -> !name.equals(id.value()) && name.length() <= 80 && name.matches("\\P{Cc}+"));
        Path path = resolvesLinks ? realPath(child) : child;
        InferredSettings given = new InferredSettings(kind(child, tree), Optional.of(path.toString()), title);
        Optional<App> app = appFindings.hasErrors() ? Optional.empty() : reader.read(id, section, path, given);
        return app.filter(_ -> !appFindings.hasErrors());
    }

    private List<Path> children(SettingsReport.Collector findings) {
        if (!Files.isDirectory(directory)) return List.of();
        warnIfWorldWritable(findings);
        try (Stream<Path> all = Files.list(directory)) {
            List<Path> children = all.filter(
                            child -> !child.getFileName().toString().startsWith("."))
                    .filter(Files::isDirectory)
                    .sorted()
                    .limit(MAX_DIRECTORIES + 1L)
                    .toList();
            if (children.size() <= MAX_DIRECTORIES) return children;
            findings.error(
                    SourcePosition.of(directory.toString()),
                    "the apps directory can contain at most " + MAX_DIRECTORIES + " directories");
            return children.subList(0, MAX_DIRECTORIES);
        } catch (IOException | java.io.UncheckedIOException unreadable) {
            findings.error(
                    SourcePosition.of(directory.toString()),
                    "could not read the apps directory: " + unreadable.getMessage());
            return List.of();
        }
    }

    private void warnIfWorldWritable(SettingsReport.Collector findings) {
        try {
            if (Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE))
                findings.warning(
                        SourcePosition.of(directory.toString()),
                        "the apps directory is world-writable, so any account on this"
                                + " machine can add an app to Carrel");
        } catch (IOException | UnsupportedOperationException unknown) {
            // Any real problem is reported when the directory is listed.
        }
    }

    static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return path;
        }
    }

    /// Returns whether the directory becomes an app of its own, even if an app in the settings file already uses
    /// its files. COMPAT(c597d6f5): This preserves the behavior of earlier Carrel releases.
    private static boolean isExplicitApp(Path child) {
        ShinyFiles.Kind kind = ShinyFiles.in(child).kind();
        return AppId.isWellFormed(child.getFileName().toString())
                && (kind == ShinyFiles.Kind.CODE
                        || kind == ShinyFiles.Kind.DOCUMENT
                        || Files.exists(child.resolve(APP_SETTINGS_FILE)));
    }

    private static boolean looksLikeAnApp(Path child) {
        return ShinyFiles.in(child).kind() != ShinyFiles.Kind.NONE
                || Files.exists(child.resolve(APP_SETTINGS_FILE))
                || DirectoryManifest.isApp(child);
    }

    /// Infers an app's kind from the files in its directory. The result applies if the app's settings name no kind.
    /// For a container app, a document in the directory counts as documentation, not as something to run.
    private Optional<KindId> kind(Path child, SettingsTree.Fields fragment) {
        if (FrameworkReader.KEYS.stream()
                .anyMatch(key -> fragment.get(key.key()).isPresent()))
            return kinds.kindWith(KindTrait.DETECTS_FRAMEWORKS);
        boolean shiny = switch (ShinyFiles.in(child).kind()) {
            case CODE -> true;
            case DOCUMENT ->
                fragment.get(AppKeys.IMAGE.key()).isEmpty()
                        && fragment.get(ContainerReader.CONTAINER.key()).isEmpty();
            case QUARTO, NONE -> false;
        };
        if (shiny) return kinds.kindWith(KindTrait.RUNS_SHINY_FILES);
        return DirectoryManifest.isApp(child) ? kinds.kindWith(KindTrait.DETECTS_FRAMEWORKS) : Optional.empty();
    }
}
