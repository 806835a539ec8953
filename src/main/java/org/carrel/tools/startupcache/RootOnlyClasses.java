package org.carrel.tools.startupcache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Loads the classes that Carrel may need when it starts as root, which no training run executes. They belong in the
/// cache's second layer, because a node uses only some of them (ADR 79).
final class RootOnlyClasses {
    private RootOnlyClasses() {}

    static void load() throws IOException {
        Path own = Path.of(RootOnlyClasses.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        if (!Files.isRegularFile(own)) return; // The AOT cache can contain only classes from JAR files.
        List<String> packages = List.of(
                "org/carrel/main/",
                "org/carrel/server/",
                "org/carrel/launch/process/",
                "org/carrel/launch/protocol/",
                "org/carrel/launch/root/",
                "org/carrel/gateway/restart/");
        try (ZipFile jar = new ZipFile(own.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String file = entry.getName();
                if (file.endsWith(".class") && packages.stream().anyMatch(file::startsWith))
                    Class.forName(
                            file.substring(0, file.length() - ".class".length()).replace('/', '.'),
                            false,
                            RootOnlyClasses.class.getClassLoader());
            }
        } catch (ClassNotFoundException impossible) {
            throw new IOException(impossible);
        }
    }
}
