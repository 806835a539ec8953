package org.carrel.tools.importers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlWriter;
import org.carrel.cli.conversion.ImportResult.Notes;
import org.carrel.config.AppReader;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Container;

/// Converts the `parameters` of a ShinyProxy app to Carrel's `choices`. Each parameter becomes a choice, and each of
/// its values becomes an option.
///
/// A ShinyProxy setting, such as `container-image`, can refer to a parameter through an expression. To find an option's
/// settings, this class replaces such expressions with the option's value. Source: ShinyProxy documentation, "App
/// Parameters".
final class ShinyProxyParameters {
    private static final Pattern PARAMETER_EXPRESSION = Pattern.compile("#\\{\\s*proxy\\.getRuntimeObject\\(['\"]"
            + "SHINYPROXY_PARAMETERS['\"]\\)\\.getValue\\(['\"]([^'\"]+)['\"]\\)\\s*}");
    private static final String ENV_PREFIX = "env ";

    /// @param value the text that is substituted into the ShinyProxy app's settings
    /// @param groups the groups that may select the value. If `groups` and `users` are both empty, every user may
    ///     select it
    private record Value(String value, String title, Set<String> groups, Set<String> users) {
        boolean isUnrestricted() {
            return groups.isEmpty() && users.isEmpty();
        }

        String option() {
            String option = value.replaceAll("[^A-Za-z0-9_.-]+", "-").replaceAll("^[^A-Za-z0-9]+", "");
            return option.substring(0, Math.min(60, option.length()));
        }
    }

    /// @param values the values that users can select. The first value is available to all users
    private record Parameter(String id, String name, String title, List<Value> values) {}

    private final List<Parameter> parameters = new ArrayList<>();
    private final Notes notes;

    /// @param section the app's `parameters` section
    ShinyProxyParameters(SpringSection section, Notes notes) {
        this.notes = notes;
        List<SpringSection> definitions = section.sections("definitions");
        Map<String, Map<String, Value>> allowed = allowed(section.sections("value-sets"), definitions);
        for (SpringSection definition : definitions) read(definition, allowed);
    }

    private void read(SpringSection definition, Map<String, Map<String, Value>> allowed) {
        SourcePosition where = definition.where();
        String id = definition.text("id").orElse("");
        String name = id.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        Map<String, String> titles = new HashMap<>();
        for (SpringSection named : definition.sections("value-names"))
            titles.put(named.text("value").orElse(""), named.text("name").orElse(""));
        Optional<String> first = definition.text("default-value");
        List<Value> values = new ArrayList<>();
        for (Value value : allowed.getOrDefault(id, Map.of()).values()) {
            String title = titles.getOrDefault(value.value(), value.value());
            Value titled =
                    new Value(value.value(), ShinyProxyApps.toPlainLine(title, 80), value.groups(), value.users());
            boolean isFirst = first.map(value.value()::equals).orElse(values.isEmpty());
            if (titled.isUnrestricted()
                    && (isFirst || !values.isEmpty() && !values.getFirst().isUnrestricted())) values.addFirst(titled);
            else values.add(titled);
        }
        boolean isValid = Choice.isName(name)
                && parameters.size() < Choices.MAX_CHOICES
                && !values.isEmpty()
                && values.size() <= Choice.MAX_OPTIONS
                && values.getFirst().isUnrestricted()
                && values.stream().map(Value::option).distinct().allMatch(Choice::isOption)
                && values.stream().map(Value::option).distinct().count() == values.size();
        if (isValid)
            parameters.add(new Parameter(
                    id,
                    name,
                    ShinyProxyApps.toPlainLine(definition.text("display-name").orElse(id), 80),
                    values));
        else
            notes.add(
                    where,
                    "the parameter " + SettingsTree.forDisplay(id)
                            + " was not imported. Add it to the app's `choices` setting. In that"
                            + " setting, the first option must be available to all users");
    }

    /// Returns the values that the app's `value-sets` allow, keyed by parameter ID and then by the value's text.
    /// Each parameter's values are in file order.
    private Map<String, Map<String, Value>> allowed(List<SpringSection> sets, List<SpringSection> definitions) {
        Map<String, Map<String, Value>> allowed = new HashMap<>();
        if (sets.size() > 1 && definitions.size() > 1)
            notes.add(
                    sets.get(1).where(),
                    "restrictions on combinations of parameter values were not imported, so users can choose any"
                            + " combination");
        for (SpringSection set : sets) {
            SpringSection access = set.section("access-control");
            boolean isLimited = access.has("groups") || access.has("users") || access.has("expression");
            Set<String> groups = new LinkedHashSet<>();
            access.texts("groups").forEach(group -> ShinyProxyApps.group(group).ifPresent(groups::add));
            Set<String> users = new LinkedHashSet<>(access.texts("users"));
            // If the access rule cannot be converted, allow only administrators.
            if (isLimited && groups.isEmpty() && users.isEmpty()) groups.add(ShinyProxyApps.ADMIN);
            set.namedLists("values").forEach((id, values) -> {
                for (String value : values)
                    allowed.computeIfAbsent(id, _ -> new LinkedHashMap<>())
                            .merge(value, new Value(value, value, groups, users), ShinyProxyParameters::union);
            });
        }
        return allowed;
    }

    private static Value union(Value one, Value other) {
        if (one.isUnrestricted()) return one;
        if (other.isUnrestricted()) return other;
        Set<String> groups = new LinkedHashSet<>(one.groups());
        groups.addAll(other.groups());
        Set<String> users = new LinkedHashSet<>(one.users());
        users.addAll(other.users());
        return new Value(one.value(), one.title(), groups, users);
    }

    /// Returns the app's settings with every parameter set to its default value.
    SpringSection withDefaults(SpringSection spec) {
        return spec.with(text -> substitute(text, Map.of()), notes);
    }

    private String substitute(String text, Map<String, String> chosen) {
        return PARAMETER_EXPRESSION
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(parameters.stream()
                        .filter(parameter -> parameter.id().equals(found.group(1)))
                        .map(parameter -> chosen.getOrDefault(
                                parameter.id(), parameter.values().getFirst().value()))
                        .findFirst()
                        .orElse(found.group())));
    }

    /// @param spec the app's original settings, with unresolved parameter expressions
    void write(YamlWriter yaml, SpringSection spec) {
        if (parameters.isEmpty()) return;
        Map<String, String> defaults = settings(spec, Map.of());
        yaml.open("choices");
        for (Parameter parameter : parameters) {
            yaml.open(parameter.name()).value("title", parameter.title()).open("options");
            for (Value value : parameter.values()) {
                yaml.open(value.option()).value("title", value.title());
                if (!value.groups().isEmpty()) yaml.list("groups", value.groups());
                if (!value.users().isEmpty()) yaml.list("users", value.users());
                Map<String, String> changed = settings(spec, Map.of(parameter.id(), value.value()));
                changed.entrySet().removeAll(defaults.entrySet());
                write(yaml, changed);
                yaml.close();
            }
            yaml.close().close();
        }
        yaml.close();
    }

    private static void write(YamlWriter yaml, Map<String, String> changed) {
        Map<String, String> environment = new LinkedHashMap<>();
        changed.forEach((key, value) -> {
            if (key.startsWith(ENV_PREFIX)) environment.put(key.substring(ENV_PREFIX.length()), value);
            else yaml.value(key, value);
        });
        if (!environment.isEmpty()) yaml.map("env", environment);
    }

    /// Evaluates the app's image, memory, CPU and environment settings with the `chosen` parameter values. The
    /// result uses Carrel's settings keys. An environment variable has a key of the form `env NAME`.
    private Map<String, String> settings(SpringSection spec, Map<String, String> chosen) {
        // Discard the notes, because the same problems are already reported for the app itself.
        SpringSection with = spec.with(text -> substitute(text, chosen), new Notes(""));
        Map<String, String> settings = new LinkedHashMap<>();
        with.rawText("container-image")
                .map(Text::value)
                .filter(Container::isImage)
                .ifPresent(image -> settings.put("image", image));
        Optional<Long> memoryLimit = with.text("container-memory-limit")
                .or(() -> with.text("container-memory"))
                .flatMap(ShinyProxyApps::bytes);
        Optional<Long> request = with.text("container-memory-request").flatMap(ShinyProxyApps::bytes);
        settings.put("memory", Quantities.format(ShinyProxyApps.reservedMemory(request, memoryLimit)));
        memoryLimit.ifPresent(limit -> settings.put("memory-limit", Quantities.format(limit)));
        with.text("container-cpu-request")
                .flatMap(ShinyProxyApps::cores)
                .ifPresent(share -> settings.put("cpu", share));
        with.text("container-cpu-limit")
                .flatMap(ShinyProxyApps::cores)
                .ifPresent(limit -> settings.put("cpu-limit", limit));
        with.namedTexts("container-env").forEach((name, text) -> {
            String value = text.value();
            boolean isOpen = !value.contains("#{") && !value.contains("${") && !ShinyProxyApps.isSecret(name, value);
            if (isOpen && AppReader.isVariable(name)) settings.put(ENV_PREFIX + name, value);
        });
        return settings;
    }
}
