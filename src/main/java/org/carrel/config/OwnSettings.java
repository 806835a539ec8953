package org.carrel.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.yaml.SettingsTrees;
import org.carrel.base.yaml.SourcePosition;

/// One reading of this node's own settings file, from which the shared settings can be extracted.
final class OwnSettings {
    private static final int MAX_FILE_BYTES = 1 << 20;
    /// The settings that name an app's code, which is copied only as part of the apps directory.
    static final Pattern APP_CODE = Pattern.compile("apps\\.[^.]+\\.(path|source)");

    private final Configuration configuration;
    private final SettingsReport.Collector loaded = new SettingsReport.Collector();
    private final Fields tree;
    private final Settings settings;

    OwnSettings(Configuration any) {
        this(any, Optional.empty());
    }

    private OwnSettings(Configuration any, Optional<Fields> content) {
        configuration = any.withoutRevision();
        tree = content.orElseGet(() -> configuration.readFile(loaded));
        settings = configuration.fixed().orElseGet(() -> configuration.read(tree, false, loaded));
    }

    /// Returns the file as it was when the process started.
    static OwnSettings atStartup(Configuration any) {
        return new OwnSettings(any, any.startupFile());
    }

    SettingsReport report() {
        return loaded.report();
    }

    Settings settings() {
        return settings;
    }

    Path appsDirectory() {
        return settings.storage().appsDirectory();
    }

    /// Returns the paths of all files and directories that the file and the apps directory refer to.
    Set<Path> inputs() {
        SettingsReport.Collector apps = new SettingsReport.Collector();
        SettingsCheck.apps(settings, configuration, apps);
        loaded.files().forEach(apps::addFile);
        apps.addFile(configuration.logos().directory());
        return apps.files();
    }

    /// Returns the settings for one role. A file that cannot be read is reported and left out.
    SharedSettings share(boolean isGateway, SettingsReport.Collector findings) {
        return share(tree, isGateway, findings);
    }

    /// Returns the settings for one role as this node uses them, including environment variables and flags.
    SharedSettings shareWithOverrides(boolean isGateway) {
        SettingsReport.Collector ignored = new SettingsReport.Collector();
        return share(configuration.override(tree, ignored), isGateway, ignored);
    }

    private SharedSettings share(Fields all, boolean isGateway, SettingsReport.Collector findings) {
        SortedMap<String, String> files = new TreeMap<>();
        Set<String> fileKeys = loaded.fileKeys();
        try {
            Fields shared = SettingsTrees.replace(
                    new SettingScopes(configuration.schema(), all).shared(isGateway),
                    (key, text) -> !fileKeys.contains(key)
                            ? shareValue(key, text)
                            : APP_CODE.matcher(key).matches()
                                    ? shareCode(key, text, findings)
                                    : shareFile(key, text, files, findings));
            if (isGateway) addLogos(files, findings);
            return new SharedSettings(SettingsTrees.toYaml(shared), files);
        } catch (IllegalArgumentException invalid) {
            findings.error(all.where(), String.valueOf(invalid.getMessage()));
            return SharedSettings.NONE;
        }
    }

    /// COMPAT(0.10.0): Version 0.10.0 would reject the whole revision because of a boolean such as `True`.
    private Text shareValue(String key, Text text) {
        return loaded.isBooleanKey(key) ? text.with(text.value().toLowerCase(Locale.ROOT)) : text;
    }

    private Text shareCode(String key, Text text, SettingsReport.Collector findings) {
        Path path = resolve(text);
        // Links must be followed too. Otherwise, the copied directory would become a second app without access rules.
        Optional<Path> relative = path.startsWith(appsDirectory())
                ? Optional.of(appsDirectory().relativize(path))
                : new AppsDirectory(settings, configuration).relativize(path);
        if (relative.isPresent()) return new Text(text.where(), SharedSettings.APPS_PREFIX + relative.get(), true);
        findings.warning(
                text.where(),
                key
                        + " is outside the apps directory, so its files are not copied; provide them on every node, or move them to "
                        + appsDirectory());
        return text;
    }

    private Text shareFile(String key, Text text, Map<String, String> files, SettingsReport.Collector findings) {
        String value = text.value();
        // A logo's extension determines its media type.
        String name = Logos.hasImageExtension(value) ? key + "." + Logos.extension(value) : key;
        addFile(name, resolve(text), files, findings);
        return new Text(text.where(), SharedSettings.FILE_PREFIX + name, true);
    }

    private void addLogos(Map<String, String> files, SettingsReport.Collector findings) {
        try {
            for (Path logo : configuration.logos().files())
                addFile(logo.getFileName().toString(), logo, files, findings);
        } catch (IOException unreadable) {
            findings.error(tree.where(), "could not list the logos: " + unreadable);
        }
    }

    private static void addFile(String name, Path file, Map<String, String> files, SettingsReport.Collector findings) {
        SourcePosition where = SourcePosition.of(file.toString());
        try {
            if (Files.isRegularFile(file) && Files.size(file) <= MAX_FILE_BYTES)
                files.put(name, Base64.getEncoder().encodeToString(Files.readAllBytes(file)));
            else findings.error(where, name + " must be an existing file of at most 1 MiB");
        } catch (IOException unreadable) {
            findings.error(where, "could not read the file for " + name + ": " + unreadable);
        }
    }

    private Path resolve(Text path) {
        return configuration.path().resolveSibling(path.value()).normalize();
    }
}
