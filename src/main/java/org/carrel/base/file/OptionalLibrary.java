package org.carrel.base.file;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Loads libraries that only some configurations need. Each library has its own directory outside the class path, such
/// as `lib/ec2`. An installation that does not use a library never opens its JAR files.
public final class OptionalLibrary {
    private static final Map<String, ClassLoader> OPENED = new HashMap<>();

    private OptionalLibrary() {}

    /// Opens the JAR files and keeps them open. Call this before dropping root privileges, because the unprivileged
    /// user may be unable to read the installation directory.
    /// @param directory a subdirectory of `lib`
    /// @param plugIn the only Carrel package whose classes can see the JAR files, with a trailing dot
    public static synchronized ClassLoader open(String directory, String plugIn) throws IOException {
        ClassLoader opened = OPENED.get(directory);
        if (opened == null) {
            opened = loader(directory, plugIn);
            OPENED.put(directory, opened);
        }
        return opened;
    }

    private static ClassLoader loader(String directory, String plugIn) throws IOException {
        URL location =
                OptionalLibrary.class.getProtectionDomain().getCodeSource().getLocation();
        Path jars =
                Path.of(URI.create(location.toString())).resolveSibling("lib").resolve(directory);
        // In a development build, everything is on one class path.
        if (!Files.isDirectory(jars)) return OptionalLibrary.class.getClassLoader();
        List<URL> urls = new ArrayList<>(List.of(location));
        try (DirectoryStream<Path> found = Files.newDirectoryStream(jars, "*.jar")) {
            for (Path jar : found) urls.add(jar.toUri().toURL());
        }
        PlugInLoader loader = new PlugInLoader(urls.toArray(URL[]::new), plugIn);
        // Open each JAR file twice: once for loading classes, and once for resources that are read by URL.
        for (URL found : Collections.list(loader.findResources("META-INF/MANIFEST.MF")))
            found.openConnection().connect();
        return loader;
    }

    /// A class loader for an optional library and its plug-in, the Carrel package that uses the library. This
    /// loader defines the plug-in's classes itself, so that they can see the library. For all other classes, it
    /// asks the parent loader first.
    private static final class PlugInLoader extends URLClassLoader {
        private final String plugIn;

        PlugInLoader(URL[] urls, String plugIn) {
            super(urls, OptionalLibrary.class.getClassLoader());
            this.plugIn = plugIn;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(plugIn)) return super.loadClass(name, resolve);
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }
}
