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

/// Caches the cookie keys with which Carrel signs users in to attached RStudio Servers.
///
/// The key files belong to root, so Carrel reads them at startup, before it drops root privileges. If a file is missing
/// at startup, Carrel tries again later, but may then lack the permission to read it.
public final class RStudioCookieKeys {
    private static final Logger log = LoggerFactory.getLogger(RStudioCookieKeys.class);
    private static final int MAX_KEY_BYTES = 4096;

    /// The default key file of an `rserver` that runs as root (`SecureKeyFile.cpp`). If this file is missing,
    /// `rserver` uses `FALLBACK_KEY_FILE`, and creates it if necessary. A key file in the `rserver` settings
    /// overrides both.
    static final String PRIMARY_KEY_FILE = "/etc/rstudio/secure-cookie-key";

    static final String FALLBACK_KEY_FILE = "/var/lib/rstudio-server/secure-cookie-key";
    /// The permission bits that a key file must not have. The group may have only read access, and other users may
    /// have no access.
    private static final int FORBIDDEN_MODE_BITS = 037;

    private final Map<String, byte[]> keys = new ConcurrentHashMap<>();
    private final Path primaryKeyFile;

    public RStudioCookieKeys() {
        this(Path.of(PRIMARY_KEY_FILE));
    }

    RStudioCookieKeys(Path primaryKeyFile) {
        this.primaryKeyFile = primaryKeyFile;
    }

    /// Reads and caches the key now, or logs a warning if it cannot be read.
    public void preload(String path) {
        problem(path)
                .ifPresent(reason ->
                        log.warn("could not read the secure cookie key of RStudio Server cause=\"{}\"", reason));
    }

    /// Returns the reason why the key is unavailable and how to fix it, or empty if the key is available.
    Optional<String> problem(String path) {
        try {
            key(path);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// @throws IOException with a message that explains the problem and how to fix it
    byte[] key(String path) throws IOException {
        byte[] known = keys.get(path);
        if (known != null) return known;
        boolean hidden = path.equals(FALLBACK_KEY_FILE)
                && Files.exists(primaryKeyFile, LinkOption.NOFOLLOW_LINKS)
                && !isKeyFileConfigured();
        byte[] fresh = read(hidden ? primaryKeyFile : Path.of(path));
        keys.put(path, fresh);
        return fresh;
    }

    /// Returns whether `rserver.conf` names a key file. If so, `rserver` ignores the default key files.
    private boolean isKeyFileConfigured() throws IOException {
        Path settings = primaryKeyFile.resolveSibling("rserver.conf");
        if (!Files.isReadable(settings)) return false;
        try (Stream<String> lines = Files.lines(settings, StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.strip().startsWith("secure-cookie-key-file"));
        }
    }

    /// Truncates the key at the first NUL, because the server treats it as a C string (`SecureCookie.cpp`). A line
    /// break remains part of the key.
    private static byte[] truncateAtNul(Path path, byte[] key) throws IOException {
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
            if ((mode & FORBIDDEN_MODE_BITS) != 0)
                throw new IOException(path
                        + " is accessible to other users, who could use the key to sign in as anyone; run `chmod 600 "
                        + path + "`, then have RStudio Server generate a new key");
            byte[] key;
            try (var in = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS)) {
                key = in.readNBytes(MAX_KEY_BYTES + 1);
            }
            if (key.length < SecureCookie.MIN_KEY_BYTES || key.length > MAX_KEY_BYTES)
                throw new IOException(path + " is not a valid RStudio Server key: its size must be "
                        + SecureCookie.MIN_KEY_BYTES + " to " + MAX_KEY_BYTES + " bytes, not " + key.length);
            return truncateAtNul(path, key);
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
