package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.domain.user.Owner;

/// What a session's program comes in, where it isn't installed on the machine (docs/adr/0033).
/// @param image   its name, as the container engine knows it, with a tag or digest or without
/// @param pull    when it is fetched from its registry
/// @param port    where a program that can't listen on a unix socket listens inside
/// @param network the engine's name of it, such as `bridge` or `none`; empty: the usual one for programs that listen on
///                a socket, none for those that listen on a port, which others on a network would reach
/// @param volumes directories of the machine that it sees, at most 32
/// @param labels  for tools beside the engine, at most 16, none in Carrel's own name; sorted, since the text of this
///                record tells whether warm sessions are as they should be
public record Container(
        String image, Pull pull, int port, Optional<String> network, List<Volume> volumes, Map<String, String> labels) {
    /// as ShinyProxy's, and that of Shiny's own images
    public static final int DEFAULT_PORT = 3838;

    public static final int VOLUMES_MOST = 32;
    public static final int LABELS_MOST = 16;
    /// names by which Carrel knows its containers begin so
    public static final String OUR_LABELS = "org.carrel.";

    /// name[:tag][@digest]. Source: distribution/reference, "Grammar", a little wider
    private static final Pattern IMAGE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_./:@-]{0,254}");

    private static final Pattern NETWORK = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}");

    /// What `docker run --label` can say: Docker itself asks for no more than a name.
    private static final Pattern LABEL = Pattern.compile("[^\\s\\p{Cntrl}=]{1,255}");

    private static final Pattern LABEL_VALUE = Pattern.compile("\\P{Cntrl}{0,1024}");

    public Container {
        require(isImage(image), "invalid image name: " + image);
        require(port >= 1 && port <= 65_535, "invalid port: " + port);
        network.ifPresent(name -> require(isNetwork(name), "invalid or reserved network name: " + name));
        volumes = List.copyOf(volumes);
        require(volumes.size() <= VOLUMES_MOST, "a container can mount at most " + VOLUMES_MOST + " volumes");
        require(labels.size() <= LABELS_MOST, "a container can have at most " + LABELS_MOST + " labels");
        labels.forEach((name, value) -> require(isLabel(name, value), "invalid or reserved container label: " + name));
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    public Container(String image) {
        this(image, Pull.MISSING, DEFAULT_PORT, Optional.empty(), List.of(), Map.of());
    }

    /// From another image.
    public Container of(String other) {
        return new Container(other, pull, port, network, volumes, labels);
    }

    public static boolean isImage(String name) {
        return IMAGE.matcher(name).matches();
    }

    /// The machine's own and another container's are no networks of an app's own: what listens there is reached.
    public static boolean isNetwork(String name) {
        return NETWORK.matcher(name).matches() && !name.equals("host");
    }

    public static boolean isLabel(String name, String value) {
        return LABEL.matcher(name).matches()
                && !name.startsWith(OUR_LABELS)
                && LABEL_VALUE.matcher(value).matches();
    }

    public enum Pull {
        /// when the engine doesn't have it
        MISSING,
        /// before each start, in case its name means a newer one by now
        ALWAYS,
        /// by an administrator alone
        NEVER;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param source   absolute path on the machine; `{user}` in it is the session's user
    /// @param target   absolute path inside
    /// @param readOnly whatever the modes of its files allow
    public record Volume(String source, String target, boolean readOnly) {
        private static final String USER = "{user}";

        public Volume {
            for (String path : List.of(source, target)) {
                require(path.startsWith("/") && path.length() <= 4096, "must be an absolute path, not " + path);
                require(path.chars().noneMatch(c -> c < ' '), "a volume path must not contain control characters");
                require(
                        !List.of(path.split("/")).contains(".."),
                        "must be a path that does not contain \"..\", not " + path);
            }
            require(!target.equals("/"), "a volume cannot be mounted at `/`, the root of the container");
        }

        /// `/srv/data`, `/srv/data:/data`, `/srv/data:/data:ro`
        public static Volume of(String text) {
            String[] parts = text.split(":", -1);
            boolean modeIsKnown = parts.length < 3 || parts[2].equals("ro") || parts[2].equals("rw");
            require(
                    parts.length <= 3 && modeIsKnown,
                    "must have the form HOST_PATH[:CONTAINER_PATH[:MODE]], where"
                            + " MODE is ro or rw (for example, /srv/data:/data:ro), not \"" + text + "\"");
            return new Volume(
                    parts[0], parts.length > 1 ? parts[1] : parts[0], parts.length > 2 && parts[2].equals("ro"));
        }

        /// Whether each user has another one.
        public boolean isPersonal() {
            return source.contains(USER) || target.contains(USER);
        }

        public Volume of(Owner user) {
            return new Volume(source.replace(USER, user.value()), target.replace(USER, user.value()), readOnly);
        }
    }
}
