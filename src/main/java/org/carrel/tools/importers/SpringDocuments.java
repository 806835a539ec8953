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
import org.carrel.tools.importers.ImportResult.Notes;

/// The documents of one file of settings, laid over each other as Spring Boot does: later ones go over earlier ones key
/// by key, a list as a whole, and one with `on-profile` counts for its profiles only (Spring Boot, "Externalized
/// Configuration").
final class SpringDocuments {
    /// sections laid over others; aliases could make any number of them
    private static final int MERGES_MOST = 20_000;

    private final Set<String> profiles = new LinkedHashSet<>();
    private final Notes notes;
    private int merges;

    /// @param chosen profiles; none: those the file itself makes active
    SpringDocuments(Set<String> chosen, Notes notes) {
        this.profiles.addAll(chosen);
        this.notes = notes;
    }

    /// @param documents at least one
    Fields together(List<Fields> documents) {
        if (profiles.isEmpty())
            for (Fields document : documents)
                if (condition(document).isEmpty())
                    words(at(document, "spring", "profiles", "active")).forEach(profiles::add);
        Fields all = Fields.empty(documents.getFirst().where());
        for (Fields document : documents) {
            Optional<SettingsTree> condition = condition(document);
            if (condition.isEmpty() || holds(words(condition))) all = over(all, document);
            else
                notes.add(
                        condition.get().where(),
                        "the settings for the profile " + SettingsTree.shown(String.join(", ", words(condition)))
                                + " were not imported; use --profile NAME to include them");
        }
        return all;
    }

    private static Optional<SettingsTree> condition(Fields document) {
        return at(document, "spring", "config", "activate", "on-profile")
                .or(() -> at(document, "spring", "profiles").filter(tree -> !(tree instanceof Fields)));
    }

    /// @param words each `name`, `!name`, or several joined by `&` or `|`; one that holds is enough
    private boolean holds(List<String> words) {
        return words.stream()
                .flatMap(word -> List.of(word.split("\\|")).stream())
                .anyMatch(all -> List.of(all.split("&")).stream()
                        .map(String::strip)
                        .allMatch(one -> one.startsWith("!")
                                ? !profiles.contains(one.substring(1).strip())
                                : profiles.contains(one)));
    }

    private static List<String> words(Optional<SettingsTree> tree) {
        List<String> words = new ArrayList<>();
        for (SettingsTree part : tree.map(it -> it instanceof Items items ? items.items() : List.of(it))
                .orElse(List.of()))
            if (part instanceof Text text)
                for (String word : text.value().split(",")) if (!word.isBlank()) words.add(word.strip());
        return words;
    }

    private static Optional<SettingsTree> at(Fields document, String... path) {
        return new SpringAnswers(document).find(String.join(".", path));
    }

    private Fields over(Fields low, Fields high) {
        Map<String, String> written = new HashMap<>();
        Map<String, SettingsTree> values = new LinkedHashMap<>();
        Map<String, SourcePosition> places = new LinkedHashMap<>();
        for (Fields part : List.of(low, high))
            part.values().forEach((key, value) -> {
                String name = written.computeIfAbsent(SpringSection.plain(key), _ -> key);
                SettingsTree all = values.get(name) instanceof Fields before
                                && value instanceof Fields more
                                && ++merges < MERGES_MOST
                        ? over(before, more)
                        : value;
                values.put(name, all);
                places.put(name, part.keyWhere().getOrDefault(key, value.where()));
            });
        return new Fields(high.where(), values, places);
    }
}
