package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.carrel.support.Dockerd;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests containerized apps end to end, with Carrel started as root and a real Docker engine.
@Needs({Thing.DOCKER, Thing.PERL})
class ContainersTest {
    private static final String SETTINGS = """
            node: {docker: {socket: %1$s}}
            apps:
              page:
                command: [httpd, -f, -p, "{port}", -h, /www]
                container: {image: "%2$s", volumes: ["%3$s:/www/mine"]}
              absent: {image: nowhere, container: {pull: never}}
              open:
                command: [httpd, -f, -p, "{port}", -h, /www]
                container: {image: "%2$s"}
                visitors: true
                idle: 8s
              counter:
                kind: shiny
                path: %4$s/demo/apps/counter
                container: %5$s
            """;

    private static EngineWithR withR;
    private static Dockerd engine;
    private static RunningCarrel carrel;

    @BeforeAll
    static void open() throws Exception {
        withR = EngineWithR.open();
        engine = withR.engine;
        Path site = Files.createSymbolicLink(engine.directory(".").resolve("current"), engine.directory("site"));
        Files.writeString(site.resolve("note"), "from the machine");
        loadImageWithPage("first edition");
        // Copy the app into the test's directory, because sessions may be unable to read the checkout.
        Path app = Files.createDirectories(engine.directory("demo").resolve("apps/counter"));
        Files.copy(Path.of("demo/apps/counter/app.R"), app.resolve("app.R"));
        carrel = RunningCarrel.up(SETTINGS.formatted(
                engine.socket(), Dockerd.TINY, site, engine.directory("."), withR.containerSettings()));
    }

    private static void loadImageWithPage(String text) throws Exception {
        Path page = engine.directory("tiny").resolve("www");
        Files.createDirectories(page);
        Files.writeString(page.resolve("index.html"), text);
        engine.load(engine.directory("tiny"), Dockerd.TINY, "ENV PATH=/bin");
    }

    @AfterAll
    static void close() throws Exception {
        try (EngineWithR ending = withR) {
            if (carrel == null) return;
            carrel.close();
            assertThat(ending.engine.docker("ps", "--all", "--quiet")).isEmpty();
        }
    }

    private String page(String user, JsonNode session, String path) throws Exception {
        return carrel.raw(user, session.get("id").asText(), "GET", path, "");
    }

    private void assertPage(String user, JsonNode session, String path, String text) throws Exception {
        try {
            assertThat(page(user, session, path)).isEqualTo(text);
        } catch (AssertionError failure) {
            throw carrel.withLogs(new AssertionError(engine.log(), failure));
        }
    }

    @Test
    void the_check_starts_an_image_and_removes_only_its_own_container() throws Exception {
        JsonNode session = carrel.start("admin", "page", "beside-check");
        var before = engine.docker("ps", "--all", "--quiet").lines().toList();

        assertThat(carrel.command("check", "--start", "page").output()).contains("started and stopped page");

        assertThat(engine.docker("ps", "--all", "--quiet").lines()).isSubsetOf(before);
        assertPage("admin", session, "/mine/note", "from the machine");
        String id = session.get("id").asText();
        carrel.send("admin", "DELETE", "/api/v1/sessions/" + id, "");
        carrel.awaitState("admin", id, "ended");
    }

    @Test
    void a_session_survives_a_crash_and_keeps_its_image_while_new_sessions_use_the_new_image() throws Exception {
        JsonNode first = carrel.start("ada", "page", "default");
        assertPage("ada", first, "/", "first edition");
        assertPage("ada", first, "/mine/note", "from the machine");
        assertThat(page("ben", first, "/")).doesNotContain("edition");
        carrel.kill9();
        loadImageWithPage("second edition");
        carrel.startAgain();
        JsonNode second = carrel.start("ben", "page", "default");
        assertPage("ben", second, "/", "second edition");
        assertPage("ada", first, "/", "first edition");
        assertThat(carrel.send("ada", "POST", "/api/v1/sessions", "{\"app\":\"absent\"}")
                        .body())
                .contains("the image nowhere is not on this node");
    }

    @Test
    void each_visitor_gets_a_container_that_is_removed_when_idle() throws Exception {
        List<String> containers = new ArrayList<>();
        try (ExecutorService at = Executors.newVirtualThreadPerTaskExecutor()) {
            List<AnonymousBrowser> visitors = Stream.generate(() -> new AnonymousBrowser(carrel.port, "/app/open"))
                    .limit(4)
                    .toList();
            List<Future<String>> pages = visitors.stream()
                    .map(visitor -> at.submit(() -> {
                        String page = visitor.awaitApp();
                        // Check immediately, because this session may reach its idle timeout before the last visitor
                        // arrives.
                        assertThat(containerNames()).contains("carrel-" + visitor.session());
                        return page;
                    }))
                    .toList();
            for (Future<String> page : pages) assertThat(page.get()).contains("edition");
            for (AnonymousBrowser visitor : visitors) {
                assertThat(visitor.statuses).as(visitor.toString()).isSubsetOf(200, 302, 303);
                containers.add("carrel-" + visitor.session());
            }
        }
        assertThat(containers).doesNotHaveDuplicates();
        RunningCarrel.await("their containers are gone", () -> {
            try {
                return containerNames().stream().noneMatch(containers::contains);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static List<String> containerNames() throws Exception {
        return engine.docker("ps", "--all", "--format", "{{.Names}}").lines().toList();
    }

    @Test
    void a_shiny_app_stored_on_the_host_runs_with_the_r_of_its_image() throws Exception {
        JsonNode session = carrel.start("ada", "counter", "default");
        assertThat(page("ada", session, "/")).contains("carrel-link").contains("shiny");
        assertThat(engine.docker("exec", "carrel-" + session.get("id").asText(), "/usr/bin/id", "-u"))
                .startsWith("7");
    }
}
