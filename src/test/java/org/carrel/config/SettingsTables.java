package org.carrel.config;

import static org.carrel.support.ReferencePage.code;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.ValueType.Form;
import org.carrel.domain.Defaults;
import org.carrel.support.ReferencePage;

/// Generates `docs/guide/settings.md` from the declarations. Each top-level section has its key as its heading.
final class SettingsTables {
    private static final String INTRODUCTION = """
        This page lists every key of `carrel.yaml`. For the file's location and format, see [Configure Carrel](config.md).

        A dotted name stands for nested keys, so `node.name` is written as `node: {name: n1}`. `NAME` stands for a name that you choose.
        The last sections list the [settings that need no reload](#settings-that-need-no-reload), the [scopes in a cluster](#scopes) and the [changed defaults](#changed-defaults).
        """;

    private final Map<String, Setting<?>> declared = new LinkedHashMap<>();
    private final List<String> documented = new ArrayList<>();
    private final ReferencePage page = new ReferencePage("Settings reference");

    SettingsTables(Setting<?> topLevel) {
        collect("", topLevel);
        List<String> keys = topLevel.children().stream().map(Setting::key).toList();
        List<String> sections = keys.stream().filter(this::hasKeys).sorted().toList();
        page.add(INTRODUCTION);
        page.addIndex(Stream.concat(Stream.of("general"), sections.stream()).toList());
        page.add("## General");
        addKeys(keys.stream().filter(key -> !hasKeys(key)).toList());
        sections.forEach(this::addSection);
        addSummaries();
    }

    /// Returns all settings by path. `NAME` stands for a name that the administrator chooses.
    Map<String, Setting<?>> declared() {
        return declared;
    }

    /// Returns the paths of all rows that were generated.
    List<String> documented() {
        return documented;
    }

    ReferencePage page() {
        return page;
    }

    private void collect(String prefix, Setting<?> section) {
        for (Setting<?> key : section.children()) {
            declared.put(prefix + key, key);
            collect(prefixBelow(prefix + key), key);
        }
    }

    private void addSection(String path) {
        Setting<?> section = setting(path);
        String heading = section.type().form() == Form.VARIANT ? "kind: " + section.key() : asWritten(path);
        page.add((path.contains(".") ? "### " : "## ") + code(heading));
        page.add(section.help()
                + section.defaultDescription()
                        .map(it -> " Default: " + it + ".")
                        .orElse(""));
        List<String> keys =
                section.children().stream().map(key -> prefixBelow(path) + key).toList();
        addKeys(keys.stream().filter(key -> !hasKeys(key)).toList());
        keys.stream().filter(this::hasKeys).forEach(this::addSection);
    }

    private void addKeys(List<String> paths) {
        documented.addAll(paths);
        page.addTable(List.of("Key", "Default", "Meaning"), paths.stream().map(this::keyRow));
    }

    private List<String> keyRow(String path) {
        Setting<?> key = setting(path);
        String range = key.type().range();
        String meaning = key.help().contains(range) ? key.help() : key.help() + " Range: " + range + ".";
        return List.of(code(asWritten(path)), key.defaultDescription().orElse("none"), meaning);
    }

    private void addSummaries() {
        page.add("## Settings that need no reload");
        page.add("Carrel [applies changes](config.md#apply-changes) to these settings while it runs:");
        page.add(list(Setting::isLive));

        page.add("## Scopes");
        page.add("The scope says [which nodes receive a setting](config.md#shared-and-local-settings)."
                + " A key that is not listed has the scope of its section.");
        page.addTable(
                List.of("Scope", "Settings"), Stream.of(SettingScope.values()).map(this::scopeRow));

        page.add("## Changed defaults");
        page.add("These defaults depend on the setting [`defaults`](config.md#defaults-of-new-installations).");
        page.addTable(
                defaultsRow("Setting", Defaults::version),
                paths(Setting::hasChangedDefault).map(path -> defaultsRow(code(path), setting(path)::defaultIn)));
    }

    private List<String> scopeRow(SettingScope scope) {
        String name = switch (scope) {
            case LOCAL -> "Local";
            case SHARED -> "All nodes";
            case GATEWAYS -> "Gateways only";
        };
        return List.of(name, list(setting -> setting.scope().equals(Optional.of(scope))));
    }

    private static List<String> defaultsRow(String first, Function<Defaults, Object> value) {
        List<String> row = new ArrayList<>(List.of(first));
        for (Defaults defaults : Defaults.values())
            row.add(code(value.apply(defaults).toString().toLowerCase(Locale.ROOT)));
        return row;
    }

    /// Removes the name of a variant, because its keys are written beside `kind` and not below that name.
    private String asWritten(String path) {
        return paths(it -> it.type().form() == Form.VARIANT)
                .filter(variant -> path.startsWith(variant + "."))
                .map(variant -> variant.substring(0, variant.lastIndexOf('.')) + path.substring(variant.length()))
                .findFirst()
                .orElse(path);
    }

    private String prefixBelow(String path) {
        return path + (setting(path).type().form() == Form.NAMED_SECTIONS ? ".NAME." : ".");
    }

    private boolean hasKeys(String path) {
        return !setting(path).children().isEmpty();
    }

    private Setting<?> setting(String path) {
        return Objects.requireNonNull(declared.get(path));
    }

    private String list(Predicate<Setting<?>> isWanted) {
        return paths(isWanted).collect(Collectors.joining("`, `", "`", "`"));
    }

    private Stream<String> paths(Predicate<Setting<?>> isWanted) {
        return declared.entrySet().stream()
                .filter(it -> isWanted.test(it.getValue()))
                .map(Map.Entry::getKey)
                .sorted();
    }
}
