package org.carrel.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.JavaSources;

/// Finds the record types of the replicated store in the source code. A running node would not show all of them,
/// because it opens only the types that its settings need.
public final class RecordTypes {
    private static final Pattern DECLARATION =
            Pattern.compile("RecordType\\.(?:<\\w+>)?of\\((?:\\s*\"([\\w-]+)\",\\s*(\\w+)\\.class)?");

    private RecordTypes() {}

    /// Returns the class of each type's records, by the type's name.
    public static Map<String, Class<?>> declared() throws IOException, ClassNotFoundException {
        Map<String, Class<?>> types = new TreeMap<>();
        for (Path file : JavaSources.below(JavaSources.MAIN)) {
            String source = Files.readString(file);
            for (Matcher type = DECLARATION.matcher(source); type.find(); ) {
                assertThat(type.group(1))
                        .as("the record type in %s has a literal name and class", file)
                        .isNotNull();
                types.put(type.group(1), Class.forName(qualified(type.group(2), file, source)));
            }
        }
        return types;
    }

    private static String qualified(String name, Path file, String source) {
        Matcher imported = Pattern.compile("import ([\\w.]+\\." + name + ");").matcher(source);
        if (imported.find()) return imported.group(1);
        Path sibling = file.resolveSibling(name + ".java");
        if (Files.exists(sibling)) return className(sibling);
        return source.contains("record " + name + "(") ? className(file) + "$" + name : "java.lang." + name;
    }

    private static String className(Path file) {
        return "org.carrel."
                + JavaSources.MAIN
                        .relativize(file)
                        .toString()
                        .replace(".java", "")
                        .replace('/', '.');
    }
}
