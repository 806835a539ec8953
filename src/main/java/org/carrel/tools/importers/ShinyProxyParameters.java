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
import org.carrel.config.AppReader;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Container;
import org.carrel.tools.importers.ImportResult.Notes;

/// What users choose there when an app starts, its `parameters`, said as our `choices`. An app's settings hold them as
/// expressions; what these come to for a value stands at its option here. Source: ShinyProxy documentation, "App
/// Parameters".
final class ShinyProxyParameters {
    private static final Pattern CHOSEN = Pattern.compile("#\\{\\s*proxy\\.getRuntimeObject\\(['\"]"
            + "SHINYPROXY_PARAMETERS['\"]\\)\\.getValue\\(['\"]([^'\"]+)['\"]\\)\\s*}");
    private static final String ENV = "env ";

    /// @param value  as the app's settings use it there
    /// @param groups who may take it; with no user either: everybody
    private record Value(String value, String title, Set<String> groups, Set<String> users) {
        boolean isEverybodys() {
            return groups.isEmpty() && users.isEmpty();
        }

        String option() {
            String option = value.replaceAll("[^A-Za-z0-9_.-]+", "-").replaceAll("^[^A-Za-z0-9]+", "");
            return option.substring(0, Math.min(60, option.length()));
        }
    }

    /// @param values the first one is everybody's
    private record Parameter(String id, String name, String title, List<Value> values) {}

    private final List<Parameter> parameters = new ArrayList<>();
    private final Notes notes;

    /// @param section `parameters` of an app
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
            Value titled = new Value(value.value(), ShinyProxyApps.cut(title, 80), value.groups(), value.users());
            boolean isFirst = first.map(value.value()::equals).orElse(values.isEmpty());
            if (titled.isEverybodys()
                    && (isFirst || !values.isEmpty() && !values.getFirst().isEverybodys())) values.addFirst(titled);
            else values.add(titled);
        }
        boolean fits = Choice.isName(name)
                && parameters.size() < Choices.MOST
                && !values.isEmpty()
                && values.size() <= Choice.OPTIONS_MOST
                && values.getFirst().isEverybodys()
                && values.stream().map(Value::option).distinct().allMatch(Choice::isOption)
                && values.stream().map(Value::option).distinct().count() == values.size();
        if (fits)
            parameters.add(new Parameter(
                    id, name, ShinyProxyApps.cut(definition.text("display-name").orElse(id), 80), values));
        else
            notes.add(
                    where,
                    "the parameter " + SettingsTree.shown(id)
                            + " was not imported. Add it to the app's `choices` setting. In that"
                            + " setting, the first option must be available to all users");
    }

    /// By the id of the parameter and by value, in their order.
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
            // whoever can't be named is shut out, not let in
            if (isLimited && groups.isEmpty() && users.isEmpty()) groups.add(ShinyProxyApps.ADMIN);
            set.sectionOfNames("values").forEach((id, values) -> {
                for (String value : values)
                    allowed.computeIfAbsent(id, _ -> new LinkedHashMap<>())
                            .merge(value, new Value(value, value, groups, users), ShinyProxyParameters::either);
            });
        }
        return allowed;
    }

    private static Value either(Value one, Value other) {
        if (one.isEverybodys()) return one;
        if (other.isEverybodys()) return other;
        Set<String> groups = new LinkedHashSet<>(one.groups());
        groups.addAll(other.groups());
        Set<String> users = new LinkedHashSet<>(one.users());
        users.addAll(other.users());
        return new Value(one.value(), one.title(), groups, users);
    }

    /// The app as it is where nobody chooses.
    SpringSection usual(SpringSection spec) {
        return spec.with(text -> filled(text, Map.of()), notes);
    }

    private String filled(String text, Map<String, String> chosen) {
        return CHOSEN.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(parameters.stream()
                        .filter(parameter -> parameter.id().equals(found.group(1)))
                        .map(parameter -> chosen.getOrDefault(
                                parameter.id(), parameter.values().getFirst().value()))
                        .findFirst()
                        .orElse(found.group())));
    }

    /// @param spec as it stands there
    void write(YamlText yaml, SpringSection spec) {
        if (parameters.isEmpty()) return;
        Map<String, String> usual = settings(spec, Map.of());
        yaml.open("choices");
        for (Parameter parameter : parameters) {
            yaml.open(parameter.name()).value("title", parameter.title()).open("options");
            for (Value value : parameter.values()) {
                yaml.open(value.option()).value("title", value.title());
                if (!value.groups().isEmpty()) yaml.list("groups", value.groups());
                if (!value.users().isEmpty()) yaml.list("users", value.users());
                Map<String, String> changed = settings(spec, Map.of(parameter.id(), value.value()));
                changed.entrySet().removeAll(usual.entrySet());
                write(yaml, changed);
                yaml.close();
            }
            yaml.close().close();
        }
        yaml.close();
    }

    private static void write(YamlText yaml, Map<String, String> changed) {
        Map<String, String> environment = new LinkedHashMap<>();
        changed.forEach((key, value) -> {
            if (key.startsWith(ENV)) environment.put(key.substring(ENV.length()), value);
            else yaml.value(key, value);
        });
        if (!environment.isEmpty()) yaml.map("env", environment);
    }

    /// What an option can change here, by our keys; variables behind `env `.
    private Map<String, String> settings(SpringSection spec, Map<String, String> chosen) {
        // what is wrong with them is told once, of the app
        SpringSection with = spec.with(text -> filled(text, chosen), new Notes(""));
        Map<String, String> settings = new LinkedHashMap<>();
        with.unfinishedText("container-image")
                .map(Text::value)
                .filter(Container::isImage)
                .ifPresent(image -> settings.put("image", image));
        Optional<Long> most = with.text("container-memory-limit")
                .or(() -> with.text("container-memory"))
                .flatMap(ShinyProxyApps::bytes);
        Optional<Long> request = with.text("container-memory-request").flatMap(ShinyProxyApps::bytes);
        settings.put("memory", Quantities.words(ShinyProxyApps.counted(request, most)));
        most.ifPresent(limit -> settings.put("memory-limit", Quantities.words(limit)));
        with.text("container-cpu-request")
                .flatMap(ShinyProxyApps::cores)
                .ifPresent(share -> settings.put("cpu", share));
        with.text("container-cpu-limit")
                .flatMap(ShinyProxyApps::cores)
                .ifPresent(limit -> settings.put("cpu-limit", limit));
        with.named("container-env").forEach((name, text) -> {
            String value = text.value();
            boolean isOpen = !value.contains("#{") && !value.contains("${") && !ShinyProxyApps.isSecret(name, value);
            if (isOpen && AppReader.isVariable(name)) settings.put(ENV + name, value);
        });
        return settings;
    }
}
