package org.carrel.config;

import static org.carrel.base.yaml.ValueType.constantOf;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Pull;
import org.carrel.domain.app.Container.Volume;

/// Reads an app's container settings, from either the short form `image` or the full `container` section.
public final class ContainerReader {
    /// The prefix of the placeholder that `carrel import` writes when it cannot determine an image name. The domain
    /// `.invalid` is reserved (RFC 2606), so the placeholder can never match a real image.
    public static final String PLACEHOLDER_PREFIX = "to-be-completed.invalid/";

    public static final Setting<Void> CONTAINER =
            Setting.of("container", section()).help("A section with additional container settings.");
    private static final Setting<String> IMAGE = CONTAINER
            .declare("image", text())
            .describeDefault("the app's `image`")
            .help("The name of the Docker image, as an alternative to the app's `image` setting. Set either"
                    + " `image` or `container.image`, but not both.");
    private static final Setting<String> PATH = CONTAINER
            .declare("path", parsedBy(ContainerReader::path))
            .help("The absolute path of the app's directory in the image. It cannot be combined with the app's"
                    + " own `path` or `source`.");
    private static final Setting<Integer> PORT = CONTAINER
            .declare("port", number(1, 65_535))
            .byDefault(Container.DEFAULT_PORT)
            .help("The port on which the program listens inside the container. Only `web` apps use a port, and"
                    + " only if their `command` does not use `{socket}`.");
    public static final Setting<Pull> PULL = CONTAINER
            .declare("pull", constantOf(Pull.class))
            .byDefault(Pull.MISSING)
            .help("When Carrel pulls the image: `missing` (only if the node does not have the image), `always`"
                    + " (before a session starts) or `never`.");
    public static final Setting<String> NETWORK = CONTAINER
            .declare("network", parsedBy(ContainerReader::network))
            .describeDefault("`none` if the program listens on a port, otherwise `bridge`")
            .help("The Docker network for the container. The `host` network is not allowed.");
    public static final Setting<List<Volume>> VOLUMES = CONTAINER
            .declare("volumes", listOf(parsedBy(Volume::of)))
            .help("Host directories to mount in the container, written as `/srv/data`, `/srv/data:/data` or"
                    + " `/srv/data:/data:ro`. Carrel replaces `{user}` in a path with the user name.");
    public static final Setting<Map<String, String>> LABELS = CONTAINER
            .declare("labels", mapOf(text()))
            .help("Up to 16 Docker labels for the container, such as `{team: stats}`.");

    private final Optional<List<String>> allowed;
    private final boolean acceptsFiles;

    private ContainerReader(Optional<List<String>> allowed, boolean acceptsFiles) {
        this.allowed = allowed;
        this.acceptsFiles = acceptsFiles;
    }

    /// Returns a reader that allows every image. It is used for the settings file, whose author is trusted to
    /// choose images.
    static ContainerReader ofAnyImage() {
        return new ContainerReader(Optional.empty(), false);
    }

    /// Returns a reader that accepts only certain images. It is used for the apps directory, whose authors need not
    /// be administrators.
    /// @param allowed the patterns of allowed images, as in `DockerSettings`
    static ContainerReader of(List<String> allowed) {
        return new ContainerReader(Optional.of(allowed), false);
    }

    /// Returns a copy that also accepts the absolute path of an image file.
    ContainerReader withImageFiles() {
        return new ContainerReader(allowed, true);
    }

    /// Returns whether an administrator wrote the settings that this reader reads.
    boolean isTrusted() {
        return allowed.isEmpty();
    }

    /// Returns the container, or empty if the settings are absent or invalid. Invalid settings are reported as an
    /// error.
    Optional<Container> read(SectionReader section, boolean skipsHealthCheck) {
        Optional<String> shortForm = section.value(AppKeys.IMAGE, this::image);
        if (shortForm.filter(name -> name.startsWith(PLACEHOLDER_PREFIX)).isPresent())
            section.warning(
                    AppKeys.IMAGE,
                    "is a placeholder left by `carrel import`; replace it with the name of the app's image");
        SectionReader containerSection = section.sectionOrEmpty(CONTAINER);
        Optional<String> image = containerSection.value(IMAGE, this::image).or(() -> shortForm);
        if (section.has(AppKeys.IMAGE) && containerSection.has(IMAGE))
            containerSection.error(IMAGE, "duplicates the app's own `image` setting; remove one of the two settings");
        else if (section.section(CONTAINER).isPresent() && !section.has(AppKeys.IMAGE) && !containerSection.has(IMAGE))
            section.error(CONTAINER, "requires an image");
        Pull pull = containerSection.get(PULL);
        int port = containerSection.get(PORT);
        Optional<String> network = containerSection.find(NETWORK);
        List<Volume> volumes = containerSection.get(VOLUMES);
        if (volumes.size() > Container.MAX_VOLUMES)
            containerSection.error(VOLUMES, "can have at most " + Container.MAX_VOLUMES + " volumes");
        Optional<Map<String, String>> labels = labels(containerSection);
        Optional<String> path = containerSection.find(PATH);
        if (path.isPresent())
            section.forbid(
                    List.of(AppKeys.PATH, AppKeys.SOURCE),
                    "cannot be used with `container.path`; set only one of the two");
        containerSection.rejectUnknownKeys();
        if (volumes.size() > Container.MAX_VOLUMES || labels.isEmpty()) return Optional.empty();
        return image.map(
                name -> new Container(name, pull, port, network, volumes, labels.get(), path, skipsHealthCheck));
    }

    /// Returns the image name after checking that it is valid and allowed.
    String image(String name) {
        if (!Container.isImage(name) && !(acceptsFiles && Container.isImageFile(name)))
            throw new InvalidValueException(
                    acceptsFiles
                            ? "must be an absolute path such as /shared/images/r.sif, or an image name"
                            : "must be an image name such as rocker/shiny:4",
                    name);
        if (allowed.isPresent() && !DockerSettings.allows(allowed.get(), name))
            throw new IllegalArgumentException(
                    "cannot be " + name + ": apps in the apps directory can only use images that"
                            + " an administrator lists in node.docker.images"
                            + (allowed.get().isEmpty()
                                    ? " (currently empty)"
                                    : " (currently " + String.join(", ", allowed.get()) + ")"));
        return name;
    }

    /// Returns the labels, or empty if any label is invalid or there are too many.
    private static Optional<Map<String, String>> labels(SectionReader section) {
        Map<String, String> labels = section.get(LABELS);
        boolean tooMany = labels.size() > Container.MAX_LABELS;
        if (tooMany) section.error(LABELS, "can have at most " + Container.MAX_LABELS + " labels");
        Optional<String> wrong = labels.entrySet().stream()
                .filter(label -> !Container.isLabel(label.getKey(), label.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
        wrong.ifPresent(name -> section.error(
                LABELS,
                "contains the invalid label \"" + SettingsTree.forDisplay(name)
                        + "\"; label names cannot contain spaces or `=`. Each"
                        + " value must be a single line. The prefix " + Container.RESERVED_LABEL_PREFIX
                        + " is reserved for Carrel"));
        return tooMany || wrong.isPresent() ? Optional.empty() : Optional.of(labels);
    }

    private static String path(String text) {
        if (!text.matches("/\\P{Cc}{0,4095}"))
            throw new InvalidValueException("must be an absolute path in the app's image", text);
        return Path.of(text).normalize().toString();
    }

    private static String network(String name) {
        if (!Container.isNetwork(name))
            throw new InvalidValueException(
                    "must be a container network such as `bridge` or `none` (`host` is not allowed)", name);
        return name;
    }
}
