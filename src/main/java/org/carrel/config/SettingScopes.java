package org.carrel.config;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Text;

/// Assigns a [SettingScope] to every key of one settings tree. A rule covers a dotted path and everything below it, and
/// the longest matching rule wins.
final class SettingScopes {

    private final Fields tree;
    private final Map<String, SettingScope> rules = new HashMap<>();

    SettingScopes(SettingsSchema schema, Fields tree) {
        this.tree = tree;
        schema.topLevel()
                .byPath()
                .forEach((path, setting) -> setting.scope().ifPresent(scope -> rules.put(path, scope)));
        schema.sections().forEach(section -> rules.putAll(section.conditionalScopes(tree)));
        Fields apps = tree.section("apps");
        // Root reads the key of an attached RStudio Server, and the starter connects to its socket.
        for (String app : apps.values().keySet())
            if (apps.section(app).get(AppKeys.RSERVER.key()).isPresent()) rules.put("apps." + app, SettingScope.LOCAL);
        Fields providers = tree.section("sign-in").section("providers");
        for (String name : providers.values().keySet())
            addProvider("sign-in.providers." + name, providers.section(name));
    }

    private void addProvider(String path, Fields provider) {
        switch (provider.get("kind").orElse(provider) instanceof Text kind ? kind.value() : "") {
            // The PAM helper runs as root.
            case "pam" -> rules.put(path, SettingScope.LOCAL);
            // Agents must know whether sessions receive tokens, but never contact the provider.
            case "oidc" -> rules.put(path + "." + OidcSettings.CLIENT_SECRET_FILE, SettingScope.GATEWAYS);
            default -> rules.put(path, SettingScope.GATEWAYS);
        }
    }

    /// Returns the scope of a dotted path, or empty if no rule covers the path.
    Optional<SettingScope> of(String path) {
        int dot = path.lastIndexOf('.');
        return Optional.ofNullable(rules.get(path)).or(() -> dot < 0 ? Optional.empty() : of(path.substring(0, dot)));
    }

    /// Returns the settings that a node with or without the gateway role takes from a revision. Unknown keys are
    /// included, so that an older node rejects them instead of ignoring them.
    Fields shared(boolean isGateway) {
        return select(tree, "", path -> switch (of(path).orElse(SettingScope.SHARED)) {
            case LOCAL -> false;
            case SHARED -> true;
            case GATEWAYS -> isGateway;
        });
    }

    /// Returns `shared` with this tree's local settings added.
    Fields addLocalTo(Fields shared) {
        return merge(shared, select(tree, "", path -> of(path).orElse(SettingScope.LOCAL) == SettingScope.LOCAL), "");
    }

    private Fields select(Fields section, String prefix, Predicate<String> isWanted) {
        Map<String, SettingsTree> selected = new LinkedHashMap<>();
        section.values().forEach((key, value) -> {
            String path = prefix + key;
            if (hasRulesBelow(path) && (value instanceof Fields || value instanceof Text text && text.isNull())) {
                Fields inner = select(section.section(key), path + ".", isWanted);
                if (!inner.values().isEmpty()) selected.put(key, inner);
            } else if (isWanted.test(path)) selected.put(key, value);
        });
        return new Fields(section.where(), selected, section.keyPositions());
    }

    private Fields merge(Fields shared, Fields local, String prefix) {
        Fields merged = shared;
        for (var entry : local.values().entrySet()) {
            String key = entry.getKey();
            merged = merged.with(
                    key,
                    entry.getValue() instanceof Fields inner && hasRulesBelow(prefix + key)
                            ? merge(shared.section(key), inner, prefix + key + ".")
                            : entry.getValue());
        }
        return merged;
    }

    private boolean hasRulesBelow(String path) {
        String prefix = path + ".";
        return rules.keySet().stream().anyMatch(rule -> rule.startsWith(prefix));
    }
}
