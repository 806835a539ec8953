package org.carrel.session.kind;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keys by which users are signed on to servers that run already. They belong to root, so they are read while this
/// program is root, and kept; one that wasn't there then is looked for again, and may be out of reach by now.
public final class CookieKeys {
    private static final Logger log = LoggerFactory.getLogger(CookieKeys.class);
    private static final int BYTES_MOST = 4096;

    /// Where an `rserver` of root's looks, one after the other, unless its settings name another file
    /// (`SecureKeyFile.cpp`). The second is made when there is none.
    static final String FIRST = "/etc/rstudio/secure-cookie-key";

    static final String SECOND = "/var/lib/rstudio-server/secure-cookie-key";
    /// readable by its group at most
    private static final int FORBIDDEN = 037;

    private final Map<String, byte[]> keys = new ConcurrentHashMap<>();
    private final Path first;

    public CookieKeys() {
        this(Path.of(FIRST));
    }

    CookieKeys(Path first) {
        this.first = first;
    }

    /// Reads it now, if it can be read.
    public void look(String path) {
        obstacle(path)
                .ifPresent(why -> log.warn("could not read the secure cookie key of RStudio Server cause=\"{}\"", why));
    }

    /// Why there is no such key, with the next step.
    Optional<String> obstacle(String path) {
        try {
            key(path);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// @throws IOException with a sentence and the next step
    byte[] key(String path) throws IOException {
        byte[] known = keys.get(path);
        if (known != null) return known;
        boolean hidden = path.equals(SECOND) && Files.exists(first, LinkOption.NOFOLLOW_LINKS) && !isNamed();
        byte[] fresh = read(hidden ? first : Path.of(path));
        keys.put(path, fresh);
        return fresh;
    }

    /// Whether the settings of `rserver` name a file for it; then it looks nowhere else.
    private boolean isNamed() throws IOException {
        Path settings = first.resolveSibling("rserver.conf");
        if (!Files.isReadable(settings)) return false;
        try (Stream<String> lines = Files.lines(settings, StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.strip().startsWith("secure-cookie-key-file"));
        }
    }

    /// The server hands it on as a C string (`SecureCookie.cpp`): only what stands before a NUL counts, a line's end
    /// too.
    private static byte[] counted(Path path, byte[] key) throws IOException {
        int end = 0;
        while (end < key.length && key[end] != 0) end++;
        if (end == 0)
            throw new IOException(path + " starts with a NUL byte. With this key, anyone could sign in as any"
                    + " user; delete the file so that RStudio Server generates a new key");
        return Arrays.copyOf(key, end);
    }

    private static byte[] read(Path path) throws IOException {
        try {
            if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))
                throw new IOException(
                        Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                                ? path + " is not a regular file"
                                : path + " does not exist; start RStudio Server once to generate this key"
                                        + " file. Then copy the file to all nodes and restart Carrel");
            int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            if ((mode & FORBIDDEN) != 0)
                throw new IOException(path
                        + " is accessible to other users, who could use the key to sign in as anyone; run `chmod 600 "
                        + path + "`, then have RStudio Server generate a new key");
            byte[] key;
            try (var in = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS)) {
                key = in.readNBytes(BYTES_MOST + 1);
            }
            if (key.length < SecureCookie.KEY_LEAST || key.length > BYTES_MOST)
                throw new IOException(path + " is not a valid RStudio Server key: its size must be "
                        + SecureCookie.KEY_LEAST + " to " + BYTES_MOST + " bytes, not " + key.length);
            return counted(path, key);
        } catch (NoSuchFileException gone) {
            throw new IOException("file not found: " + path, gone);
        } catch (AccessDeniedException denied) {
            throw new IOException(
                    path + " is not readable by Carrel. Carrel reads this key only at startup, before dropping root"
                            + " privileges; start Carrel as root, and restart Carrel whenever the key changes",
                    denied);
        }
    }
}
