package org.carrel.tools.importers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Items;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.cli.conversion.ImportResult.Notes;

/// Merges the YAML documents of one configuration file as Spring Boot does. Later documents override earlier ones key
/// by key, and lists are replaced as a whole. A document with `on-profile` applies only to the profiles that it names.
/// Source: Spring Boot, "Externalized Configuration".
final class SpringDocuments {
    /// The maximum number of times that two sections are merged. Without a limit, YAML aliases could cause an
    /// unbounded number of merges.
    private static final int MAX_MERGES = 20_000;

    private final Set<String> profiles = new LinkedHashSet<>();
    private final Notes notes;
    private int merges;

    /// @param chosen the active profiles, or empty for those that the file activates
    SpringDocuments(Set<String> chosen, Notes notes) {
        this.profiles.addAll(chosen);
        this.notes = notes;
    }

    /// @param documents at least one document
    Fields merge(List<Fields> documents) {
        if (profiles.isEmpty())
            for (Fields document : documents)
                if (condition(document).isEmpty())
                    splitValues(at(document, "spring", "profiles", "active")).forEach(profiles::add);
        Fields all = Fields.empty(documents.getFirst().where());
        for (Fields document : documents) {
            Optional<SettingsTree> condition = condition(document);
            if (condition.isEmpty() || matchesProfiles(splitValues(condition))) all = overlay(all, document);
            else
                notes.add(
                        condition.get().where(),
                        "the settings for the profile "
                                + SettingsTree.forDisplay(String.join(", ", splitValues(condition)))
                                + " were not imported; use --profile NAME to include them");
        }
        return all;
    }

    private static Optional<SettingsTree> condition(Fields document) {
        return at(document, "spring", "config", "activate", "on-profile")
                .or(() -> at(document, "spring", "profiles").filter(tree -> !(tree instanceof Fields)));
    }

    /// Returns whether any of the profile expressions matches. An expression is `name`, `!name`, or several of
    /// these joined by `&` or `|`.
    private boolean matchesProfiles(List<String> expressions) {
        return expressions.stream()
                .flatMap(word -> List.of(word.split("\\|")).stream())
                .anyMatch(all -> List.of(all.split("&")).stream()
                        .map(String::strip)
                        .allMatch(one -> one.startsWith("!")
                                ? !profiles.contains(one.substring(1).strip())
                                : profiles.contains(one)));
    }

    private static List<String> splitValues(Optional<SettingsTree> tree) {
        List<String> values = new ArrayList<>();
        for (SettingsTree part : tree.map(it -> it instanceof Items items ? items.items() : List.of(it))
                .orElse(List.of()))
            if (part instanceof Text text)
                for (String word : text.value().split(",")) if (!word.isBlank()) values.add(word.strip());
        return values;
    }

    private static Optional<SettingsTree> at(Fields document, String... path) {
        return new SpringPlaceholders(document).find(String.join(".", path));
    }

    private Fields overlay(Fields low, Fields high) {
        Map<String, String> written = new HashMap<>();
        Map<String, SettingsTree> values = new LinkedHashMap<>();
        Map<String, SourcePosition> positions = new LinkedHashMap<>();
        for (Fields part : List.of(low, high))
            part.values().forEach((key, value) -> {
                String name = written.computeIfAbsent(SpringSection.normalizeKey(key), _ -> key);
                SettingsTree all = values.get(name) instanceof Fields before
                                && value instanceof Fields more
                                && ++merges < MAX_MERGES
                        ? overlay(before, more)
                        : value;
                values.put(name, all);
                positions.put(name, part.keyPositions().getOrDefault(key, value.where()));
            });
        return new Fields(high.where(), values, positions);
    }
}
