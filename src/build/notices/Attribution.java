import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A section of `attributions.txt`.
record Attribution(String namePattern, String text) {
    static List<Attribution> readAll(Path file) throws IOException {
        return Stream.of(Files.readString(file).split("(?m)^== "))
                .skip(1)
                .map(section -> section.split("\n", 2))
                .map(part -> new Attribution(part[0].strip(), part[1]))
                .toList();
    }
}
