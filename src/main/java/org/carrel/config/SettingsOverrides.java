package org.carrel.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.Suggestion;
import org.carrel.base.yaml.YamlTreeParser;

/// Applies environment variables and command-line flags to the parsed settings file. Flags override variables, which
/// override the file, which overrides the defaults.
///
/// For example, `CARREL_NODE_CAPACITY_MEMORY` sets `node.capacity.memory`. A value that starts with `[` or `{` is
/// parsed as YAML. `CARREL_APPS_MY_ENGINE_KIND` creates the app `my-engine` if the file has no matching app.
final class SettingsOverrides {
    static final String PREFIX = "CARREL_";

    private static final Pattern KIND_OF_APP = Pattern.compile("CARREL_APPS_([A-Z0-9][A-Z0-9_]*)_KIND");

    /// Carrel's environment variables that are not settings. They are used by the launcher script, the command line
    /// and sessions.
    private static final Set<String> NON_SETTING_VARIABLES = Set.of(
            "CARREL_JAVA_HOME",
            "CARREL_JAVA_OPTIONS",
            "CARREL_MAVEN_OPTIONS",
            "CARREL_JDK_PLACES",
            "CARREL_MEMINFO",
            "CARREL_CGROUP",
            "CARREL_CONFIG",
            "CARREL_LOG_LEVEL",
            "CARREL_CA",
            "CARREL_URL",
            "CARREL_TOKEN",
            "CARREL_TOKEN_FILE",
            "CARREL_SESSION",
            "CARREL_OIDC_ACCESS_TOKEN_FILE");

    private final SettingsReport.Collector findings;

    private final List<String> globalPaths;
    private final List<String> appKeys;

    SettingsOverrides(SettingsSchema schema, SettingsReport.Collector findings) {
        this.globalPaths = paths(schema);
        this.appKeys = schema.apps().children().stream().map(Setting::key).toList();
        this.findings = findings;
    }

    /// Returns the dotted paths that can be overridden, except those of apps, which contain names from the file.
    static List<String> paths(SettingsSchema schema) {
        return schema.topLevel().paths(it -> !it.isSection()).stream()
                .filter(path -> !path.equals(AppKeys.APPS.key()))
                .toList();
    }

    Fields applyEnvironment(Fields file, Map<String, String> environment) {
        Fields tree = withNewApps(file, environment);
        Map<String, List<List<String>>> known = variables(tree);
        Fields result = tree;
        for (String name : environment.keySet().stream().sorted().toList()) {
            if (!name.startsWith(PREFIX) || NON_SETTING_VARIABLES.contains(name)) continue;
            List<List<String>> paths = known.getOrDefault(name, List.of());
            if (paths.isEmpty())
                findings.warning(SourcePosition.of(name), "unknown setting" + hint(name, known.keySet()));
            else if (paths.size() > 1)
                findings.error(
                        SourcePosition.of(name),
                        "this environment variable is ambiguous: it could mean " + String.join(" or ", dotted(paths))
                                + "; set the value in the settings file, or with the option --"
                                + dotted(paths).getFirst());
            else result = result.with(paths.getFirst(), value(environment.getOrDefault(name, ""), name));
        }
        return result;
    }

    /// Adds the apps that are defined only by environment variables. The app's name must start with a letter or
    /// digit, as every app ID does.
    private Fields withNewApps(Fields file, Map<String, String> environment) {
        Map<String, List<List<String>>> known = variables(file);
        Fields tree = file;
        for (String name : environment.keySet().stream().sorted().toList()) {
            Matcher kind = KIND_OF_APP.matcher(name);
            if (known.containsKey(name) || !kind.matches()) continue;
            String app = kind.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
            tree = tree.with(List.of("apps", app, "kind"), value(environment.getOrDefault(name, ""), name));
        }
        return tree;
    }

    private static List<String> dotted(List<List<String>> paths) {
        return paths.stream().map(path -> String.join(".", path)).toList();
    }

    /// @param flags the values, keyed by the dotted path of the setting; messages refer to a flag as `--path`
    Fields applyFlags(Fields tree, Map<String, String> flags) {
        Set<String> known = new java.util.LinkedHashSet<>(globalPaths);
        variables(tree).values().forEach(paths -> known.addAll(dotted(paths)));
        Fields result = tree;
        for (Map.Entry<String, String> flag : flags.entrySet()) {
            SourcePosition sourcePosition = SourcePosition.of("--" + flag.getKey());
            if (!known.contains(flag.getKey()))
                findings.error(sourcePosition, "unknown setting" + Suggestion.hint(flag.getKey(), known));
            else
                result = result.with(
                        List.of(flag.getKey().split("\\.")), value(flag.getValue(), sourcePosition.source()));
        }
        return result;
    }

    static String variableOf(List<String> path) {
        return PREFIX + String.join("_", path).toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /// Maps each variable name to the settings that it can refer to. A variable is ambiguous only if two app names
    /// differ solely in `-` and `_`.
    private Map<String, List<List<String>>> variables(Fields tree) {
        Map<String, List<List<String>>> variables = new LinkedHashMap<>();
        if (tree.get("apps").orElse(tree) instanceof Fields apps && apps != tree)
            for (String app : apps.values().keySet())
                for (String key : appKeys) {
                    List<String> path = List.of("apps", app, key);
                    variables
                            .computeIfAbsent(variableOf(path), name -> new ArrayList<>())
                            .add(path);
                }
        // Add the global settings last, so that an app cannot shadow one of them.
        for (String path : globalPaths) {
            List<String> keys = List.of(path.split("\\."));
            variables.put(variableOf(keys), List.of(keys));
        }
        return variables;
    }

    private static String hint(String name, Set<String> known) {
        String lower = name.toLowerCase(Locale.ROOT);
        Map<String, String> byLower = new LinkedHashMap<>();
        known.forEach(variable -> byLower.put(variable.toLowerCase(Locale.ROOT), variable));
        return Suggestion.closest(lower, byLower.keySet())
                .map(closest -> "; did you mean " + byLower.getOrDefault(closest, closest) + "?")
                .orElse("");
    }

    private SettingsTree value(String text, String source) {
        String word = text.strip();
        if (word.startsWith("[") || word.startsWith("{")) {
            Optional<SettingsTree> tree = YamlTreeParser.document(word, source, findings);
            if (tree.isPresent()) return tree.get();
        }
        return new Text(SourcePosition.of(source), word, true);
    }
}
