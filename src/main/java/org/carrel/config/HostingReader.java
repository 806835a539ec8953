package org.carrel.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.StartMode;

/// Reads the settings `storage`, `working-copy` and `whole-query` of an app.
public final class HostingReader {
    private static final int MAX_SOURCE_BYTES = 1 << 20;
    private static final List<String> SHINY_SOURCES = List.of("app.R", "global.R", "server.R", "ui.R");
    private static final Pattern SERVER_BOOKMARKS =
            Pattern.compile("enableBookmarking\\s*+[=(]\\s*+(store\\s*+=\\s*+)?[\"']server[\"']");
    private static final Pattern WATCHES_FILES = Pattern.compile("reactiveFileReader|[.$]mtime\\b");

    private HostingReader() {}

    /// Reads `storage`, `working-copy` and `whole-query` from the `carrel.yaml` of a published app. All other keys
    /// in that file are ignored, because only administrators may set them.
    /// @throws IllegalArgumentException if the file is invalid
    public static Hosting ofBundle(Path directory) {
        SettingsReport.Collector findings = new SettingsReport.Collector();
        Path file = directory.resolve(AppsDirectory.APP_SETTINGS_FILE);
        SettingsTree.Fields tree = SettingsTree.Fields.empty(SourcePosition.of(AppsDirectory.APP_SETTINGS_FILE));
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
            tree = YamlTreeParser.file(file, AppsDirectory.APP_SETTINGS_FILE, findings)
                    .orElse(tree);
        SectionReader section = new SectionReader(AppKeys.APPS.entry("bundle"), tree, "", findings);
        Hosting hosting = read(section, Optional.of(directory), Optional.empty(), false);
        if (findings.hasErrors())
            throw new IllegalArgumentException(findings.report().lines().getFirst());
        // A published version never changes, so a working copy is safe even if the app watches its files.
        return new Hosting(
                hosting.storage(), hosting.workingCopy() || !section.has(AppKeys.WORKING_COPY), hosting.wholeQuery());
    }

    /// @param conflict describes a setting of the app that cannot be combined with `storage`
    /// @param hasSessionTokens whether sessions get access tokens. If so, `storage` is never enabled automatically,
    ///     because it would turn those tokens off
    static Hosting read(
            SectionReader section, Optional<Path> directory, Optional<String> conflict, boolean hasSessionTokens) {
        boolean isRequested = section.find(AppKeys.STORAGE).orElse(false);
        if (isRequested) conflict.ifPresent(other -> section.error(AppKeys.STORAGE, "cannot be used with " + other));
        boolean isImplied = !section.has(AppKeys.STORAGE)
                && conflict.isEmpty()
                && directory.filter(it -> codeContains(it, SERVER_BOOKMARKS)).isPresent();
        if (isImplied && hasSessionTokens)
            section.warning(
                    AppKeys.STORAGE,
                    "is needed for this app's server bookmarks, but turns off `session-tokens` for the app;"
                            + " set it to true or false");
        // In a working copy, an app that watches its data files would show stale data without warning.
        boolean watchesFiles =
                directory.filter(it -> codeContains(it, WATCHES_FILES)).isPresent();
        return new Hosting(
                isRequested || (isImplied && !hasSessionTokens),
                section.find(AppKeys.WORKING_COPY).orElse(AppKeys.WORKING_COPY.defaultValue() && !watchesFiles),
                section.get(AppKeys.WHOLE_QUERY));
    }

    /// Reads the settings of an app whose files are not on this machine, so that nothing can be inferred from them.
    static Hosting readExplicit(SectionReader section) {
        return new Hosting(
                section.find(AppKeys.STORAGE).orElse(false),
                section.find(AppKeys.WORKING_COPY).orElse(false),
                section.get(AppKeys.WHOLE_QUERY));
    }

    /// Returns a description of the app setting that conflicts with `storage`, if any. Conflicts arise from two
    /// requirements: a session must start on the node that holds the storage directory, and must use that directory
    /// as its home.
    static Optional<String> conflict(Launching launching, boolean isService, boolean hasUsersFiles) {
        if (isService) return Optional.of("a service");
        if (hasUsersFiles) return Optional.of("an app that works with its users' own files");
        boolean startsAhead =
                launching.warm().isPresent() || launching.seats() > 1 || launching.start() != StartMode.ORDINARY;
        return startsAhead ? Optional.of("warm, forked or shared sessions") : Optional.empty();
    }

    private static boolean codeContains(Path directory, Pattern pattern) {
        return SHINY_SOURCES.stream()
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .anyMatch(file -> pattern.matcher(withoutComments(file)).find());
    }

    private static String withoutComments(Path file) {
        try (InputStream source = Files.newInputStream(file)) {
            return new String(source.readNBytes(MAX_SOURCE_BYTES), StandardCharsets.UTF_8)
                    .replaceAll("(?m)(^|\\s)#.*", "");
        } catch (IOException unreadable) {
            return ""; // The app's driver reports unreadable files.
        }
    }
}
