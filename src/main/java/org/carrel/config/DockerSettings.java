package org.carrel.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.app.Container;

/// This node's container engine, and what it may run.
/// @param socket where its API is
/// @param images that apps of the apps directory may use, besides none: names in which `*` stands for anything, and
///               without a tag for all of them. Images named in the settings file itself need no leave
/// @param login  a file as `docker login` writes it, for registries that ask who fetches; empty: nobody says who
public record DockerSettings(Path socket, List<String> images, Optional<Path> login) {
    public static final DockerSettings USUAL =
            new DockerSettings(Path.of("/var/run/docker.sock"), List.of(), Optional.empty());

    private static final int IMAGES_MOST = 100;
    private static final String ANYTHING = "*";

    public DockerSettings {
        images = List.copyOf(images);
    }

    static DockerSettings read(SectionReader section, Path base) {
        Path socket = section.location("socket", base).orElse(USUAL.socket());
        List<String> images = section.list("images", DockerSettings::pattern).orElse(List.of()).stream()
                .limit(IMAGES_MOST + 1L)
                .toList();
        if (images.size() > IMAGES_MOST) section.error("images", "can have at most " + IMAGES_MOST + " image names");
        Optional<Path> login = section.file("login", base);
        section.done();
        return new DockerSettings(socket, images, login);
    }

    private static String pattern(String text) {
        if (!Container.isImage(text.replace(ANYTHING, "x")))
            throw new InvalidValueException("must contain image names such as rocker/* or python:3.13", text);
        return text;
    }

    static boolean allows(List<String> patterns, String image) {
        return patterns.stream().anyMatch(pattern -> {
            String name = Stream.of(pattern.split(Pattern.quote(ANYTHING), -1))
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*"));
            return Pattern.matches(name + "(:[A-Za-z0-9_.-]+)?(@[A-Za-z0-9:]+)?", image);
        });
    }
}
