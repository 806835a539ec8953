package org.carrel.config;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Pull;
import org.carrel.domain.app.Container.Volume;

/// Reads what an app runs in: `image`, or `container` where there is more to say.
public final class ContainerReader {
    /// Begins the name of an image that an import couldn't know. No registry has it (RFC 2606), so nothing of a
    /// stranger's is ever fetched by it.
    public static final String TO_BE_COMPLETED = "to-be-completed.invalid/";

    private final Optional<List<String>> allowed;

    private ContainerReader(Optional<List<String>> allowed) {
        this.allowed = allowed;
    }

    /// For apps of the settings file: whoever writes that may say which images run.
    static ContainerReader ofAnyImage() {
        return new ContainerReader(Optional.empty());
    }

    /// For apps that others put there.
    /// @param allowed patterns, as in `DockerSettings`
    static ContainerReader of(List<String> allowed) {
        return new ContainerReader(Optional.of(allowed));
    }

    /// @return empty where there is none, or a wrong one: then findings hold an error
    Optional<Container> read(SectionReader section) {
        Optional<String> brief = section.value("image", this::image);
        if (brief.filter(name -> name.startsWith(TO_BE_COMPLETED)).isPresent())
            section.warning(
                    "image", "is a placeholder left by `carrel import`; replace it with the name of the app's image");
        Optional<SectionReader> container = section.section("container");
        if (container.isEmpty()) return brief.map(Container::new);
        SectionReader more = container.get();
        Optional<String> image = more.value("image", this::image).or(() -> brief);
        if (section.has("image") && more.has("image"))
            more.error("image", "duplicates the app's own `image` setting; remove one of the two settings");
        else if (!section.has("image") && !more.has("image")) section.error("container", "requires an image");
        Pull pull = more.value("pull", ContainerReader::pull).orElse(Pull.MISSING);
        int port = more.number("port", 1, 65_535, Container.DEFAULT_PORT);
        Optional<String> network = more.value("network", ContainerReader::network);
        List<Volume> volumes = more.list("volumes", Volume::of).orElse(List.of());
        if (volumes.size() > Container.VOLUMES_MOST)
            more.error("volumes", "can have at most " + Container.VOLUMES_MOST + " volumes");
        Optional<Map<String, String>> labels = labels(more);
        more.done();
        if (volumes.size() > Container.VOLUMES_MOST || labels.isEmpty()) return Optional.empty();
        return image.map(name -> new Container(name, pull, port, network, volumes, labels.get()));
    }

    /// One that an app may name here.
    String image(String name) {
        if (!Container.isImage(name))
            throw new InvalidValueException("must be an image name such as rocker/shiny:4", name);
        if (allowed.isPresent() && !DockerSettings.allows(allowed.get(), name))
            throw new IllegalArgumentException(
                    "cannot be " + name + ": apps in the apps directory can only use images that"
                            + " an administrator lists in node.docker.images"
                            + (allowed.get().isEmpty()
                                    ? " (currently empty)"
                                    : " (currently " + String.join(", ", allowed.get()) + ")"));
        return name;
    }

    /// @return empty when there is a wrong one
    private static Optional<Map<String, String>> labels(SectionReader section) {
        Map<String, String> labels = section.texts("labels");
        boolean tooMany = labels.size() > Container.LABELS_MOST;
        if (tooMany) section.error("labels", "can have at most " + Container.LABELS_MOST + " labels");
        Optional<String> wrong = labels.entrySet().stream()
                .filter(label -> !Container.isLabel(label.getKey(), label.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
        wrong.ifPresent(name -> section.error(
                "labels",
                "contains the invalid label \"" + SettingsTree.shown(name)
                        + "\"; label names cannot contain spaces or `=`. Each"
                        + " value must be a single line. The prefix " + Container.OUR_LABELS
                        + " is reserved for Carrel"));
        return tooMany || wrong.isPresent() ? Optional.empty() : Optional.of(labels);
    }

    private static Pull pull(String word) {
        return Arrays.stream(Pull.values())
                .filter(pull -> pull.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new InvalidValueException("must be \"missing\", \"always\" or \"never\"", word));
    }

    private static String network(String name) {
        if (!Container.isNetwork(name))
            throw new InvalidValueException(
                    "must be a container network other than the host network, such as `bridge` or `none`", name);
        return name;
    }
}
