package org.carrel.support.tier;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// An expensive search whose result depends only on its inputs and on the classes that it can reach. It runs only if
/// one of them has changed since it last passed (ADR 130).
///
/// @param record the committed file with the digest of the code on which the search last passed
/// @param inputs everything else that decides the result, such as the number of seeds
/// @param entryPoints the classes through which the search enters the program
public record DeterministicSearch(Path record, String inputs, List<Class<?>> entryPoints) {
    private static final Path RECORDS = Path.of("src", "test", "sim", "passed");
    private static final Pattern CLASS_NAME = Pattern.compile("org/carrel/[\\w/$]+");

    public static DeterministicSearch named(String name, Object inputs, Class<?>... entryPoints) {
        return new DeterministicSearch(RECORDS.resolve(name), inputs.toString(), List.of(entryPoints));
    }

    /// Runs the search and records that it has passed, or skips the test. A search with `carrel.sim.*` parameters
    /// always runs, and is not recorded.
    public void runIfChanged(Runnable search) throws IOException, NoSuchAlgorithmException {
        if (System.getProperties().stringPropertyNames().stream().anyMatch(key -> key.startsWith("carrel.sim."))) {
            search.run();
            return;
        }
        String digest = digest();
        assumeFalse(
                Files.exists(record) && Files.readString(record).strip().equals(digest),
                "it has passed on the same code");
        search.run();
        Files.writeString(record, digest + "\n");
    }

    private String digest() throws IOException, NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(inputs.getBytes(UTF_8));
        reachableClasses().values().forEach(digest::update);
        return HexFormat.of().formatHex(digest.digest());
    }

    /// Returns the class files by name. A class file names every class that it uses, even for an inlined constant.
    SortedMap<String, byte[]> reachableClasses() throws IOException {
        SortedMap<String, byte[]> found = new TreeMap<>();
        for (Class<?> entryPoint : entryPoints) collect(entryPoint.getName().replace('.', '/'), found);
        return found;
    }

    private static void collect(String name, SortedMap<String, byte[]> found) throws IOException {
        if (found.containsKey(name)) return;
        byte[] bytes;
        try (InputStream file = DeterministicSearch.class.getResourceAsStream("/" + name + ".class")) {
            if (file == null) return;
            bytes = file.readAllBytes();
        }
        found.put(name, bytes);
        for (var used :
                CLASS_NAME.matcher(new String(bytes, ISO_8859_1)).results().toList()) collect(used.group(), found);
    }
}
