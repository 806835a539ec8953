package org.carrel.gateway.files;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;

/// The media type of a file, which only its extension determines.
record FileType(String value) {
    /// The types that pages depend on, or that the JDK does not know.
    private static final Map<String, String> BY_EXTENSION = parse("""
            text/html html htm
            text/javascript js mjs
            text/css css
            text/plain txt md r rmd qmd py log yaml yml
            text/csv csv
            text/tab-separated-values tsv
            text/vtt vtt
            application/json json map geojson
            application/x-ipynb+json ipynb
            application/xhtml+xml xhtml
            application/wasm wasm
            application/epub+zip epub
            image/avif avif
            image/x-icon ico
            audio/wav wav
            font/woff woff
            font/woff2 woff2
            font/ttf ttf
            font/otf otf
            """);

    /// Browsers look for a page's character set in this many bytes.
    private static final int META_BYTES = 1024;

    private static final Pattern META_CHARSET = Pattern.compile("(?i)<meta\\s[^>]*charset\\s*=[\\s\"']*([\\w-]+)");

    private static Map<String, String> parse(String table) {
        Map<String, String> types = new HashMap<>();
        table.lines().map(line -> line.split(" ", -1)).forEach(columns -> {
            for (int i = 1; i < columns.length; i++) types.put(columns[i], columns[0]);
        });
        return Map.copyOf(types);
    }

    static FileType of(String fileName) {
        int dot = fileName.lastIndexOf('.');
        String extension = dot < 0 ? "" : fileName.substring(dot + 1).toLowerCase(Locale.ROOT);
        String type = BY_EXTENSION.getOrDefault(extension, URLConnection.guessContentTypeFromName("." + extension));
        return new FileType(Objects.requireNonNullElse(type, Answer.Download.BINARY));
    }

    /// Declares text as UTF-8, except for a page that names another character set, which the header would override.
    String withCharsetOf(Path file) throws IOException {
        if (isHtml() && declaresOtherCharset(file)) return value;
        return value.startsWith("text/") ? value + "; charset=utf-8" : value;
    }

    private static boolean declaresOtherCharset(Path page) throws IOException {
        try (InputStream in = Files.newInputStream(page)) {
            Matcher meta = META_CHARSET.matcher(new String(in.readNBytes(META_BYTES), StandardCharsets.ISO_8859_1));
            return meta.find() && !meta.group(1).equalsIgnoreCase("utf-8");
        }
    }

    boolean isCompressible() {
        return value.matches("text/.*|.*[/+](json|xml|wasm|ttf|otf)");
    }

    boolean isScriptOrStyle() {
        return value.endsWith("script") || value.equals("text/css");
    }

    boolean isHtml() {
        return value.equals("text/html");
    }

    /// Returns whether a browser shows such a file, instead of saving it.
    boolean isDisplayed() {
        return isHtml() || value.matches("(image|audio|video)/.*|text/plain|application/(pdf|json|xml|xhtml\\+xml)");
    }
}
