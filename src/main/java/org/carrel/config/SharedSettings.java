package org.carrel.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTrees;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.domain.Require;

/// The settings of a revision for one role, with the files that they name. The content may be secret.
/// @param yaml the settings, in which paths start with `FILE_PREFIX` or `APPS_PREFIX` if they differ between nodes
/// @param files the content of each file in Base64. A file is named after its setting, and an app's logo keeps its name
public record SharedSettings(String yaml, SortedMap<String, String> files) {
    public static final int MAX_BYTES = 8 << 20;
    public static final String FILE_PREFIX = "carrel-file:";
    static final String APPS_PREFIX = "carrel-apps:";
    private static final int MAX_FILES = 2_000;
    private static final Pattern FILE_NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,199}");
    /// The files that a running Carrel is known to read again, apart from those of reloadable settings.
    private static final Set<String> RELOADED_FILES = Set.of("tls.certificate", "tls.key");
    public static final SharedSettings NONE = new SharedSettings("{}", new TreeMap<>());

    public SharedSettings {
        Require.require(yaml.length() <= YamlTreeParser.MAX_BYTES, "the shared settings are larger than 1 MiB");
        Require.require(files.size() <= MAX_FILES, "the shared settings name more than " + MAX_FILES + " files");
        files.forEach((name, content) -> {
            Require.require(FILE_NAME.matcher(name).matches(), "invalid file name: " + SettingsTree.forDisplay(name));
            Require.require(Base64.getDecoder().decode(content).length <= MAX_BYTES, name + " is too large");
        });
        files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
    }

    public static SharedSettings fromBytes(byte[] bytes) throws IOException {
        if (bytes.length > MAX_BYTES)
            throw new IOException("the shared settings are larger than " + Quantities.format(MAX_BYTES));
        return Json.readResponse(bytes, SharedSettings.class);
    }

    /// Returns the same bytes for equal settings.
    public byte[] toBytes() {
        return Json.bytes(this);
    }

    /// Returns the dotted paths of the settings that were added, removed or changed, or whose file changed.
    public List<String> changedKeys(SharedSettings before) {
        return differingKeys(before.values(Set.of()), values(Set.of()));
    }

    /// Returns the changed settings that take effect only after a restart.
    public List<String> restartKeys(SharedSettings before, SettingsSchema schema) {
        return restartKeys(before, schema, RELOADED_FILES);
    }

    List<String> restartKeys(SharedSettings before, SettingsSchema schema, Set<String> reloadedFiles) {
        List<String> reloadable = new ArrayList<>(schema.reloadablePaths());
        reloadable.add(Logos.DIRECTORY);
        return differingKeys(before.values(reloadedFiles), values(reloadedFiles)).stream()
                .filter(key -> reloadable.stream().noneMatch(path -> (key + ".").startsWith(path + ".")))
                .toList();
    }

    /// Returns each value by its dotted path. The values include secrets.
    public SortedMap<String, String> values() {
        return values(Set.of());
    }

    /// Returns each value by its dotted path. The value of a file is its content, unless the file is ignored.
    SortedMap<String, String> values(Set<String> ignoredFiles) {
        SortedMap<String, String> values = SettingsTrees.flatten(parse("revision", new SettingsReport.Collector()));
        Map<String, String> remaining = new HashMap<>(files);
        remaining.keySet().removeAll(ignoredFiles);
        values.replaceAll((_, value) -> value.startsWith(FILE_PREFIX)
                ? FILE_PREFIX + Objects.toString(remaining.remove(value.substring(FILE_PREFIX.length())), "")
                : value);
        remaining.forEach((name, content) -> values.put(Logos.DIRECTORY + "." + name, content));
        return values;
    }

    Fields parse(String source, SettingsReport.Collector findings) {
        SourcePosition where = SourcePosition.of(source);
        if (YamlTreeParser.document(yaml, source, findings).orElse(null) instanceof Fields tree) return tree;
        findings.error(where, "the shared settings are damaged; run `carrel apply` again");
        return Fields.empty(where);
    }

    static List<String> differingKeys(Map<String, String> first, Map<String, String> second) {
        return Stream.concat(first.keySet().stream(), second.keySet().stream())
                .filter(key -> !Objects.equals(first.get(key), second.get(key)))
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public String toString() {
        return "SharedSettings[content hidden]";
    }
}
