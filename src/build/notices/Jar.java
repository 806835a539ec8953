import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// What a jar says about its own content.
/// @param legalFiles the texts of its licenses and notices, by file name
/// @param metadata its file names, and the sorted lines of its manifest and Maven properties, separated by spaces
record Jar(Map<String, String> legalFiles, String metadata) {
    private static final Pattern LEGAL = Pattern.compile("(?i)(licen[sc]e|notice|copying)[^/]*(?<!\\.class)$");
    private static final Pattern EMBEDDED = Pattern.compile("\\.so |/(shaded|thirdparty)/");

    static Jar read(Path file) throws IOException {
        Map<String, String> legalFiles = new TreeMap<>();
        StringBuilder metadata = new StringBuilder();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                String name = entry.getName();
                metadata.append(name).append(' ');
                if (LEGAL.matcher(name).find()) legalFiles.put(name, text(zip, entry));
                if (name.endsWith("/MANIFEST.MF") || name.endsWith("/pom.properties"))
                    text(zip, entry).lines().sorted().forEach(line -> metadata.append(line + " "));
            }
        }
        return new Jar(legalFiles, metadata.toString());
    }

    boolean hasNativeOrShadedCode() {
        return EMBEDDED.matcher(metadata).find();
    }

    Optional<String> findVersion(String pattern) {
        var matches = Pattern.compile(pattern).matcher(metadata).results();
        return matches.findFirst().map(match -> match.group(1).replace('_', '.'));
    }

    private static String text(ZipFile zip, ZipEntry entry) throws IOException {
        return new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
    }
}
