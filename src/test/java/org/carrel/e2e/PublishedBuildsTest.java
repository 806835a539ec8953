package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.json.Json;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The scenario `published-packages`: builds that take an unusual path or exceed a limit. The package repository
/// listens on the loopback interface.
@Needs({Thing.ROOT, Thing.RMARKDOWN})
@LongScenario("published-packages")
class PublishedBuildsTest {
    private static final Map<String, byte[]> SERVED = new ConcurrentHashMap<>();
    private static HttpServer repository;
    private static RunningCarrel carrel;
    private static PublishClient client;

    @BeforeAll
    static void start() throws Exception {
        repository = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        repository.createContext("/", exchange -> {
            byte[] body = SERVED.get(exchange.getRequestURI().getPath());
            boolean isSent = body != null && exchange.getRequestMethod().equals("GET");
            exchange.sendResponseHeaders(body == null ? 404 : 200, isSent ? body.length : -1);
            if (isSent) exchange.getResponseBody().write(body);
            exchange.close();
        });
        repository.start();
        SERVED.put("/src/contrib/PACKAGES", "Package: tides\nVersion: 9.0\n".getBytes());
        carrel = RunningCarrel.up(
                "publishing: {users: [ada], size: 4M, build-memory: 300M, build-timeout: 20s, pypi: /var/empty}\n");
        client = PublishClient.of(carrel, "ada");
    }

    @AfterAll
    static void stop() throws Exception {
        repository.stop(0);
        carrel.close();
    }

    @Test
    void an_older_version_comes_from_the_archive_and_is_installed_without_secrets() throws Exception {
        String code = "cat('secret is', nchar(Sys.getenv('SECRET')), 'long\\n')\n";
        assertThat(withPackage("1.0", "R/a.R", code).lines())
                .contains("Installing tides 1.0.", "secret is 0 long")
                .last()
                .asString()
                .contains("live");
    }

    @Test
    void a_missing_header_is_named_with_its_package() throws Exception {
        assertThat(withPackage("2.0", "src/a.c", "#include <udunits2/none.h>\n").error())
                .endsWith("apt-get install libudunits2-dev");
    }

    @Test
    void an_unavailable_r_version_reports_the_installed_versions() throws Exception {
        Map<String, Object> more = Map.of("environment", Map.of("r", Map.of("requires", "~=3.1.0")));
        assertThat(publish("shiny", more, Map.of("app.R", "")).error())
                .contains("requires R ~=3.1.0, but this server only has 4.");
    }

    @Test
    void a_python_package_of_the_bundle_is_installed() throws Exception {
        // The package includes its own build backend, because no package index is available.
        PublishClient.TaskResult ended = publish(
                "python-api",
                Map.of(),
                Map.of(
                        "requirements.txt", "flask\n./own\n",
                        "app.py",
                                "import flask, tides\napp = flask.Flask(tides.__name__)\n"
                                        + "import os\nopen(os.environ['JUPYTER_PATH'] + '/tides.txt')\n",
                        "own/pyproject.toml",
                                "[build-system]\nrequires = []\nbuild-backend = 'b'\nbackend-path = ['.']\n",
                        "own/b.py", """
                        import zipfile
                        def build_wheel(into, *_, **__):
                            with zipfile.ZipFile(into + "/tides-1-py3-none-any.whl", "w") as wheel:
                                wheel.writestr("tides.py", "")
                                wheel.writestr("tides-1.data/data/share/jupyter/tides.txt", "")
                                wheel.writestr("tides-1.dist-info/METADATA", "Metadata-Version: 2.1\\nName: tides\\nVersion: 1")
                                wheel.writestr("tides-1.dist-info/WHEEL", "Wheel-Version: 1.0\\nRoot-Is-Purelib: true")
                                wheel.writestr("tides-1.dist-info/RECORD", "")
                            return "tides-1-py3-none-any.whl"
                        """));
        assertThat(ended.error()).isEmpty();
    }

    @Test
    void dependencies_come_from_pyproject() throws Exception {
        PublishClient.TaskResult ended = publish(
                "python-api",
                Map.of(),
                Map.of("app.py", "", "pyproject.toml", "project.dependencies = ['flask', 'ebb', 'flood>1']"));
        assertThat(ended.lines())
                .contains("Reading the dependencies from pyproject.toml.", "Not installed on the server: ebb, flood.");
        assertThat(ended.error()).contains("could not find a release of ebb");
    }

    @Test
    void the_build_paths_of_conda_are_ignored() throws Exception {
        PublishClient.TaskResult ended = publish(
                "python-api",
                Map.of(),
                Map.of(
                        "app.py",
                        "import flask\napp = flask.Flask('a')\n",
                        "requirements.txt",
                        "flask @ file:///D:/bld/flask_1/work\r\n"));
        assertThat(ended.error()).isEmpty();
        assertThat(ended.lines()).noneMatch(line -> line.contains("OSError"));
    }

    @Test
    void builds_that_exceed_a_limit_are_stopped_and_leave_no_files() throws Exception {
        assertThat(rendering("writeBin(raw(5e6), 'a')")).contains("publishing.size");
        assertThat(rendering("for (i in 1:6) writeBin(raw(3e6), tempfile()); Sys.sleep(600)"))
                .contains("publishing.size");
        assertThat(rendering("a <- rep(1, 6e7); Sys.sleep(600)")).contains("publishing.build-memory");
        assertThat(rendering("Sys.sleep(600)")).contains("publishing.build-timeout");
        assertThat(rendering("stop('no data')")).contains("no data");
        try (var all = Files.walk(carrel.state())) {
            assertThat(all.map(Path::toString)).noneMatch(path -> path.matches(".*/(builds|passing)/.+"));
        }
    }

    private static String rendering(String code) throws Exception {
        return publish("rmd-static", Map.of(), Map.of("a.Rmd", "```{r}\n" + code + "\n```\n"))
                .error();
    }

    private static PublishClient.TaskResult withPackage(String version, String file, String text) throws Exception {
        SERVED.put(
                "/src/contrib/Archive/tides/tides_" + version + ".tar.gz",
                PublishClient.bundle(Map.of(
                        "tides/DESCRIPTION",
                        "Package: tides\nVersion: " + version + "\nLicense: MIT\n",
                        "tides/NAMESPACE",
                        "",
                        "tides/" + file,
                        text)));
        Map<String, Object> tides = Map.of(
                "Source",
                "CRAN",
                "Repository",
                "http://127.0.0.1:" + repository.getAddress().getPort(),
                "description",
                Map.of("Version", version));
        return publish(
                "shiny",
                Map.of("packages", Map.of("tides", tides)),
                Map.of("app.R", "library(tides)\nshiny::shinyApp('', function(input, output) NULL)\n"));
    }

    private static PublishClient.TaskResult publish(String mode, Map<String, Object> more, Map<String, String> files)
            throws Exception {
        Map<String, Object> manifest = new HashMap<>(more);
        manifest.put("metadata", Map.of("appmode", mode));
        Map<String, String> all = new HashMap<>(files);
        all.put("manifest.json", Json.text(manifest));
        String guid = client.create("app" + Math.abs(all.hashCode()));
        client.setVariables(guid, Map.of("SECRET", "of the tides"));
        return client.publish(guid, all);
    }
}
