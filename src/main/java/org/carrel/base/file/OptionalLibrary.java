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

/// Jars that only some settings need. They lie in a directory beside the program's own (`lib/ec2`), not on its class
/// path, and are opened when they are asked for: nobody else's start finds them.
public final class OptionalLibrary {
    private static final Map<String, ClassLoader> OPENED = new HashMap<>();

    private OptionalLibrary() {}

    /// Opens the jars, which stay open. To be called before root is given up: where the program lies may be closed
    /// to the user it becomes.
    /// @param directory below `lib`
    /// @param plugIn    package of ours, with a dot at its end, whose classes use the jars; nobody else's see them
    public static synchronized ClassLoader open(String directory, String plugIn) throws IOException {
        ClassLoader opened = OPENED.get(directory);
        if (opened == null) {
            opened = loader(directory, plugIn);
            OPENED.put(directory, opened);
        }
        return opened;
    }

    private static ClassLoader loader(String directory, String plugIn) throws IOException {
        URL place = OptionalLibrary.class.getProtectionDomain().getCodeSource().getLocation();
        Path jars = Path.of(URI.create(place.toString())).resolveSibling("lib").resolve(directory);
        // where it is developed, everything is on one class path
        if (!Files.isDirectory(jars)) return OptionalLibrary.class.getClassLoader();
        List<URL> urls = new ArrayList<>(List.of(place));
        try (DirectoryStream<Path> found = Files.newDirectoryStream(jars, "*.jar")) {
            for (Path jar : found) urls.add(jar.toUri().toURL());
        }
        PlugInLoader loader = new PlugInLoader(urls.toArray(URL[]::new), plugIn);
        // once for classes and once for what is read by its address
        for (URL found : Collections.list(loader.findResources("META-INF/MANIFEST.MF")))
            found.openConnection().connect();
        return loader;
    }

    /// Everything comes from the program itself, but for the plug-in: its classes must see the jars.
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
