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

/// What a directory holds for Shiny, by the names of its files, in any case as Shiny takes them (shiny,
/// `R/shinyapp.R`: `file.path.ci`; rmarkdown, `R/shiny.R`). A document counts when its header names a Shiny runtime:
/// most documents are only somebody's notes.
/// @param kind  how it is run
/// @param files that decide about it, the main one first; empty where there is nothing to run
public record ShinyFiles(Kind kind, List<Path> files) {
    public enum Kind {
        /// `app.R`, or `server.R` with `ui.R` or `www/index.html`
        CODE,
        /// R Markdown, flexdashboards too
        DOCUMENT,
        /// which only its own program can serve
        QUARTO,
        NONE
    }

    /// what is wanted, for messages
    public static final String WANTED =
            "app.R, nor ui.R and server.R, nor an R Markdown document with `runtime: shiny` in its header";

    /// names among which documents and unusual spellings are looked for; the usual names are found beside any number
    private static final int LOOKED_AT_MOST = 10_000;
    /// of a document; its header is at its beginning
    private static final int HEADER_BYTES_MOST = 16 << 10;

    private static final Pattern CODE = Pattern.compile("(?i)(app|server|ui)\\.r|www");
    /// as rmarkdown::run looks for them
    private static final Pattern MARKDOWN = Pattern.compile("(?i)[^_.].*\\.rmd");
    private static final Pattern QUARTO = Pattern.compile("(?i)[^_.].*\\.qmd");

    /// blank lines may come first (rmarkdown, `partition_yaml_front_matter`)
    private static final Pattern HEADER = Pattern.compile("(?ms)\\A\\uFEFF?\\s*^---\\s*$(.*?)^(---|\\.\\.\\.)\\s*$");
    /// `runtime: shiny`, `shinyrmd` or `shiny_prerendered`, `server: shiny`, or the type of a server
    private static final Pattern SHINY = Pattern.compile(
            "(?m)^(runtime:|server:([\\s{]+type:)?)[ \\t]*[\"']?shiny(rmd|_prerendered)?[\"']?[ \\t}]*(#.*)?$");

    public ShinyFiles {
        files = List.copyOf(files);
    }

    /// @return `NONE` too when it can't be read
    public static ShinyFiles in(Path directory) {
        List<Path> files = deciding(directory);
        if (files.stream().anyMatch(file -> isNamed(file, CODE))) return new ShinyFiles(Kind.CODE, files);
        List<Path> shiny = files.stream().filter(ShinyFiles::namesShiny).toList();
        List<Path> markdown =
                shiny.stream().filter(file -> isNamed(file, MARKDOWN)).toList();
        if (!markdown.isEmpty()) return new ShinyFiles(Kind.DOCUMENT, markdown);
        return new ShinyFiles(shiny.isEmpty() ? Kind.NONE : Kind.QUARTO, shiny);
    }

    /// The files by which `in` decides, none of them opened: a few looks where the usual names are there.
    public static List<Path> deciding(Path directory) {
        List<Path> usual = code(name -> Stream.of(name, name.toLowerCase(Locale.ROOT))
                .map(directory::resolve)
                .filter(Files::exists)
                .findFirst());
        if (!usual.isEmpty()) return usual;
        List<Path> all = list(directory);
        List<Path> unusual = code(name -> all.stream()
                .filter(file -> file.getFileName().toString().equalsIgnoreCase(name))
                .findFirst());
        return unusual.isEmpty()
                ? all.stream().filter(file -> !isNamed(file, CODE)).toList()
                : unusual;
    }

    /// @param find a file of this name
    private static List<Path> code(Function<String, Optional<Path>> find) {
        Optional<Path> server = find.apply("server.R");
        Optional<Path> face = server.flatMap(_ -> find.apply("ui.R")
                .or(() ->
                        find.apply("www").map(www -> www.resolve("index.html")).filter(Files::isRegularFile)));
        if (face.isPresent()) return List.of(server.get(), face.get());
        return find.apply("app.R").map(List::of).orElse(List.of());
    }

    /// What may matter, by name.
    private static List<Path> list(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.limit(LOOKED_AT_MOST)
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

    private static boolean namesShiny(Path document) {
        try (InputStream bytes = Files.newInputStream(document)) {
            Matcher header = HEADER.matcher(new String(bytes.readNBytes(HEADER_BYTES_MOST), StandardCharsets.UTF_8));
            return header.find() && SHINY.matcher(header.group(1)).find();
        } catch (IOException unreadable) {
            return false;
        }
    }
}
