package org.carrel.feature.setup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.domain.app.App;

/// The software that `carrel setup` can install, each with a first app.
enum Software {
    R("hello", List.of("app.R", "carrel.yaml")),
    JUPYTER("jupyter", List.of("carrel.yaml")),
    RSTUDIO("rstudio", List.of("carrel.yaml"));

    final String app;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> files;

    Software(String app, List<String> files) {
        this.app = app;
        this.files = files;
    }

    /// Parses `none`, or a list such as `r,jupyter`.
    static List<Software> parse(String text) {
        if (text.equals("none")) return List.of();
        return Stream.of(text.toLowerCase(Locale.ROOT).split("[, ]+", -1))
                .map(ValueParsers.oneOf(List.of("r", "jupyter", "rstudio")))
                .map(word -> valueOf(word.toUpperCase(Locale.ROOT)))
                .distinct()
                .toList();
    }

    static boolean includesR(List<Software> chosen) {
        return chosen.contains(R) || chosen.contains(RSTUDIO);
    }

    Optional<App> findApp(List<App> apps) {
        return apps.stream().filter(it -> it.id().value().equals(app)).findFirst();
    }

    /// Creates the first app. The app appears all at once, so that an interrupted run leaves no incomplete app.
    /// @param moreSettings the lines to add to the app's `carrel.yaml`
    void addApp(Path appsDirectory, String moreSettings) throws IOException {
        Path draft = appsDirectory.resolve("." + app + AtomicFile.TEMP_SUFFIX);
        AdministratorFiles.createDirectory(draft);
        for (String file : files)
            try (InputStream in =
                    Objects.requireNonNull(Software.class.getResourceAsStream("/feature/setup/" + app + "/" + file))) {
                String text = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        + (file.equals("carrel.yaml") ? moreSettings : "");
                AtomicFile.replace(draft.resolve(file), text.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
            }
        Files.move(draft, appsDirectory.resolve(app));
    }
}
