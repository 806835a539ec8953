package org.carrel.tools.importers;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Text;

/// Resolves the placeholders `${name}` and `${name:default}` in a Spring configuration, using only values from the same
/// file.
///
/// If a placeholder's name suggests a secret, the placeholder stays unresolved. Otherwise, the secret would end up in
/// the generated settings file, which other people can read.
final class SpringPlaceholders {
    static final Pattern SECRET =
            Pattern.compile("(?i).*(SECRET|PASSW|PASS$|PASS_|PWD|TOKEN|API[_-]?KEY|CREDENTIAL).*");

    private static final int MAX_DEPTH = 8;
    private static final int MAX_LENGTH = 4096;
    /// The maximum number of substitutions in one text. Nested placeholders could otherwise expand exponentially.
    private static final int MAX_SUBSTITUTIONS = 1_000;

    private final Fields tree;
    private int substitutions;

    SpringPlaceholders(Fields tree) {
        this.tree = tree;
    }

    /// @param path the dotted path, in any spelling that Spring accepts
    Optional<SettingsTree> find(String path) {
        return find(tree, path);
    }

    private static Optional<SettingsTree> find(Fields fields, String path) {
        for (Map.Entry<String, SettingsTree> entry : fields.values().entrySet()) {
            String key = SpringSection.normalizeKey(entry.getKey());
            String wanted = SpringSection.normalizeKey(path);
            if (wanted.equals(key)) return Optional.of(entry.getValue());
            if (!wanted.startsWith(key + ".") || !(entry.getValue() instanceof Fields inner)) continue;
            Optional<SettingsTree> found = find(inner, wanted.substring(key.length() + 1));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    /// @param onDefault receives the name of each placeholder whose default value was used
    /// @return the resolved text, in which unresolved placeholders remain as `${…}`
    String resolve(String text, Consumer<String> onDefault) {
        substitutions = 0;
        return resolve(text, onDefault, 0);
    }

    private String resolve(String text, Consumer<String> onDefault, int depth) {
        StringBuilder filled = new StringBuilder();
        int from = 0;
        while (filled.length() <= MAX_LENGTH) {
            int start = text.indexOf("${", from);
            int end = start < 0 ? -1 : end(text, start + 2);
            if (end < 0 || depth == MAX_DEPTH || ++substitutions > MAX_SUBSTITUTIONS)
                return filled.append(text.substring(from)).toString();
            filled.append(text, from, start);
            // A placeholder's name or default value can contain further placeholders.
            String inner = resolve(text.substring(start + 2, end), onDefault, depth + 1);
            filled.append(lookUp(inner, onDefault)
                    .map(answer -> resolve(answer, onDefault, depth + 1))
                    .orElse("${" + inner + "}"));
            from = end + 1;
        }
        return text;
    }

    private Optional<String> lookUp(String inner, Consumer<String> onDefault) {
        int colon = inner.indexOf(':');
        String name = colon < 0 ? inner : inner.substring(0, colon);
        if (SECRET.matcher(name).matches()) return Optional.empty();
        Optional<SettingsTree> found = find(name);
        if (found.isPresent() && found.get() instanceof Text text) return Optional.of(text.value());
        if (colon < 0) return Optional.empty();
        onDefault.accept(name);
        return Optional.of(inner.substring(colon + 1));
    }

    /// Returns the index of the brace that closes the placeholder opened before `from`, or -1 if there is none.
    private static int end(String text, int from) {
        int open = 0;
        for (int at = from; at < text.length(); at++) {
            if (text.startsWith("${", at)) open++;
            else if (text.charAt(at) == '}' && open-- == 0) return at;
        }
        return -1;
    }
}
