package org.carrel.support.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// The tests that a command line names, such as `Ldap*Test,RestApiTest#lists_*+refuses_*`. Commas separate the classes,
/// and plus signs the methods of a class. A class may be qualified with the end of its package.
record TestSelection(List<Entry> entries) {
    record Entry(String text, Pattern classes, Pattern methods) {
        boolean matches(String className) {
            return classes.matcher(className).matches();
        }
    }

    static final class NoMatchException extends Exception {
        NoMatchException(String pattern) {
            super("there is no test class named \"" + pattern + "\"");
        }
    }

    static TestSelection parse(String patterns) {
        return new TestSelection(
                Stream.of(patterns.split(",")).map(TestSelection::entry).toList());
    }

    private static Entry entry(String text) {
        String[] parts = text.split("#", 2);
        return new Entry(
                parts[0],
                Pattern.compile("(.*\\.)?" + regex(parts[0])),
                Pattern.compile(parts.length == 1 ? ".*" : regex(parts[1])));
    }

    private static String regex(String glob) {
        return ("\\Q" + glob + "\\E")
                .replace("*", "\\E[^.]*\\Q")
                .replace("?", "\\E[^.]\\Q")
                .replace("+", "\\E|\\Q");
    }

    /// Returns the names of the selected top-level classes, in the same order on every machine.
    List<String> classesIn(Path root) throws IOException, NoMatchException {
        List<String> selected;
        try (Stream<Path> all = Files.walk(root)) {
            selected = all.map(file -> root.relativize(file).toString())
                    .filter(file -> file.endsWith(".class") && !file.contains("$"))
                    .map(file -> file.replace(".class", "").replace('/', '.'))
                    .filter(name -> entries.stream().anyMatch(entry -> entry.matches(name)))
                    .sorted()
                    .toList();
        }
        for (Entry entry : entries)
            if (selected.stream().noneMatch(entry::matches)) throw new NoMatchException(entry.text());
        return selected;
    }

    PostDiscoveryFilter methodsOf(String className) {
        return test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                || includes(className, method.getMethodName()));
    }

    boolean includes(String className, String method) {
        return entries.stream()
                .anyMatch(entry -> entry.matches(className)
                        && entry.methods().matcher(method).matches());
    }
}
