import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A line of `credits.txt`. Omitted fields are empty.
record Credit(String library, String project, String license, String holder, String purl, String versionPattern) {
    static final String PUBLIC_DOMAIN = "Public domain";

    static List<Credit> readAll(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> (line + "||").split(" *\\| *", -1))
                .map(field -> new Credit(field[0], field[1], field[2], field[3], field[4], field[5]))
                .toList();
    }
}
