package org.carrel.web.page;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.carrel.base.json.Json;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;

/// The static files of the pages, read from the program once. Only what was found then is ever served, so no
/// path can lead anywhere else.
final class StaticFiles {
    static final String ROOT = "web/";
    private static final int WORTH_COMPRESSING = 1024;
    private static final Set<String> TEXTS = Set.of("js", "css", "svg", "json", "html", "txt");
    private static final Map<String, String> TYPES = Map.of(
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "json", "application/json",
            "png", "image/png",
            "ico", "image/x-icon",
            "woff2", "font/woff2",
            "txt", "text/plain; charset=utf-8");

    /// name below `web/` -> file
    private final Map<String, WebFile> files;
    private final Map<String, String> templates;

    private record WebFile(byte[] plain, Optional<byte[]> gzip, String type, String etag) {}

    private StaticFiles(Map<String, WebFile> files, Map<String, String> templates) {
        this.files = Map.copyOf(files);
        this.templates = Map.copyOf(templates);
    }

    static StaticFiles load() {
        Map<String, WebFile> files = new HashMap<>();
        Map<String, String> templates = new HashMap<>();
        try {
            for (Map.Entry<String, byte[]> read : contents().entrySet()) {
                String name = read.getKey();
                byte[] content = read.getValue();
                String ending = name.substring(name.lastIndexOf('.') + 1);
                if (ending.equals("html"))
                    templates.put(name.substring(0, name.length() - 5), new String(content, StandardCharsets.UTF_8));
                Optional<String> type = Optional.ofNullable(TYPES.get(ending));
                if (type.isPresent()) files.put(name, file(content, ending, type.get()));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException("could not read Carrel's built-in web files", unreadable);
        }
        return new StaticFiles(files, templates);
    }

    Optional<String> template(String page) {
        return Optional.ofNullable(templates.get(page));
    }

    /// The words of the pages in each language we speak, by their keys.
    Map<String, Map<String, String>> bundles() {
        Map<String, Map<String, String>> bundles = new HashMap<>();
        for (String language : words("languages").keySet()) bundles.put(language, words(language));
        return bundles;
    }

    /// in the order of the file
    Map<String, String> words(String name) {
        WebFile file = files.get("messages/" + name + ".json");
        if (file == null) return Map.of(); // the program was built without its pages
        Map<String, String> words = new LinkedHashMap<>();
        try {
            for (var word : Json.readTree(file.plain()).properties())
                words.put(word.getKey(), word.getValue().asText());
        } catch (IOException broken) {
            throw new UncheckedIOException("could not read Carrel's built-in message file: " + name, broken);
        }
        return words;
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(files.get(name)).map(file -> new String(file.plain(), StandardCharsets.UTF_8));
    }

    /// @param name below `web/`
    Optional<Answer.Whole> answer(RequestHead head, String name) {
        return Optional.ofNullable(files.get(name)).map(file -> answer(head, file));
    }

    /// What is no file of the program, sent as if it were one.
    static Answer.Whole answer(RequestHead head, byte[] content, String type) {
        return answer(head, new WebFile(content, Optional.empty(), type, etag(content)));
    }

    private static Answer.Whole answer(RequestHead head, WebFile file) {
        List<Header> headers = new ArrayList<>();
        headers.add(new Header("Content-Type", file.type()));
        headers.add(new Header("ETag", file.etag()));
        // asked for again each time, which costs a 304: a new version of the program shows at once
        headers.add(new Header("Cache-Control", "no-cache"));
        headers.add(new Header("Vary", "Accept-Encoding"));
        headers.add(new Header("X-Content-Type-Options", "nosniff"));
        headers.add(new Header("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'"));
        headers.add(new Header("Cross-Origin-Resource-Policy", "same-origin"));
        if (head.headers("If-None-Match").stream().anyMatch(it -> it.contains(file.etag())))
            return new Answer.Whole(304, headers, new byte[0]);
        boolean compress = file.gzip().isPresent()
                && head.header("Accept-Encoding").orElse("").contains("gzip");
        if (!compress) return new Answer.Whole(200, headers, file.plain());
        headers.add(new Header("Content-Encoding", "gzip"));
        return new Answer.Whole(200, headers, file.gzip().orElseThrow());
    }

    private static WebFile file(byte[] content, String ending, String type) throws IOException {
        Optional<byte[]> gzip = Optional.empty();
        if (TEXTS.contains(ending) && content.length >= WORTH_COMPRESSING) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(content.length);
            try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
                out.write(content);
            }
            gzip = Optional.of(bytes.toByteArray());
        }
        return new WebFile(content, gzip, type, etag(content));
    }

    private static String etag(byte[] content) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(content);
            return "\"" + HexFormat.of().formatHex(digest, 0, 8) + "\"";
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every Java has SHA-256
        }
    }

    /// By their names below `web/`. From the jar itself: a class loader would ask each module of Java's for each file.
    private static Map<String, byte[]> contents() throws IOException {
        URL root = StaticFiles.class.getClassLoader().getResource(ROOT);
        if (root == null)
            throw new IOException("this build of Carrel has no web files: " + ROOT + " is not on the class path");
        try {
            return root.openConnection() instanceof JarURLConnection jar
                    ? contents(jar.getJarFile())
                    : contents(Path.of(root.toURI()));
        } catch (URISyntaxException impossible) {
            throw new IOException("invalid location of the web files: " + root, impossible);
        }
    }

    private static Map<String, byte[]> contents(JarFile jar) throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        for (JarEntry entry : Collections.list(jar.entries()))
            if (!entry.isDirectory() && entry.getName().startsWith(ROOT))
                try (InputStream in = jar.getInputStream(entry)) {
                    contents.put(entry.getName().substring(ROOT.length()), in.readAllBytes());
                }
        return contents;
    }

    private static Map<String, byte[]> contents(Path directory) throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        try (Stream<Path> found = Files.walk(directory)) {
            for (Path file : found.filter(Files::isRegularFile).toList())
                contents.put(directory.relativize(file).toString(), Files.readAllBytes(file));
        }
        return contents;
    }
}
