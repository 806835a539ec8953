import com.palantir.javaformat.java.Formatter;
import com.palantir.javaformat.java.FormatterException;
import com.palantir.javaformat.java.ImportOrderer;
import com.palantir.javaformat.java.JavaFormatterOptions;
import com.palantir.javaformat.java.JavaFormatterOptions.Style;
import com.palantir.javaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks or applies the project's Java format.
///
/// Usage: `java Format.java check|apply LIST`, where the file LIST names one source on each line. The exit status is 1
/// if a source is left unformatted.
final class Format {
    private static final Formatter FORMATTER = Formatter.createFormatter(
            JavaFormatterOptions.builder().style(Style.PALANTIR).build());

    private Format() {}

    public static void main(String[] arguments) throws IOException {
        boolean apply = arguments[0].equals("apply");
        boolean allFormatted = true;
        for (String name : Files.readAllLines(Path.of(arguments[1]))) allFormatted &= isFormatted(Path.of(name), apply);
        if (!allFormatted) System.exit(1);
    }

    /// @return whether the file is formatted now
    private static boolean isFormatted(Path file, boolean apply) throws IOException {
        String text = Files.readString(file);
        try {
            String formatted = FORMATTER.formatSource(
                    RemoveUnusedImports.removeUnusedImports(ImportOrderer.reorderImports(text, Style.PALANTIR)));
            if (text.equals(formatted)) return true;
            Optional<String> broken = findBrokenDocComment(text, formatted);
            if (broken.isPresent()) {
                System.err.println(file + " has a comment that is too long; wrap it by hand: " + broken.get());
                return false;
            }
            if (apply) Files.writeString(file, formatted);
            else System.err.println(file + " is not formatted; run ./carrel format");
            return apply;
        } catch (FormatterException invalid) {
            System.err.println(file + ":" + invalid.getMessage());
            return false;
        }
    }

    /// The formatter moves the end of a long `///` comment to a line without slashes, which does not compile.
    private static Optional<String> findBrokenDocComment(String text, String formatted) {
        Set<String> kept = formatted.lines().map(String::strip).collect(Collectors.toSet());
        return text.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("/// ") && !kept.contains(line))
                .findFirst();
    }
}
