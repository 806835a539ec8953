package org.carrel.compatibility;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Finds the accepted settings keys by loading settings files and checking which keys are reported as unknown.
///
/// In a key, `NAME` stands for a name that the administrator chooses. `NAME[a=b]` stands for such a name whose section
/// also contains `a: b`.
final class SettingsFacts {
    private static final String NO_KEY = "no-such-key";
    /// A report has at most 100 findings, and other errors need room too.
    private static final int KEYS_PER_FILE = 50;
    /// Sections whose keys depend on other keys.
    private static final Map<String, List<String>> VARIANTS = Map.of(
            "sign-in.providers.", List.of("NAME[kind=oidc]", "NAME[kind=ldap]", "NAME[kind=pam]", "NAME[kind=header]"));

    private static final Pattern DOT = Pattern.compile("\\.");
    private static final Pattern NEIGHBOR = Pattern.compile("([a-z-]+)=(\\w+)");
    private static final Pattern WORD = Pattern.compile("[a-z][a-z0-9-]*");

    private final Path file;
    private final Set<String> strictSections = new TreeSet<>();
    private final InterfaceFacts facts = new InterfaceFacts();

    private SettingsFacts(Path directory) {
        file = directory.resolve("carrel.yaml");
    }

    /// Returns the subset of the given keys that Carrel accepts.
    static InterfaceFacts among(Collection<String> keys, Path directory) throws IOException {
        SettingsFacts settings = new SettingsFacts(directory);
        for (String key : keys) settings.addIfAccepted(key);
        return settings.facts;
    }

    /// Finds all keys by trying every word from the first column of the guide's tables in every section.
    static InterfaceFacts discover(Path directory) throws IOException {
        SettingsFacts settings = new SettingsFacts(directory);
        settings.explore("", candidatesInGuide());
        return settings.facts;
    }

    /// @param section the section's path with a trailing dot, or empty for the top level
    private void explore(String section, Set<String> candidates) throws IOException {
        if (reportsUnknownKeys(section)) {
            for (String word : possibleKeys(section, candidates))
                if (addIfAccepted(section + word)) explore(section + word + ".", candidates);
        } else if (!section.matches(".*NAME[^.]*\\."))
            for (String name : VARIANTS.getOrDefault(section, List.of("NAME")))
                explore(section + name + ".", candidates);
    }

    /// Rules out most words with a few files, because a file for each word and section takes many minutes. One key can
    /// make another key unknown, so a word is ruled out only by a file in which every word is unknown.
    private Set<String> possibleKeys(String section, Set<String> candidates) throws IOException {
        Set<String> possible = new TreeSet<>(candidates);
        for (List<String> batch :
                candidates.stream().gather(Gatherers.windowFixed(KEYS_PER_FILE)).toList()) {
            Set<String> unknown = new TreeSet<>(batch);
            boolean hasShrunk = true;
            while (hasShrunk) hasShrunk = unknown.retainAll(unknownKeys(section, unknown));
            possible.removeAll(unknown);
        }
        return possible;
    }

    /// Records the key if it is accepted. The absence of an error counts only if a made-up key in the same section
    /// is reported as unknown.
    private boolean addIfAccepted(String key) throws IOException {
        int start = key.lastIndexOf('.') + 1;
        String section = key.substring(0, start);
        boolean accepted = !isUnknown(section, key.substring(start)) && reportsUnknownKeys(section);
        if (accepted) facts.add(key, "settings key");
        return accepted;
    }

    private boolean reportsUnknownKeys(String section) throws IOException {
        if (!strictSections.contains(section) && isUnknown(section, NO_KEY)) strictSections.add(section);
        return strictSections.contains(section);
    }

    private boolean isUnknown(String section, String word) throws IOException {
        return unknownKeys(section, Set.of(word)).contains(word);
    }

    private List<String> unknownKeys(String path, Set<String> keys) throws IOException {
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        ObjectNode section = settings;
        for (String part : DOT.splitAsStream(path).filter(it -> !it.isEmpty()).toList()) {
            ObjectNode inner = section.putObject(part.startsWith("NAME") ? "zzz" : part);
            NEIGHBOR.matcher(part).results().forEach(pair -> inner.put(pair.group(1), pair.group(2)));
            section = inner;
        }
        keys.forEach(section::putObject);
        Files.writeString(file, settings.toPrettyString()); // JSON is valid YAML.
        return EntryPoints.settingsProblems(file).stream()
                .filter(problem -> problem.startsWith("unknown key"))
                .map(problem -> problem.split("\"", -1)[1])
                .toList();
    }

    private static Set<String> candidatesInGuide() throws IOException {
        Set<String> candidates = new TreeSet<>();
        try (Stream<Path> pages = Files.list(Path.of("docs/guide"))) {
            for (Path page : pages.filter(Files::isRegularFile).toList())
                for (String line : Files.readAllLines(page))
                    if (line.startsWith("| `"))
                        WORD.matcher(line.split("\\|", -1)[1]).results().forEach(word -> candidates.add(word.group()));
        }
        return candidates;
    }
}
