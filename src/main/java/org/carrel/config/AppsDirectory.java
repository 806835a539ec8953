package org.carrel.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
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
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTree;
import org.carrel.config.AppReader.Given;
import org.carrel.config.catalog.ShinyFiles;
import org.carrel.config.detection.DirectoryManifest;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;

/// The directories in the apps directory. The files of each decide which kind of app it is, and an optional
/// `carrel.yaml` holds its settings. An error in one directory does not affect the others.
final class AppsDirectory {
    static final String FRAGMENT = "carrel.yaml";
    private static final Pattern SET_ASIDE = Pattern.compile("(?i).*(~|\\.(old|bak|backup|orig|off|disabled))");
    private static final int LOOKED_AT_MOST = 1_000;

    private final Path directory;
    private final List<App> configured;
    private final AppKinds kinds;
    private final HostClaims hosts;
    private final ContainerReader containers;
    private final List<ProviderSettings> providers;

    AppsDirectory(Settings settings, AppKinds kinds) {
        this.directory = settings.appsDirectory();
        this.configured = settings.apps();
        this.kinds = kinds;
        this.hosts = HostClaims.of(settings);
        this.containers = ContainerReader.of(settings.node().docker().images());
        this.providers = settings.providers();
    }

    /// @param app empty when the directory was meant as an app and is wrong
    record Found(AppId id, Optional<App> app) {}

    /// @param taken ids that are defined elsewhere and win
    List<Found> scan(Set<AppId> taken, SettingsReport.Collector findings) {
        List<Found> all = new ArrayList<>();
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
            if (SET_ASIDE.matcher(name).matches()) continue;
            // A second app with the same files would bypass the `users` and `groups` of the configured app.
            Path real = realPath(child);
            if (inUse.stream().anyMatch(path -> path.startsWith(real)) && !isExplicitApp(child)) continue;
            if (!looksLikeAnApp(child)) {
                findings.warning(
                        SourcePosition.of(child.toString()),
                        "this directory is not an app: it contains no Shiny app, Python web app, plumber.R,"
                                + " document, notebook, index.html or " + FRAGMENT);
                continue;
            }
            Optional<AppId> id = id(name, child, findings);
            if (id.isEmpty()) continue;
            Path other = claimed.putIfAbsent(id.get(), child);
            if (other != null)
                findings.error(
                        SourcePosition.of(child.toString()),
                        "the app name " + id.get() + " is already used by " + other
                                + "; rename one of the directories");
            else if (taken.contains(id.get()))
                findings.warning(
                        SourcePosition.of(child.toString()),
                        "this directory is ignored, because the settings file already defines an app named "
                                + id.get());
            else all.add(new Found(id.get(), app(id.get(), child, findings)));
        }
        return all;
    }

    /// Changes when anything changes that `scan` looks at: names, times and sizes.
    String fingerprint() {
        StringBuilder text = new StringBuilder();
        for (Path child : children(new SettingsReport.Collector())) {
            text.append(child.getFileName()).append('\n');
            text.append(stamp(child.resolve(FRAGMENT)));
            for (Path file : decidingFiles(child))
                text.append(file.getFileName()).append(' ').append(stamp(file));
        }
        return text.toString();
    }

    /// This runs every second, so the directory of an ordinary Shiny app is not listed.
    private static List<Path> decidingFiles(Path child) {
        List<Path> shiny = ShinyFiles.deciding(child);
        boolean isCode = shiny.stream()
                .anyMatch(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".r"));
        return isCode
                ? shiny
                : Stream.concat(shiny.stream(), DirectoryManifest.relevantFiles(child).stream())
                        .distinct()
                        .toList();
    }

    /// Time, size and inode of a file; `-` when there is none.
    static String stamp(Path file) {
        try {
            BasicFileAttributes facts = Files.readAttributes(file, BasicFileAttributes.class);
            return facts.lastModifiedTime().toMillis() + " " + facts.size() + " " + facts.fileKey() + ";";
        } catch (IOException absent) {
            return "-;";
        }
    }

    private Optional<App> app(AppId id, Path child, SettingsReport.Collector findings) {
        SettingsReport.Collector own = new SettingsReport.Collector();
        Path fragment = child.resolve(FRAGMENT);
        SettingsTree.Fields tree = SettingsTree.Fields.empty(SourcePosition.of(child.toString()));
        if (Files.exists(fragment))
            tree = YamlTree.file(fragment, fragment.toString(), own).orElse(tree);
        if (tree.get("path").isPresent())
            own.error(
                    new SectionReader(tree, "", own).keyWhere("path"),
                    "`path` cannot be set in this file; the app's path is the directory that contains the file");
        Optional<String> title = Optional.of(child.getFileName().toString())
                .filter(name -> !name.equals(id.value()) && name.length() <= 80 && name.matches("\\P{Cc}+"));
        Given given = new Given(kind(child, tree), Optional.of(child.toString()), title);
        Optional<App> app = own.hasErrors()
                ? Optional.empty()
                : new AppReader(kinds, hosts, containers, providers)
                        .read(id, new SectionReader(tree, "", own), child, given);
        SettingsReport report = own.report();
        findings.addAll(report);
        // The directory may be a symbolic link. The paths that its settings name are not recorded, because a backup
        // follows recorded paths, and the app's author could name any path.
        findings.addFile(child);
        return report.hasErrors() ? Optional.empty() : app;
    }

    private static Optional<AppId> id(String name, Path child, SettingsReport.Collector findings) {
        Optional<AppId> id = AppId.nearest(name);
        if (id.isEmpty())
            findings.error(
                    SourcePosition.of(child.toString()),
                    "the directory name must contain a letter from a to z or a digit; rename the directory");
        return id;
    }

    private List<Path> children(SettingsReport.Collector findings) {
        if (!Files.isDirectory(directory)) return List.of();
        warnWhenAnybodyMayWrite(findings);
        try (Stream<Path> all = Files.list(directory)) {
            List<Path> children = all.filter(
                            child -> !child.getFileName().toString().startsWith("."))
                    .filter(Files::isDirectory)
                    .sorted()
                    .limit(LOOKED_AT_MOST + 1L)
                    .toList();
            if (children.size() <= LOOKED_AT_MOST) return children;
            findings.error(
                    SourcePosition.of(directory.toString()),
                    "the apps directory can contain at most " + LOOKED_AT_MOST + " directories");
            return children.subList(0, LOOKED_AT_MOST);
        } catch (IOException | java.io.UncheckedIOException unreadable) {
            findings.error(
                    SourcePosition.of(directory.toString()),
                    "could not read the apps directory: " + unreadable.getMessage());
            return List.of();
        }
    }

    private void warnWhenAnybodyMayWrite(SettingsReport.Collector findings) {
        try {
            if (Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE))
                findings.warning(
                        SourcePosition.of(directory.toString()),
                        "the apps directory is world-writable, so any account on this"
                                + " machine can add an app to Carrel");
        } catch (IOException | UnsupportedOperationException unknown) {
            // reading it will say more
        }
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return path;
        }
    }

    /// Released versions serve these directories even if a configured app uses them too.
    private static boolean isExplicitApp(Path child) {
        ShinyFiles.Kind kind = ShinyFiles.in(child).kind();
        return AppId.isWellFormed(child.getFileName().toString())
                && (kind == ShinyFiles.Kind.CODE
                        || kind == ShinyFiles.Kind.DOCUMENT
                        || Files.exists(child.resolve(FRAGMENT)));
    }

    private static boolean looksLikeAnApp(Path child) {
        return ShinyFiles.in(child).kind() != ShinyFiles.Kind.NONE
                || Files.exists(child.resolve(FRAGMENT))
                || DirectoryManifest.isApp(child);
    }

    /// What the files say where the fragment doesn't. A document beside an image is about it, and not what it runs.
    private Optional<KindId> kind(Path child, SettingsTree.Fields fragment) {
        if (FrameworkReader.KEYS.stream().anyMatch(key -> fragment.get(key).isPresent()))
            return kinds.only(KindTrait.DETECTS_FRAMEWORKS);
        boolean shiny = switch (ShinyFiles.in(child).kind()) {
            case CODE -> true;
            case DOCUMENT ->
                fragment.get("image").isEmpty() && fragment.get("container").isEmpty();
            case QUARTO, NONE -> false;
        };
        if (shiny) return kinds.only(KindTrait.RUNS_SHINY_FILES);
        return DirectoryManifest.isApp(child) ? kinds.only(KindTrait.DETECTS_FRAMEWORKS) : Optional.empty();
    }
}
