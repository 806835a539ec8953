package org.carrel.launch.docker;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.RandomBytes;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.ContainerSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads `/etc/passwd` and `/etc/group` from container images, so that a session's user can be added to these files.
///
/// The container engine can read files from a container, but not from an image. This class therefore creates a
/// temporary container for each image, and never starts that container.
final class ImageUsers {
    private static final Logger log = LoggerFactory.getLogger(ImageUsers.class);
    /// The maximum number of cached images. The cache is cleared when it is full.
    private static final int MAX_CACHED_IMAGES = 1_000;
    /// The maximum size of an image's `passwd` or `group` file. Carrel adds one line, and the result must still fit
    /// the size limit for a session's startup files.
    private static final int MAX_FILE_BYTES = 60 << 10;
    /// The uid of the temporary container. It must be in the range for sessions, or `ContainerEngineProxy` would
    /// reject the request.
    private static final int UID = 70_000;
    /// A tar header has 512 bytes and contains the file size in octal at offset 124. Source: POSIX, pax, "ustar
    /// Interchange Format".
    private static final int TAR_HEADER = 512;

    private static final int TAR_SIZE_AT = 124;
    private static final int TAR_SIZE_DIGITS = 11;

    private final DockerApi engine;
    private final Map<String, Map<String, String>> cache = new ConcurrentHashMap<>();

    ImageUsers(DockerApi engine) {
        this.engine = engine;
    }

    /// @param image the image ID
    /// @param instanceDirectory the directory that identifies this Carrel instance; see `ContainerSpec`
    /// @return the contents of `passwd` and `group`, by file name. If the files cannot be read, the map is empty,
    ///     and the session's user has no name in the container.
    Map<String, String> of(String image, String instanceDirectory) {
        Map<String, String> before = cache.get(image);
        if (before != null) return before;
        try {
            Map<String, String> files = read(image, instanceDirectory);
            if (cache.size() >= MAX_CACHED_IMAGES) cache.clear();
            cache.put(image, files);
            return files;
        } catch (IOException e) {
            log.warn(
                    "could not read the image's users and groups, so containers of this image"
                            + " will show numeric uids instead of user names image={} reason={}",
                    image,
                    e.toString());
            return Map.of();
        }
    }

    private Map<String, String> read(String image, String instanceDirectory) throws IOException {
        // If an engine outage leaves this container behind, Carrel later removes it like any other container that never
        // started.
        SessionId temporaryId = SessionId.of(RandomBytes.next(10));
        ContainerSpec unused = new ContainerSpec(
                temporaryId,
                instanceDirectory,
                image,
                new ContainerSpec.Program(List.of(), List.of("none"), Map.of(), ""),
                new ContainerSpec.User(UID, UID, List.of()),
                "none",
                List.of(),
                ContainerSpec.Allocation.NONE,
                Map.of(),
                false);
        String container = "/containers/" + ContainerSpec.name(temporaryId);
        engine.request(
                "POST", "/containers/create?name=" + ContainerSpec.name(temporaryId), Optional.of(unused.json()));
        try {
            Map<String, String> files = new HashMap<>();
            for (String file : List.of("passwd", "group")) files.put(file, fileOf(container, file));
            return Map.copyOf(files);
        } finally {
            engine.request("DELETE", container + "?force=1&v=1", Optional.empty());
        }
    }

    private String fileOf(String container, String file) throws IOException {
        String[] text = {""};
        try {
            engine.read(container + "/archive?path=/etc/" + file, tar -> text[0] = readFirstEntry(tar));
        } catch (DockerApi.Refused none) {
            if (none.status != 404) throw none;
        }
        return text[0];
    }

    private static String readFirstEntry(InputStream tar) throws IOException {
        String header = new String(tar.readNBytes(TAR_HEADER), StandardCharsets.ISO_8859_1);
        if (header.length() < TAR_HEADER) throw new IOException("the container engine sent an incomplete archive");
        int size = Integer.parseInt(
                header.substring(TAR_SIZE_AT, TAR_SIZE_AT + TAR_SIZE_DIGITS).strip(), 8);
        if (size > MAX_FILE_BYTES)
            throw new IOException("the image's /etc/passwd or /etc/group is larger than " + MAX_FILE_BYTES + " bytes");
        return new String(tar.readNBytes(size), StandardCharsets.UTF_8);
    }
}
