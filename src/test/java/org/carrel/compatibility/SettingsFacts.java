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
import java.util.stream.Stream;

/// Settings keys, found by reading settings files and seeing which keys are reported as unknown. In a key, `NAME`
/// stands for a name that the administrator chooses, and `NAME[a=b]` for one whose section also contains `a: b`.
final class SettingsFacts {
    private static final String NO_KEY = "no-such-key";
    /// Sections whose keys depend on other keys.
    private static final Map<String, List<String>> VARIANTS = Map.of(
            "sign-in.providers.", List.of("NAME[kind=oidc]", "NAME[kind=ldap]", "NAME[kind=pam]", "NAME[kind=header]"));

    private static final Pattern DOT = Pattern.compile("\\.");
    private static final Pattern NEIGHBOR = Pattern.compile("([a-z-]+)=(\\w+)");
    private static final Pattern WORD = Pattern.compile("[a-z][a-z0-9-]*");

    private final Path file;
    private final Set<String> strictSections = new TreeSet<>();
    private final Facts facts = new Facts();

    private SettingsFacts(Path directory) {
        file = directory.resolve("carrel.yaml");
    }

    /// Those of the given keys that the program accepts.
    static Facts among(Collection<String> keys, Path directory) throws IOException {
        SettingsFacts settings = new SettingsFacts(directory);
        for (String key : keys) settings.addIfAccepted(key);
        return settings.facts;
    }

    /// All keys. Every word in the first column of a table in the guide is tried in every section, which takes a while.
    static Facts discover(Path directory) throws IOException {
        SettingsFacts settings = new SettingsFacts(directory);
        settings.explore("", wordsInGuide());
        return settings.facts;
    }

    /// @param section empty, or ending with a dot
    private void explore(String section, Set<String> words) throws IOException {
        if (reportsUnknownKeys(section)) {
            for (String word : words) if (addIfAccepted(section + word)) explore(section + word + ".", words);
        } else if (!section.matches(".*NAME[^.]*\\."))
            for (String name : VARIANTS.getOrDefault(section, List.of("NAME"))) explore(section + name + ".", words);
    }

    /// Silence about a key proves something only if a made-up key beside it is reported.
    private boolean addIfAccepted(String key) throws IOException {
        int start = key.lastIndexOf('.') + 1;
        boolean accepted =
                !unknownKeys(key).contains(key.substring(start)) && reportsUnknownKeys(key.substring(0, start));
        if (accepted) facts.add(key, "settings key");
        return accepted;
    }

    private boolean reportsUnknownKeys(String section) throws IOException {
        if (!strictSections.contains(section) && unknownKeys(section + NO_KEY).contains(NO_KEY))
            strictSections.add(section);
        return strictSections.contains(section);
    }

    private List<String> unknownKeys(String key) throws IOException {
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        ObjectNode section = settings;
        for (String part : DOT.splitAsStream(key).toList()) {
            ObjectNode inner = section.putObject(part.startsWith("NAME") ? "zzz" : part);
            NEIGHBOR.matcher(part).results().forEach(pair -> inner.put(pair.group(1), pair.group(2)));
            section = inner;
        }
        Files.writeString(file, settings.toPrettyString()); // JSON is YAML
        return EntryPoints.settingsProblems(file).stream()
                .filter(problem -> problem.startsWith("unknown key"))
                .map(problem -> problem.split("\"", -1)[1])
                .toList();
    }

    private static Set<String> wordsInGuide() throws IOException {
        Set<String> words = new TreeSet<>();
        try (Stream<Path> pages = Files.list(Path.of("docs/guide"))) {
            for (Path page : pages.filter(Files::isRegularFile).toList())
                for (String line : Files.readAllLines(page))
                    if (line.startsWith("| `"))
                        WORD.matcher(line.split("\\|", -1)[1]).results().forEach(word -> words.add(word.group()));
        }
        return words;
    }
}
