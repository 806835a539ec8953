package org.carrel.web.page;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/// Finds the web files of the core, in `web/`, and of the features, in `feature/NAME/web/`. All of them are served
/// from the single directory `/web/`, so their names must be unique.
public final class WebResources {
    private static final String CORE = StaticFiles.ROOT;
    private static final String FEATURES = "feature/";

    private WebResources() {}

    /// Reads all files, keyed by their name below `/web/`. The JAR is read directly, because a class loader would
    /// search every JDK module for each file.
    static Map<String, byte[]> read() throws IOException {
        URL core = WebResources.class.getClassLoader().getResource(CORE);
        if (core == null)
            throw new IOException("this build of Carrel has no web files: " + CORE + " is not on the class path");
        try {
            return core.openConnection() instanceof JarURLConnection jar
                    ? read(jar.getJarFile())
                    : read(Path.of(core.toURI()));
        } catch (URISyntaxException impossible) {
            throw new IOException("invalid location of the web files: " + core, impossible);
        }
    }

    /// Puts a page into `layout.html`, unless the page is a complete document. A page consists of the lines that it
    /// adds to the head. It may end with a `noscript` element, which replaces the one in the layout.
    public static String withLayout(String layout, String html) {
        if (html.startsWith("<!doctype")) return html;
        int noscript = html.indexOf("<noscript>");
        if (noscript < 0) return layout.replace("{{head}}", html);
        return layout.replaceFirst("<noscript>.*</noscript>", Matcher.quoteReplacement(html.substring(noscript)))
                .replace("{{head}}", html.substring(0, noscript));
    }

    /// Removes the indentation of a script or style sheet, and the comments that start a line. Line numbers do not
    /// change, so a browser's error messages still match the source. A string must not span lines. Other files are
    /// returned unchanged.
    public static byte[] compact(String name, byte[] content) {
        if (!name.endsWith(".js") && !name.endsWith(".css")) return content;
        StringBuilder compact = new StringBuilder(content.length);
        boolean inComment = false;
        for (String line : new String(content, StandardCharsets.UTF_8).lines().toList()) {
            String code = line.stripLeading();
            if (inComment || code.startsWith("/*")) {
                int end = code.indexOf("*/");
                inComment = end < 0;
                code = inComment ? "" : code.substring(end + 2);
            }
            compact.append(code.startsWith("//") ? "" : code).append('\n');
        }
        return compact.toString().getBytes(StandardCharsets.UTF_8);
    }

    /// Adds every script named `PAGE.FEATURE.js` to the page. This lets a feature extend a page of the core.
    /// @param names the names of all web files
    public static String withFeatureScripts(String page, String html, Collection<String> names) {
        String prefix = page + ".";
        String extended = html;
        for (String name : names)
            if (name.startsWith(prefix) && name.substring(prefix.length()).endsWith(".js"))
                extended = withScript(extended, name);
        return extended;
    }

    static String withScript(String html, String name) {
        return html.replace("</head>", "<script type=\"module\" src=\"/web/" + name + "\"></script></head>");
    }

    static Map<String, byte[]> read(JarFile jar) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        for (JarEntry entry : Collections.list(jar.entries())) {
            String path = entry.getName();
            int start = path.startsWith(FEATURES) ? path.indexOf('/', FEATURES.length()) + 1 : 0;
            if (entry.isDirectory() || !path.startsWith(CORE, start)) continue;
            String name = path.substring(start + CORE.length());
            // After a file has moved to a feature, an incremental build still contains the outdated copy in the core.
            if (start == 0 && contents.containsKey(name)) continue;
            try (InputStream in = jar.getInputStream(entry)) {
                contents.put(name, in.readAllBytes());
            }
        }
        return contents;
    }

    private static Map<String, byte[]> read(Path core) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        readInto(contents, core);
        try (Stream<Path> features = Files.list(core.resolveSibling(FEATURES))) {
            for (Path feature : features.toList()) readInto(contents, feature.resolve(CORE));
        }
        return contents;
    }

    private static void readInto(Map<String, byte[]> contents, Path directory) throws IOException {
        if (!Files.isDirectory(directory)) return;
        try (Stream<Path> found = Files.walk(directory)) {
            for (Path file : found.filter(Files::isRegularFile).toList())
                contents.put(directory.relativize(file).toString(), Files.readAllBytes(file));
        }
    }
}
