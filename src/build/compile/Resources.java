import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Keeps the resources in an output directory equal to their sources.
final class Resources {
    private Resources() {}

    /// Copies new and changed files. Deletes the others, because the portal could serve the copy of a file that has
    /// moved.
    static void mirror(List<Path> roots, Path output) throws IOException {
        Set<Path> wanted = new HashSet<>();
        for (Path root : roots)
            for (Path file : deepestFirst(root)) {
                if (!Files.isRegularFile(file)) continue;
                Path copy = output.resolve(root.relativize(file));
                wanted.add(copy);
                if (isSame(file, copy)) continue;
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        for (Path path : deepestFirst(output))
            if (!wanted.contains(path) && !path.toString().endsWith(".class") && !hasEntries(path)) Files.delete(path);
    }

    static void deleteTree(Path root) throws IOException {
        for (Path path : deepestFirst(root)) Files.delete(path);
    }

    private static boolean isSame(Path file, Path copy) throws IOException {
        return Files.exists(copy)
                && Files.isExecutable(file) == Files.isExecutable(copy)
                && Files.mismatch(file, copy) < 0;
    }

    private static boolean hasEntries(Path path) {
        String[] entries = path.toFile().list();
        return entries != null && entries.length > 0;
    }

    private static List<Path> deepestFirst(Path root) throws IOException {
        if (!Files.exists(root)) return List.of();
        try (Stream<Path> all = Files.walk(root)) {
            return all.sorted(Comparator.reverseOrder()).toList();
        }
    }
}
