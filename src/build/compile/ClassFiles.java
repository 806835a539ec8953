import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the class files of a source in an output directory. Each package is read once, when it is first needed.
final class ClassFiles {
    private final Path root;
    private final Set<Path> directoriesRead = new HashSet<>();
    private final Map<Path, List<Path>> filesBySource = new HashMap<>();

    ClassFiles(Path root) {
        this.root = root;
    }

    /// @param source the path of a source, relative to the root of its tree
    List<Path> filesOf(Path source) throws IOException {
        Path key = root.resolve(source);
        if (directoriesRead.add(key.getParent()) && Files.isDirectory(key.getParent())) read(key.getParent());
        return filesBySource.getOrDefault(key, List.of());
    }

    List<ClassModel> modelsOf(Path source) throws IOException {
        List<ClassModel> models = new ArrayList<>();
        for (Path file : filesOf(source)) models.add(ClassFile.of().parse(file));
        return models;
    }

    private void read(Path directory) throws IOException {
        Map<String, String> sourceOfTopLevel = new HashMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file :
                    all.filter(each -> each.toString().endsWith(".class")).toList()) {
                String topLevel = file.getFileName().toString().split("[$.]")[0];
                if (!sourceOfTopLevel.containsKey(topLevel)) sourceOfTopLevel.put(topLevel, sourceName(file, topLevel));
                filesBySource
                        .computeIfAbsent(directory.resolve(sourceOfTopLevel.get(topLevel)), _ -> new ArrayList<>())
                        .add(file);
            }
        }
    }

    /// A source can declare more than one top-level class.
    private static String sourceName(Path file, String topLevel) throws IOException {
        return ClassFile.of()
                .parse(file)
                .findAttribute(Attributes.sourceFile())
                .map(attribute -> attribute.sourceFile().stringValue())
                .orElse(topLevel + ".java");
    }
}
