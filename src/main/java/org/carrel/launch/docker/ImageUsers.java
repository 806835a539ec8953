package org.carrel.launch.docker;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Contained;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What images have in `/etc/passwd` and `/etc/group`, so that a session's user can be put there beside them. The
/// engine
/// shows files of containers only, so one is made for each image, read, and removed without having run.
final class ImageUsers {
    private static final Logger log = LoggerFactory.getLogger(ImageUsers.class);
    /// They are read again when there are more.
    private static final int IMAGES_MOST = 1_000;
    /// what a file of a session may have, with room for a line
    private static final int BYTES_MOST = 60 << 10;
    /// One of those that sessions run with, or the gate before the engine would refuse it.
    private static final int UID = 70_000;
    /// Source: POSIX, pax, "ustar Interchange Format": a header of 512 bytes, with the size in octal digits at 124
    private static final int TAR_HEADER = 512;

    private static final int TAR_SIZE_AT = 124;
    private static final int TAR_SIZE_DIGITS = 11;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final DockerApi engine;
    private final Map<String, Map<String, String>> known = new ConcurrentHashMap<>();

    ImageUsers(DockerApi engine) {
        this.engine = engine;
    }

    /// @param image its id
    /// @param boxes as in `Contained`
    /// @return by the file's name in `/etc`; empty when they can't be had, and the user has no name then
    Map<String, String> of(String image, String boxes) {
        Map<String, String> before = known.get(image);
        if (before != null) return before;
        try {
            Map<String, String> files = read(image, boxes);
            if (known.size() >= IMAGES_MOST) known.clear();
            known.put(image, files);
            return files;
        } catch (IOException e) {
            log.warn(
                    "could not read the image's users and groups, so containers of this image"
                            + " will show numeric uids instead of user names image={} because={}",
                    image,
                    e.toString());
            return Map.of();
        }
    }

    private Map<String, String> read(String image, String boxes) throws IOException {
        // one that is left behind, because the engine fell silent, is found and removed as a start that was broken off
        byte[] random = new byte[10];
        RANDOM.nextBytes(random);
        SessionId nobodys = SessionId.of(random);
        Contained unused = new Contained(
                nobodys,
                boxes,
                image,
                List.of(),
                List.of("none"),
                Map.of(),
                UID,
                UID,
                List.of(),
                "",
                "none",
                List.of(),
                ResourceLimits.NONE,
                Map.of(),
                List.of());
        String container = "/containers/" + Contained.name(nobodys);
        engine.ask("POST", "/containers/create?name=" + Contained.name(nobodys), Optional.of(unused.json()));
        try {
            Map<String, String> files = new HashMap<>();
            for (String file : List.of("passwd", "group")) files.put(file, fileOf(container, file));
            return Map.copyOf(files);
        } finally {
            engine.ask("DELETE", container + "?force=1&v=1", Optional.empty());
        }
    }

    private String fileOf(String container, String file) throws IOException {
        String[] text = {""};
        try {
            engine.read(container + "/archive?path=/etc/" + file, tar -> text[0] = first(tar));
        } catch (DockerApi.Refused none) {
            if (none.status != 404) throw none;
        }
        return text[0];
    }

    private static String first(InputStream tar) throws IOException {
        String header = new String(tar.readNBytes(TAR_HEADER), StandardCharsets.ISO_8859_1);
        if (header.length() < TAR_HEADER) throw new IOException("the container engine sent an incomplete archive");
        int size = Integer.parseInt(
                header.substring(TAR_SIZE_AT, TAR_SIZE_AT + TAR_SIZE_DIGITS).strip(), 8);
        if (size > BYTES_MOST)
            throw new IOException("the image's /etc/passwd or /etc/group is larger than " + BYTES_MOST + " bytes");
        return new String(tar.readNBytes(size), StandardCharsets.UTF_8);
    }
}
