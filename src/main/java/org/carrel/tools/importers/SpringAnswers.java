package org.carrel.tools.importers;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Text;

/// What `${name}` and `${name:default}` in a file of settings come to, as far as the file itself says it. Names that
/// sound like secrets are never answered: what is written here is read by others.
final class SpringAnswers {
    static final Pattern SECRET =
            Pattern.compile("(?i).*(SECRET|PASSW|PASS$|PASS_|PWD|TOKEN|API[_-]?KEY|CREDENTIAL).*");

    private static final int DEPTH_MOST = 8;
    private static final int LENGTH_MOST = 4096;
    /// in one text; answers may hold others many times over
    private static final int ANSWERS_MOST = 1_000;

    private final Fields tree;
    private int answers;

    SpringAnswers(Fields tree) {
        this.tree = tree;
    }

    /// @param path dotted, in any of Spring's spellings
    Optional<SettingsTree> find(String path) {
        return find(tree, path);
    }

    private static Optional<SettingsTree> find(Fields fields, String path) {
        for (Map.Entry<String, SettingsTree> entry : fields.values().entrySet()) {
            String key = SpringSection.plain(entry.getKey());
            String wanted = SpringSection.plain(path);
            if (wanted.equals(key)) return Optional.of(entry.getValue());
            if (!wanted.startsWith(key + ".") || !(entry.getValue() instanceof Fields inner)) continue;
            Optional<SettingsTree> found = find(inner, wanted.substring(key.length() + 1));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    /// @param byDefault hears of each name whose default was taken
    /// @return with `${…}` where there is no answer
    String fill(String text, Consumer<String> byDefault) {
        answers = 0;
        return fill(text, byDefault, 0);
    }

    private String fill(String text, Consumer<String> byDefault, int depth) {
        StringBuilder filled = new StringBuilder();
        int from = 0;
        while (filled.length() <= LENGTH_MOST) {
            int start = text.indexOf("${", from);
            int end = start < 0 ? -1 : end(text, start + 2);
            if (end < 0 || depth == DEPTH_MOST || ++answers > ANSWERS_MOST)
                return filled.append(text.substring(from)).toString();
            filled.append(text, from, start);
            // a name or a default may hold others
            String inner = fill(text.substring(start + 2, end), byDefault, depth + 1);
            filled.append(answer(inner, byDefault)
                    .map(answer -> fill(answer, byDefault, depth + 1))
                    .orElse("${" + inner + "}"));
            from = end + 1;
        }
        return text;
    }

    private Optional<String> answer(String inner, Consumer<String> byDefault) {
        int colon = inner.indexOf(':');
        String name = colon < 0 ? inner : inner.substring(0, colon);
        if (SECRET.matcher(name).matches()) return Optional.empty();
        Optional<SettingsTree> found = find(name);
        if (found.isPresent() && found.get() instanceof Text text) return Optional.of(text.value());
        if (colon < 0) return Optional.empty();
        byDefault.accept(name);
        return Optional.of(inner.substring(colon + 1));
    }

    /// Where the bracket closes that was opened before `from`; -1: nowhere.
    private static int end(String text, int from) {
        int open = 0;
        for (int at = from; at < text.length(); at++) {
            if (text.startsWith("${", at)) open++;
            else if (text.charAt(at) == '}' && open-- == 0) return at;
        }
        return -1;
    }
}
