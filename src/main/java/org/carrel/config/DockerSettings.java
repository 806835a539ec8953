package org.carrel.config;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.domain.app.Container;

/// The settings for this node's container engine and the images that it may run.
/// @param socket the engine's API socket
/// @param images the patterns of the images that apps in the apps directory may use. A `*` matches any text, and a
///     pattern without a tag matches every tag. Images named in the settings file are always allowed
/// @param login a registry credentials file as written by `docker login`, or empty to pull anonymously
public record DockerSettings(Path socket, List<String> images, Optional<Path> login) {
    public static final DockerSettings DEFAULT =
            new DockerSettings(Path.of("/var/run/docker.sock"), List.of(), Optional.empty());

    private static final int MAX_IMAGES = 100;
    private static final String WILDCARD = "*";

    static final Setting<Void> DOCKER = Setting.of("docker", section()).help("How this node runs containers.");
    private static final Setting<String> SOCKET = DOCKER.declare("socket", text())
            .byDefault(DEFAULT.socket().toString())
            .help("The path of the Docker Engine socket.");
    private static final Setting<List<String>> IMAGES = DOCKER.declare(
                    "images", listOf(parsedBy(DockerSettings::pattern)))
            .help("The Docker images that apps in the [apps directory](apps.md#add-an-app) are allowed to use,"
                    + " such as `[rocker/*, python:3.13]`. Apps in the main settings file can use any image.");
    private static final Setting<String> LOGIN = DOCKER.declare("login", text())
            .help("The path of the credentials file that `docker login` created. Carrel uses this file to pull"
                    + " images from private registries.");

    public DockerSettings {
        images = List.copyOf(images);
    }

    static DockerSettings read(SectionReader section, Path base) {
        Path socket = section.location(SOCKET, base).orElse(Path.of(SOCKET.defaultValue()));
        List<String> images =
                section.get(IMAGES).stream().limit(MAX_IMAGES + 1L).toList();
        if (images.size() > MAX_IMAGES) section.error(IMAGES, "can have at most " + MAX_IMAGES + " image names");
        Optional<Path> login = section.file(LOGIN, base);
        section.rejectUnknownKeys();
        return new DockerSettings(socket, images, login);
    }

    private static String pattern(String text) {
        String example = text.replace(WILDCARD, "x");
        if (!Container.isImage(example) && !Container.isImageFile(example))
            throw new InvalidValueException("must contain image names such as rocker/* or python:3.13", text);
        return text;
    }

    static boolean allows(List<String> patterns, String image) {
        return patterns.stream().anyMatch(pattern -> {
            String name = Stream.of(pattern.split(Pattern.quote(WILDCARD), -1))
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*"));
            return Pattern.matches(name + "(:[A-Za-z0-9_.-]+)?(@[A-Za-z0-9:]+)?", image);
        });
    }
}
