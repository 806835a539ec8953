package org.carrel.web.page;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;
import org.carrel.base.Digests;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;

/// Serves the static web files. They are read from the class path once and kept in memory. A request can only select
/// one of these in-memory files, so path traversal is impossible.
final class StaticFiles {
    static final String ROOT = "web/";
    private static final int MIN_GZIP_BYTES = 1024;
    private static final Set<String> TEXT_EXTENSIONS = Set.of("js", "css", "svg", "json", "html", "txt");
    private static final Map<String, String> TYPES = Map.of(
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "json", "application/json",
            "png", "image/png",
            "ico", "image/x-icon",
            "woff2", "font/woff2",
            "txt", "text/plain; charset=utf-8");

    /// The files by their path relative to `web/`.
    private final Map<String, WebFile> files;
    private final Map<String, String> templates;
    private final String digest;

    private record WebFile(byte[] plain, Optional<byte[]> gzip, String type, String etag) {}

    private StaticFiles(Map<String, WebFile> files, Map<String, String> templates, String digest) {
        this.files = Map.copyOf(files);
        this.templates = new ConcurrentHashMap<>(templates);
        this.digest = digest;
    }

    static StaticFiles load() {
        Map<String, WebFile> files = new HashMap<>();
        Map<String, String> templates = new HashMap<>();
        try {
            Map<String, byte[]> contents = WebResources.read();
            String layout = new String(Objects.requireNonNull(contents.get("layout.html")), StandardCharsets.UTF_8);
            for (Map.Entry<String, byte[]> read : contents.entrySet()) {
                String name = read.getKey();
                byte[] content = WebResources.compact(name, read.getValue());
                String extension = name.substring(name.lastIndexOf('.') + 1);
                if (extension.equals("html")) {
                    String page = name.substring(0, name.length() - 5);
                    String html = WebResources.withLayout(layout, new String(content, StandardCharsets.UTF_8));
                    templates.put(page, WebResources.withFeatureScripts(page, html, contents.keySet()));
                }
                Optional<String> type = Optional.ofNullable(TYPES.get(extension));
                if (type.isPresent()) files.put(name, file(content, extension, type.get()));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException("could not read Carrel's built-in web files", unreadable);
        }
        return new StaticFiles(files, templates, digestOf(files));
    }

    private static String digestOf(Map<String, WebFile> files) {
        MessageDigest all = Digests.sha256();
        new TreeMap<>(files).forEach((name, file) -> all.update((name + file.etag()).getBytes(StandardCharsets.UTF_8)));
        return HexFormat.of().formatHex(all.digest());
    }

    /// Returns a digest of the names and contents of all files.
    String digest() {
        return digest;
    }

    void addScript(String page, String script) {
        templates.computeIfPresent(page, (_, html) -> WebResources.withScript(html, script));
    }

    Optional<String> template(String page) {
        return Optional.ofNullable(templates.get(page));
    }

    /// Returns the message bundle of each supported language.
    Map<String, Map<String, String>> bundles() {
        Map<String, Map<String, String>> bundles = new HashMap<>();
        for (String language : messages("languages").keySet()) bundles.put(language, messages(language));
        return bundles;
    }

    /// Returns the entries of a message file, in file order.
    Map<String, String> messages(String name) {
        WebFile file = files.get("messages/" + name + ".json");
        if (file == null) return Map.of(); // Carrel was built without its web files.
        Map<String, String> messages = new LinkedHashMap<>();
        try {
            for (var entry : Json.readTree(file.plain()).properties())
                messages.put(entry.getKey(), entry.getValue().asText());
        } catch (IOException broken) {
            throw new UncheckedIOException("could not read Carrel's built-in message file: " + name, broken);
        }
        return messages;
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(files.get(name)).map(file -> new String(file.plain(), StandardCharsets.UTF_8));
    }

    /// @param name a path relative to `web/`
    Optional<Answer.Whole> serve(RequestHead head, String name) {
        return Optional.ofNullable(files.get(name)).map(file -> serve(head, file));
    }

    /// Serves generated content with the same headers as a static file.
    static Answer.Whole serve(RequestHead head, byte[] content, String type) {
        return serve(head, new WebFile(content, Optional.empty(), type, etag(content)));
    }

    private static Answer.Whole serve(RequestHead head, WebFile file) {
        List<Header> headers = new ArrayList<>();
        headers.add(new Header("Content-Type", file.type()));
        headers.add(new Header("ETag", file.etag()));
        // Browsers revalidate on every use, unless BrandedFiles finds the current version in the address.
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

    private static WebFile file(byte[] content, String extension, String type) throws IOException {
        Optional<byte[]> gzip = Optional.empty();
        if (TEXT_EXTENSIONS.contains(extension) && content.length >= MIN_GZIP_BYTES) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(content.length);
            try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
                out.write(content);
            }
            gzip = Optional.of(bytes.toByteArray());
        }
        return new WebFile(content, gzip, type, etag(content));
    }

    private static String etag(byte[] content) {
        byte[] digest = Digests.sha256().digest(content);
        return "\"" + HexFormat.of().formatHex(digest, 0, 8) + "\"";
    }
}
