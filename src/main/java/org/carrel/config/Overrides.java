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
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.Suggestion;
import org.carrel.base.yaml.YamlTree;

/// Lays variables and flags over the file's tree: default < file < environment < flag. A setting `node.capacity.memory`
/// is `CARREL_NODE_CAPACITY_MEMORY` in the environment. A value that begins with `[` or `{` is read as YAML.
/// `CARREL_APPS_MY_ENGINE_KIND` makes the app `my-engine` where the file has none that could be meant.
final class Overrides {
    static final String PREFIX = "CARREL_";

    private static final Pattern KIND_OF_APP = Pattern.compile("CARREL_APPS_([A-Z0-9][A-Z0-9_]*)_KIND");

    /// every key but those of apps, which depend on the file
    static final List<String> PATHS = List.of(
            "listen",
            "hosts",
            "public-url",
            "sessions.accounts",
            "sessions.domain",
            "sessions.logs",
            "sessions.pam-service",
            "sessions.syslog",
            "sign-in.file",
            "sign-in.providers",
            "node.name",
            "node.capacity.memory",
            "node.capacity.cpu",
            "node.capacity.gpus",
            "node.capacity.sessions",
            "node.capacity.starts",
            "node.roles",
            "node.labels",
            "node.docker.socket",
            "node.docker.images",
            "node.docker.login",
            "cluster.name",
            "cluster.key",
            "cluster.address",
            "cluster.door",
            "cluster.port",
            "cluster.peers",
            "cluster.peers-file",
            "cluster.mdns",
            "cluster.strategy",
            "cluster.elsewhere-after",
            "cluster.web.door",
            "cluster.web.doors",
            "compat",
            "faces.default-url",
            "faces.maat.listen",
            "faces.maat.process",
            "faces.maat.processes-per-user",
            "faces.maat.request-life",
            "faces.maat.from",
            "faces.picluster.original-format",
            "faces.picluster.from",
            "limits.head-bytes",
            "limits.headers",
            "limits.connections",
            "limits.connections-per-address",
            "limits.head-timeout",
            "limits.body-silence",
            "limits.keep-alive",
            "limits.connect-timeout",
            "limits.answer-silence",
            "limits.page-body",
            "limits.websocket-frame",
            "limits.log",
            "limits.disk-reserve",
            "limits.visitors",
            "limits.visitors-per-address",
            "drain",
            "upgrade-drain",
            "log",
            "insecure",
            "tls.certificate",
            "tls.key",
            "trusted-proxies",
            "apps-directory",
            "state-directory",
            "run-directory",
            "ledger.keep",
            "ledger.database",
            "ledger.user",
            "ledger.password-file",
            "ledger.prices.core-hour",
            "ledger.prices.gib-hour",
            "notify.webhook",
            "notify.webhook-format",
            "notify.mail",
            "mail.server",
            "mail.require-tls",
            "mail.from",
            "mail.user",
            "mail.password-file",
            "mail.ca-file",
            "mail.oauth.token-url",
            "mail.oauth.client-id",
            "mail.oauth.scope",
            "backup.to",
            "backup.recipient",
            "backup.at",
            "backup.every",
            "backup.keep",
            "publishing.users",
            "publishing.groups",
            "publishing.memory",
            "publishing.memory-limit",
            "publishing.start-timeout",
            "publishing.size",
            "publishing.build-timeout",
            "publishing.build-memory",
            "publishing.cran",
            "publishing.pypi",
            "homes.shared",
            "homes.replicas.every",
            "homes.replicas.bandwidth",
            "homes.replicas.free-percent",
            "portal.name",
            "portal.logo",
            "portal.color",
            "portal.languages",
            "portal.contact",
            "notices",
            "groups");

    /// variables of ours that are no settings: of the script, of the command line, of sessions
    private static final Set<String> OTHERS = Set.of(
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

    Overrides(SettingsReport.Collector findings) {
        this.findings = findings;
    }

    Fields environment(Fields file, Map<String, String> environment) {
        Fields tree = withNewApps(file, environment);
        Map<String, List<List<String>>> known = variables(tree);
        Fields over = tree;
        for (String name : environment.keySet().stream().sorted().toList()) {
            if (!name.startsWith(PREFIX) || OTHERS.contains(name)) continue;
            List<List<String>> paths = known.getOrDefault(name, List.of());
            if (paths.isEmpty())
                findings.warning(SourcePosition.of(name), "unknown setting" + hint(name, known.keySet()));
            else if (paths.size() > 1)
                findings.error(
                        SourcePosition.of(name),
                        "this environment variable is ambiguous: it could mean " + String.join(" or ", dotted(paths))
                                + "; set the value in the settings file, or with the option --"
                                + dotted(paths).getFirst());
            else over = over.with(paths.getFirst(), value(environment.getOrDefault(name, ""), name));
        }
        return over;
    }

    /// Apps that the environment alone tells of. A letter or digit or more, since an id begins with one.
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

    /// @param flags dotted path of the setting to its value, named in messages as `--path`
    Fields flags(Fields tree, Map<String, String> flags) {
        Set<String> known = new java.util.LinkedHashSet<>(PATHS);
        variables(tree).values().forEach(paths -> known.addAll(dotted(paths)));
        Fields over = tree;
        for (Map.Entry<String, String> flag : flags.entrySet()) {
            SourcePosition sourcePosition = SourcePosition.of("--" + flag.getKey());
            if (!known.contains(flag.getKey()))
                findings.error(sourcePosition, "unknown setting" + Suggestion.hint(flag.getKey(), known));
            else over = over.with(List.of(flag.getKey().split("\\.")), value(flag.getValue(), sourcePosition.source()));
        }
        return over;
    }

    static String variableOf(List<String> path) {
        return PREFIX + String.join("_", path).toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /// What each variable can mean: one thing, but where names of apps differ in `-` and `_` alone.
    private static Map<String, List<List<String>>> variables(Fields tree) {
        Map<String, List<List<String>>> variables = new LinkedHashMap<>();
        if (tree.get("apps").orElse(tree) instanceof Fields apps && apps != tree)
            for (String app : apps.values().keySet())
                for (String key : AppReader.KEYS) {
                    List<String> path = List.of("apps", app, key);
                    variables
                            .computeIfAbsent(variableOf(path), name -> new ArrayList<>())
                            .add(path);
                }
        // after the apps: no app can hide a setting
        for (String path : PATHS) {
            List<String> keys = List.of(path.split("\\."));
            variables.put(variableOf(keys), List.of(keys));
        }
        return variables;
    }

    private static String hint(String name, Set<String> known) {
        String lower = name.toLowerCase(Locale.ROOT);
        Map<String, String> byLower = new LinkedHashMap<>();
        known.forEach(variable -> byLower.put(variable.toLowerCase(Locale.ROOT), variable));
        return Suggestion.to(lower, byLower.keySet())
                .map(near -> "; did you mean " + byLower.getOrDefault(near, near) + "?")
                .orElse("");
    }

    private SettingsTree value(String text, String source) {
        String word = text.strip();
        if (word.startsWith("[") || word.startsWith("{")) {
            Optional<SettingsTree> tree = YamlTree.document(word, source, findings);
            if (tree.isPresent()) return tree.get();
        }
        return new Text(SourcePosition.of(source), word, true);
    }
}
