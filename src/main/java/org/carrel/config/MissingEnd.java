package org.carrel.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Items;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.domain.app.AppId;

/// The settings that a file has lost at its end. They were either deleted, or have not been written again yet.
/// @param completed the file's settings with the previous end
/// @param paths the dotted paths at which `completed` differs from the file
record MissingEnd(Fields completed, Set<String> paths) {
    /// Without these settings, nobody gains a right and no session stops. `[]` stands for the end of a list.
    private static final Pattern HARMLESS =
            Pattern.compile("(portal|notices|environments)\\b.*|teaching\\.(users|groups)(\\[])?"
                    + "|apps\\.[^.]+\\.(title|description|category|visitors|managers|(users|groups|managers)\\[])");
    private static final Pattern APP = Pattern.compile("apps\\.[^.]+");
    private static final Set<String> AUDIENCE_KEYS = Set.of("users", "groups");

    /// @param prefix the path of the file's top level with a final dot, or an empty string
    static MissingEnd between(Fields before, Fields now, String prefix) {
        if (isInBrackets(now)) return none(now);
        Set<String> paths = new TreeSet<>();
        Fields completed = complete(before, now, prefix, paths);
        return paths.stream().allMatch(HARMLESS.asMatchPredicate())
                ? none(now)
                : new MissingEnd(withoutUnfinishedApp(before, now, completed), paths);
    }

    static MissingEnd none(Fields file) {
        return new MissingEnd(file, Set.of());
    }

    /// Returns whether the file lacks this whole app, and nothing but whole apps.
    boolean looksLikeRemovalOf(AppId app) {
        return contains(app) && paths.stream().allMatch(APP.asMatchPredicate());
    }

    boolean contains(AppId app) {
        return paths.contains("apps." + app) || paths.contains("apps");
    }

    /// Leaves out what a file that ends within a line may not have finished adding: an app without its audience, or
    /// the last item of a list, such as `ada` for `adam`.
    MissingEnd withoutUnfinishedAddition(Fields before, Fields now, String prefix) {
        if (isInBrackets(now)) return this;
        List<String> path = lastPath(now);
        if (path.size() > 2
                && path.getFirst().equals("apps")
                && find(before, path.subList(0, 2)).isEmpty()) {
            Fields app = now.section("apps").section(path.get(1));
            boolean endsInName = AUDIENCE_KEYS.contains(lastKey(app))
                    && (isBlock(app, lastKey(app)) || app.values().get(lastKey(app)) instanceof Text);
            return hasAudience(app) && !endsInName
                    ? this
                    : with(withoutApp(completed, path.get(1)), "apps." + path.get(1));
        }
        if (find(before, path).orElse(before) instanceof Items old
                && find(now, path).orElse(now) instanceof Items list
                && list.items().size() > old.items().size()
                && find(now, path.subList(0, path.size() - 1)).orElse(now) instanceof Fields parent
                && isBlock(parent, path.getLast())) {
            Items finished =
                    new Items(list.where(), list.items().subList(0, list.items().size() - 1));
            return with(completed.with(path, finished), prefix + String.join(".", path) + "[]");
        }
        return this;
    }

    private MissingEnd with(Fields changed, String path) {
        Set<String> all = new TreeSet<>(paths);
        all.add(path);
        return new MissingEnd(changed, all);
    }

    /// Returns the keys that lead to the file's last value. A section in brackets counts as one value.
    private static List<String> lastPath(Fields section) {
        String key = lastKey(section);
        List<String> path = new ArrayList<>(List.of(key));
        if (section.values().get(key) instanceof Fields inner && isBlock(section, key)) path.addAll(lastPath(inner));
        return path;
    }

    private static Optional<SettingsTree> find(Fields section, List<String> path) {
        if (path.isEmpty()) return Optional.of(section);
        return path.size() == 1
                ? section.get(path.getFirst())
                : find(section.section(path.getFirst()), path.subList(1, path.size()));
    }

    private static Fields complete(Fields before, Fields now, String prefix, Set<String> paths) {
        Fields result = now;
        String last = lastKey(now);
        if (before.get(last).isPresent())
            result = now.with(
                    last,
                    completeValue(
                            before.get(last).get(),
                            now.get(last).orElseThrow(),
                            isBlock(now, last),
                            prefix + last,
                            paths));
        List<String> missing = List.copyOf(before.values().keySet()).reversed().stream()
                .takeWhile(key -> now.get(key).isEmpty())
                .toList();
        for (String key : missing.reversed()) {
            // An audience that still lists somebody has only become smaller.
            if (prefix.startsWith("apps.") && AUDIENCE_KEYS.contains(key) && hasAudience(now)) continue;
            paths.add(prefix + key);
            result = result.with(key, before.get(key).orElseThrow());
        }
        return result;
    }

    private static SettingsTree completeValue(
            SettingsTree before, SettingsTree now, boolean isBlock, String path, Set<String> paths) {
        return switch (now) {
            case Fields section
            when isBlock && before instanceof Fields old -> complete(old, section, path + ".", paths);
            case Items list when isBlock && before instanceof Items old -> completeList(old, list, path, paths);
            case Text text
            when isCut(before, text) -> {
                paths.add(path);
                yield before;
            }
            case Fields _, Items _, Text _ -> now;
        };
    }

    private static Items completeList(Items before, Items now, String path, Set<String> paths) {
        int last = now.items().size() - 1;
        if (last >= before.items().size()) return now;
        SettingsTree old = before.items().get(last);
        SettingsTree item = now.items().get(last);
        // Another last item means that the list was edited.
        if (item instanceof Text text
                && !isCut(old, text)
                && !(old instanceof Text same && same.value().equals(text.value()))) return now;
        List<SettingsTree> items = new ArrayList<>(now.items());
        items.set(last, completeValue(old, item, item instanceof Fields, path + "." + last, paths));
        if (items.addAll(before.items().subList(last + 1, before.items().size()))) paths.add(path + "[]");
        return new Items(now.where(), items);
    }

    private static boolean isCut(SettingsTree before, Text now) {
        if (!(before instanceof Text old)) return now.isNull() || before instanceof Fields;
        return old.value().startsWith(now.value()) && !old.value().equals(now.value());
    }

    /// A file that starts before its first key is in brackets as a whole, as JSON is.
    private static boolean isInBrackets(Fields file) {
        return !file.values().isEmpty() && !file.keyPositions().containsValue(file.where());
    }

    /// A value that starts on its key's line is in brackets. It would be invalid without its end.
    private static boolean isBlock(Fields parent, String key) {
        Stream<SourcePosition> children = switch (parent.get(key).orElseThrow()) {
            case Fields section -> section.keyPositions().values().stream();
            case Items list -> list.items().stream().map(SettingsTree::where);
            case Text _ -> Stream.empty();
        };
        return children.mapToInt(SourcePosition::line).min().orElse(0)
                > parent.keyPositions().getOrDefault(key, parent.where()).line();
    }

    /// If the file ends within a new app, that app's audience may be among the missing lines.
    private static Fields withoutUnfinishedApp(Fields before, Fields now, Fields completed) {
        Fields apps = now.section("apps");
        String app = lastKey(apps);
        if (!lastKey(now).equals("apps")
                || app.isEmpty()
                || before.section("apps").get(app).isPresent()
                || !isBlock(apps, app)
                || hasAudience(apps.section(app))) return completed;
        Fields oldApps = before.section("apps");
        boolean isRenamed = apps.get(lastKey(oldApps)).isEmpty()
                && oldApps.section(lastKey(oldApps))
                        .values()
                        .keySet()
                        .equals(apps.section(app).values().keySet());
        return isRenamed && lastKey(before).equals("apps") ? completed : withoutApp(completed, app);
    }

    private static Fields withoutApp(Fields file, String app) {
        Fields apps = file.section("apps");
        Map<String, SettingsTree> others = new LinkedHashMap<>(apps.values());
        others.remove(app);
        return file.with("apps", new Fields(apps.where(), others, apps.keyPositions()));
    }

    private static boolean hasAudience(Fields app) {
        return AUDIENCE_KEYS.stream()
                .flatMap(key -> app.get(key).stream())
                .anyMatch(value -> value instanceof Items list
                        ? !list.items().isEmpty()
                        : value instanceof Text text && !text.isNull());
    }

    private static String lastKey(Fields section) {
        return section.values().keySet().stream().reduce("", (_, next) -> next);
    }
}
