package org.carrel.config.catalog;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Detects the type of Shiny app in a directory from its file names. Names are case-insensitive, as in Shiny
/// (`file.path.ci` in shiny's `R/shinyapp.R`; rmarkdown's `R/shiny.R`). A document counts only if its header names a
/// Shiny runtime, because most documents are not apps.
/// @param kind how the app is run
/// @param files the files that determine the kind, main file first, or empty if there is no app
public record ShinyFiles(Kind kind, List<Path> files) {
    public enum Kind {
        /// An `app.R` file, or `server.R` with either `ui.R` or `www/index.html`.
        CODE,
        /// An R Markdown document, including a flexdashboard.
        DOCUMENT,
        /// A Quarto document, which only Quarto itself can serve.
        QUARTO,
        NONE
    }

    /// Describes the expected files, for use in error messages.
    public static final String EXPECTED_FILES =
            "app.R, nor ui.R and server.R, nor an R Markdown document with `runtime: shiny` in its header";

    /// The maximum number of directory entries to scan for documents and for unusually capitalized names such as
    /// `App.R`. Standard names such as `app.R` need no scan, so the limit does not affect them.
    private static final int MAX_ENTRIES = 10_000;
    /// The number of bytes at the start of a document that are searched for its header.
    private static final int MAX_HEADER_BYTES = 16 << 10;

    private static final Pattern CODE = Pattern.compile("(?i)(app|server|ui)\\.r|www");
    /// Matches the file names that `rmarkdown::run` looks for.
    private static final Pattern MARKDOWN = Pattern.compile("(?i)[^_.].*\\.rmd");
    private static final Pattern QUARTO = Pattern.compile("(?i)[^_.].*\\.qmd");

    /// Matches the YAML header, which may follow blank lines (`partition_yaml_front_matter` in rmarkdown).
    private static final Pattern HEADER = Pattern.compile("(?ms)\\A\\uFEFF?\\s*^---\\s*$(.*?)^(---|\\.\\.\\.)\\s*$");
    /// Matches a `runtime`, `server` or server `type` whose value is `shiny`, `shinyrmd` or `shiny_prerendered`.
    private static final Pattern SHINY = Pattern.compile(
            "(?m)^(runtime:|server:([\\s{]+type:)?)[ \\t]*[\"']?shiny(rmd|_prerendered)?[\"']?[ \\t}]*(#.*)?$");

    public ShinyFiles {
        files = List.copyOf(files);
    }

    /// Examines a directory. An unreadable directory has the kind `NONE`.
    public static ShinyFiles in(Path directory) {
        List<Path> files = relevantFiles(directory);
        if (files.stream().anyMatch(file -> isNamed(file, CODE))) return new ShinyFiles(Kind.CODE, files);
        List<Path> shiny = files.stream().filter(ShinyFiles::hasShinyRuntime).toList();
        List<Path> markdown =
                shiny.stream().filter(file -> isNamed(file, MARKDOWN)).toList();
        if (!markdown.isEmpty()) return new ShinyFiles(Kind.DOCUMENT, markdown);
        return new ShinyFiles(shiny.isEmpty() ? Kind.NONE : Kind.QUARTO, shiny);
    }

    /// Lists the files that determine the type of Shiny app, without opening them. Standard names such as `app.R`
    /// are tried first, which avoids scanning the directory.
    public static List<Path> relevantFiles(Path directory) {
        List<Path> standard = code(name -> Stream.of(name, name.toLowerCase(Locale.ROOT))
                .map(directory::resolve)
                .filter(Files::exists)
                .findFirst());
        if (!standard.isEmpty()) return standard;
        List<Path> all = list(directory);
        List<Path> otherCase = code(name -> all.stream()
                .filter(file -> file.getFileName().toString().equalsIgnoreCase(name))
                .findFirst());
        return otherCase.isEmpty()
                ? all.stream().filter(file -> !isNamed(file, CODE)).toList()
                : otherCase;
    }

    /// @param find looks up a file by name
    private static List<Path> code(Function<String, Optional<Path>> find) {
        Optional<Path> server = find.apply("server.R");
        Optional<Path> ui = server.flatMap(_ -> find.apply("ui.R")
                .or(() ->
                        find.apply("www").map(www -> www.resolve("index.html")).filter(Files::isRegularFile)));
        if (ui.isPresent()) return List.of(server.get(), ui.get());
        return find.apply("app.R").map(List::of).orElse(List.of());
    }

    /// Lists the files that could belong to a Shiny app, sorted by name.
    private static List<Path> list(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.limit(MAX_ENTRIES)
                    .filter(file -> isNamed(file, CODE) || isNamed(file, MARKDOWN) || isNamed(file, QUARTO))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of();
        }
    }

    private static boolean isNamed(Path file, Pattern pattern) {
        return pattern.matcher(file.getFileName().toString()).matches();
    }

    private static boolean hasShinyRuntime(Path document) {
        try (InputStream bytes = Files.newInputStream(document)) {
            Matcher header = HEADER.matcher(new String(bytes.readNBytes(MAX_HEADER_BYTES), StandardCharsets.UTF_8));
            return header.find() && SHINY.matcher(header.group(1)).find();
        } catch (IOException unreadable) {
            return false;
        }
    }
}
