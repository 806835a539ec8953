package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.ValueType;
import org.carrel.domain.Defaults;

/// Generates the guide's tables of settings from the declarations. A page chooses the keys of a table, and their order,
/// in the first column. The heading of that column says which section the keys belong to.
final class SettingsTables {
    private static final Pattern TABLE = Pattern.compile("(?m)(^\\|.*\n)+");
    private static final String APP = "apps.NAME.";
    private static final String OPTION = APP + "choices.NAME.options.NAME.";
    private static final String PROVIDER = "sign-in.providers.NAME.";

    private final Map<String, Setting<?>> declared = new LinkedHashMap<>();
    private final List<String> documented = new ArrayList<>();

    SettingsTables(Setting<?> topLevel) {
        collect("", topLevel);
    }

    private void collect(String prefix, Setting<?> section) {
        for (Setting<?> key : section.children()) {
            declared.put(prefix + key, key);
            collect(prefix + key + (key.type().form() == ValueType.Form.NAMED_SECTIONS ? ".NAME." : "."), key);
        }
    }

    /// Returns all settings by path. `NAME` stands for a name that the administrator chooses.
    Map<String, Setting<?>> declared() {
        return declared;
    }

    /// Returns the paths of all rows that were generated.
    List<String> documented() {
        return documented;
    }

    /// Returns the text of a page with current tables.
    String update(String pageName, String text) {
        return TABLE.matcher(text)
                .replaceAll(table -> Matcher.quoteReplacement(
                        table(table.group().lines().toList()).replace("](" + pageName + "#", "](#")));
    }

    private String table(List<String> lines) {
        List<String> headings = cells(lines.getFirst());
        Stream<String> written = lines.stream().skip(2);
        Stream<String> rows = switch (headings.getFirst()) {
            case "Scope of a setting" ->
                Stream.of(
                        row("Local", withScope(SettingScope.LOCAL)),
                        row("Gateways only", withScope(SettingScope.GATEWAYS)),
                        row("All nodes", withScope(SettingScope.SHARED)));
            case "Settings that need no reload" -> Stream.of(row(list(Setting::isLive)));
            case "Setting with a changed default" ->
                paths(Setting::hasChangedDefault).map(path -> row("`" + path + "`", defaultsOf(path)));
            case String heading
            when heading.startsWith("key") ->
                written.map(line -> keyRow(headings, cells(line).getFirst()));
            default -> written;
        };
        return Stream.concat(lines.stream().limit(2), rows).collect(Collectors.joining("\n", "", "\n"));
    }

    private String keyRow(List<String> headings, String keys) {
        List<String> paths = prefixes(headings.getFirst()).stream()
                .flatMap(prefix -> Stream.of(keys.replace("`", "").split(", ")).map(prefix::concat))
                .toList();
        assertThat(paths)
                .as("undeclared keys in a table")
                .filteredOn(path -> !declared.containsKey(path))
                .isEmpty();
        documented.addAll(paths);
        List<Setting<?>> settings =
                paths.stream().<Setting<?>>map(declared::get).toList();
        return row(
                keys,
                headings.stream().skip(1).map(column -> cell(column, settings)).collect(Collectors.joining(" | ")));
    }

    private static String cell(String column, List<Setting<?>> settings) {
        List<String> texts = settings.stream()
                .map(setting -> switch (column) {
                    case "default" -> setting.defaultDescription().orElse("none");
                    case "range" -> setting.type().range();
                    case "meaning for an app" -> settings.getFirst().help();
                    case "meaning for a group" -> settings.getLast().help();
                    default -> setting.help();
                })
                .distinct()
                .toList();
        assertThat(texts)
                .as("the %s of %s, which share a row", column, settings)
                .hasSize(1);
        return texts.getFirst();
    }

    private static List<String> prefixes(String heading) {
        return switch (heading) {
            case "key" -> List.of("");
            case "key of an app" -> List.of(APP);
            case "key of an app or a group" -> List.of(APP, "groups.NAME.");
            case "key of a pool" -> List.of("pools.NAME.");
            case "key of a notice" -> List.of("notices.NAME.");
            case "key of a choice" -> List.of(APP + "choices.NAME.");
            case "key of an option" -> List.of(OPTION);
            case "key of a provider" -> List.of(PROVIDER);
            case "key for OpenID Connect" -> List.of(PROVIDER + "oidc.");
            case "key for LDAP" -> List.of(PROVIDER + "ldap.");
            case "key for PAM" -> List.of(PROVIDER + "pam.");
            case "key for a proxy" -> List.of(PROVIDER + "header.");
            case "key in `calendar`" -> List.of(APP + "warm.calendar.NAME.", "pools.NAME.calendar.NAME.");
            default -> {
                assertThat(heading).matches("key in `[a-z]+`( of an app or an option)?");
                String section = heading.split("`", -1)[1] + ".";
                yield heading.endsWith("option") ? List.of(APP + section, OPTION + section) : List.of(APP + section);
            }
        };
    }

    private String defaultsOf(String path) {
        Setting<?> setting = Objects.requireNonNull(declared.get(path));
        return Stream.of(Defaults.values())
                .map(it -> "`" + String.valueOf(setting.defaultIn(it)).toLowerCase(Locale.ROOT) + "`")
                .collect(Collectors.joining(" | "));
    }

    private String withScope(SettingScope scope) {
        return list(setting -> setting.scope().equals(Optional.of(scope)));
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

    private static List<String> cells(String line) {
        return Stream.of(line.substring(1).split("\\|")).map(String::strip).toList();
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |";
    }
}
