package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;

/// Checks that a node downloads and runs apps in different languages, given only their source and start command, and
/// that visitors can open them.
@Needs({Thing.R, Thing.DJANGO, Thing.GIT, Thing.PERL})
class AnyPlatformTest {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String SETTINGS = """
            limits: {visitors-per-address: 100}
            apps:
              geyser: {kind: shiny, source: repositories/geyser, revision: %s, visitors: true}
              site:
                {kind: web, source: repositories/django, revision: %s, prepare: [/usr/bin/python3, -m, compileall, -q, .],
                 command: [/usr/bin/python3, manage.py, runserver, --noreload, "{port}"], visitors: true}
              desk:
                {kind: web, source: repositories/jvm.tar.gz, revision: %s, command: [%s, Desk.java, "{port}"], visitors: true}
            """;

    @Test
    void fetches_and_runs_a_shiny_a_django_and_a_java_app() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared("")) {
            Path sources = Files.createDirectory(carrel.state().resolve("repositories"));
            String geyser = repository(sources.resolve("geyser"), "apps/geyser/app.R");
            String site = repository(sources.resolve("django"), "apps/django/manage.py");
            run(
                    sources,
                    "tar",
                    "-C",
                    Path.of("src/test/resources/apps").toAbsolutePath().toString(),
                    "-czf",
                    "jvm.tar.gz",
                    "jvm");
            String archive = run(sources, "sha256sum", "jvm.tar.gz").split(" ")[0];
            Path file = carrel.state().resolve("carrel.yaml");
            String before = Files.readString(file);
            Files.writeString(file, before + SETTINGS.formatted(geyser, site, archive, JAVA));
            carrel.startAgain();

            String page;
            try (ExecutorService at = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<String> shiny = at.submit(() -> openAsVisitor(carrel, "geyser"));
                Future<String> django = at.submit(() -> openAsVisitor(carrel, "site"));
                Future<String> java = at.submit(() -> openAsVisitor(carrel, "desk"));
                assertThat(shiny.get()).contains("Shiny from a repository");
                assertThat(java.get()).contains("Java from an archive");
                page = django.get();
            }
            assertThat(page).contains("Django in ");
            // The path of a working copy ends with the path of its original.
            Path used = Path.of(page.replaceAll("(?s).*Django in (?:[^<]*/carrel-app/root)?([^<]+)<.*", "$1"));
            assertThat(used).exists().hasFileName(used.getFileName().toString());
            assertThat(used.resolve("__pycache__")).as("it was prepared").isDirectory();
            assertThat(used.resolve(".git")).doesNotExist();

            Path source = sources.resolve("django/manage.py");
            Files.writeString(source, Files.readString(source).replace("Django in", "Django anew in"));
            String next = commit(sources.resolve("django"));
            Files.writeString(file, before + SETTINGS.formatted(geyser, next, archive, JAVA));
            RunningCarrel.await("the next revision", () -> carrel.outputText().contains("revision=" + next));
            RunningCarrel.await("it is used", () -> {
                try {
                    return openAsVisitor(carrel, "site").contains("Django anew in ");
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }

    private static String openAsVisitor(RunningCarrel carrel, String app) throws Exception {
        return new AnonymousBrowser(carrel.port, "/app/" + app).awaitApp();
    }

    private static String repository(Path directory, String file) throws Exception {
        Files.createDirectory(directory);
        Path from = Path.of("src/test/resources", file);
        Files.copy(from, directory.resolve(from.getFileName()));
        run(directory, "git", "init", "-q");
        return commit(directory);
    }

    private static String commit(Path repository) throws Exception {
        run(repository, "git", "add", ".");
        run(
                repository,
                "git",
                "-c",
                "user.name=test",
                "-c",
                "user.email=test@example.org",
                "commit",
                "-q",
                "-m",
                "next");
        return run(repository, "git", "rev-parse", "HEAD");
    }

    private static String run(Path directory, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
