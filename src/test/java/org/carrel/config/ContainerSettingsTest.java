package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Pull;
import org.carrel.domain.app.Container.Volume;
import org.carrel.domain.user.UserId;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the settings of container apps and the restrictions on their images.
class ContainerSettingsTest {
    @TempDir
    Path directory;

    private List<String> findings(String file) {
        return new SettingsFixture(directory).file(file).findings();
    }

    @Test
    void only_the_image_is_required() {
        Settings settings = new SettingsFixture(directory).file("""
                node: {docker: {socket: e.sock, images: ["rocker/*"], login: login.json}}
                apps:
                  brief: {image: "rocker/shiny:4"}
                  long:
                    image: localhost:5000/site
                    command: [serve, "{port}"]
                    container:
                      {pull: always, port: 80, network: lab, volumes: ["/srv/{user}:/data:ro", /srv/all], labels: {team: stats}}
                """).settings();
        assertThat(settings.node().docker())
                .isEqualTo(new DockerSettings(
                        directory.resolve("e.sock"),
                        List.of("rocker/*"),
                        Optional.of(directory.resolve("login.json"))));
        assertThat(settings.catalog().apps())
                .extracting(app -> app.kind().value())
                .containsExactly("web", "web");
        assertThat(settings.catalog().apps())
                .extracting(app -> app.launching().container().orElseThrow())
                .containsExactly(
                        new Container("rocker/shiny:4"),
                        new Container(
                                "localhost:5000/site",
                                Pull.ALWAYS,
                                80,
                                Optional.of("lab"),
                                List.of(
                                        new Volume("/srv/{user}", "/data", true),
                                        new Volume("/srv/all", "/srv/all", false)),
                                Map.of("team", "stats")));
        assertThat(new Volume("/srv/{user}", "/data", true)
                        .of(new UserId("ada"))
                        .source())
                .isEqualTo("/srv/ada");
    }

    @Test
    void rejects_unsafe_or_invalid_container_settings() {
        assertThat(findings("""
                apps:
                  a: {image: "x y"}
                  b: {container: {port: 80}}
                  c: {image: x, container: {network: host}}
                  d: {image: x, container: {network: "container:y"}}
                  e: {image: x, container: {volumes: [data:/data]}}
                  f: {image: x, container: {volumes: [/srv/../root]}}
                  g: {image: x, container: {volumes: ["/srv:/srv:rx"]}}
                  h: {image: x, kind: shiny, start: fork}
                  i: {image: x, container: {pull: sometimes, privileged: true}}
                  j: {image: x, container: {labels: {org.carrel.session: x}}}
                """))
                .extracting(line -> line.replaceFirst("carrel.yaml:[0-9:]* error: ", ""))
                .containsExactly(
                        "apps.a.image must be an image name such as rocker/shiny:4, not \"x y\"",
                        "apps.b.container requires an image",
                        "apps.c.container.network must be a container network such as"
                                + " `bridge` or `none` (`host` is not allowed), not \"host\"",
                        "apps.d.container.network must be a container network such as"
                                + " `bridge` or `none` (`host` is not allowed), not \"container:y\"",
                        "apps.e.container.volumes must be an absolute path, not data",
                        "apps.f.container.volumes must be a path that does not contain \"..\", not /srv/../root",
                        "apps.g.container.volumes must have the form HOST_PATH[:CONTAINER_PATH[:MODE]], where MODE is ro or rw (for example, /srv/data:/data:ro), not \"/srv:/srv:rx\"",
                        "apps.h.start cannot be \"fork\" for a container app; set it to \"ordinary\", or remove the image",
                        "apps.i.container.pull must be `missing`, `always` or `never`, not \"sometimes\"",
                        "unknown key \"privileged\" in apps.i.container",
                        "apps.j.container.labels contains the invalid label \"org.carrel.session\"; label names cannot contain spaces or `=`. Each value must be a single line. The prefix org.carrel. is reserved for Carrel");
    }

    @Test
    void a_path_in_the_image_is_absolute_and_excludes_other_directories() {
        assertThat(findings("""
                apps:
                  a: {image: x, container: {path: app}}
                  b: {image: x, container: {path: /app}, path: /srv/app}
                  c: {image: x, container: {path: /app}, source: /srv/a.git, revision: %s}
                """.formatted("0".repeat(40))))
                .satisfiesExactly(
                        line -> assertThat(line).contains("apps.a.container.path must be an absolute path"),
                        line -> assertThat(line).contains("apps.b.path cannot be used with `container.path`"),
                        line -> assertThat(line).contains("apps.c.source cannot be used with `container.path`"));
    }

    @Test
    void a_path_in_the_image_replaces_the_directory_in_the_apps_directory() {
        Settings settings = new SettingsFixture(directory)
                .file("node: {docker: {images: [x]}}")
                .file(directory.resolve("apps/a/carrel.yaml"), "{kind: shiny, image: x, container: {path: /app}}")
                .settings();
        assertThat(new AppsDirectory(settings, Features.ALL.schema(), false)
                        .scan(Set.of(), new SettingsReport.Collector()))
                .extracting(found -> found.app().orElseThrow().directory())
                .containsExactly(Optional.empty());
    }

    @Test
    void only_jupyter_and_rstudio_skip_the_health_check() {
        Settings settings = new SettingsFixture(directory).file("""
                apps:
                  a: {image: x, kind: shiny, files: true}
                  b: {image: x, command: [serve, "{socket}"]}
                  c: {image: x, kind: jupyter}
                  d: {container: {image: x}, kind: rstudio}
                """).settings();
        assertThat(settings.catalog().apps())
                .extracting(app -> app.launching().container().orElseThrow().skipsHealthCheck())
                .containsExactly(false, false, true, true);
    }

    @Test
    void rejects_a_prepare_command_for_a_container_app() {
        assertThat(findings("""
                apps:
                  a: {image: x, source: /srv/a.git, revision: %s, prepare: [Rscript, install.R]}
                """.formatted("0".repeat(40))))
                .singleElement()
                .asString()
                .contains("apps.a.prepare cannot be used for a container app, because the command would run outside");
    }

    @Test
    void apps_in_the_apps_directory_can_use_only_allowed_images() throws Exception {
        for (Map.Entry<String, String> app : Map.of(
                        "good", "rocker/shiny:4", "odd", "evil.example/rocker/shiny", "port", "python:99/evil")
                .entrySet())
            Files.writeString(
                    Files.createDirectories(directory.resolve("apps").resolve(app.getKey()))
                            .resolve("carrel.yaml"),
                    "image: \"" + app.getValue() + "\"\n");
        Settings settings = new SettingsFixture(directory)
                .file("node: {docker: {images: [\"rocker/*\", python]}}\n")
                .settings();
        SettingsReport.Collector findings = new SettingsReport.Collector();
        List<AppsDirectory.FoundApp> found =
                new AppsDirectory(settings, Features.ALL.schema(), false).scan(Set.of(), findings);
        assertThat(found.stream().flatMap(one -> one.app().stream()))
                .extracting(App::title)
                .containsExactly("Good");
        assertThat(findings.report().lines()).hasSize(2).allMatch(line -> line.contains("node.docker.images"));
    }

    @Test
    void r_markdown_files_do_not_determine_the_kind_of_a_container_app() {
        new SettingsFixture(directory)
                .file(directory.resolve("apps/site/carrel.yaml"), "image: \"rocker/shiny:4\"\n")
                .file(directory.resolve("apps/site/notes.Rmd"), "---\nruntime: shiny\n---\n")
                .file(directory.resolve("apps/reports/README.Rmd"), "---\ntitle: Notes\n---\n");
        Settings settings = new SettingsFixture(directory)
                .file("node: {docker: {images: [\"rocker/*\"]}}\n")
                .settings();
        assertThat(new AppsDirectory(settings, Features.ALL.schema(), false)
                        .scan(Set.of(), new SettingsReport.Collector()))
                .extracting(found -> found.app().orElseThrow().kind().value())
                .as("and notes alone are no app")
                .containsExactly("web");
    }
}
