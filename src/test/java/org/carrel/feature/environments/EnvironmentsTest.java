package org.carrel.feature.environments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.NodeAppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Published;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.carrel.session.kind.SessionPackages;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakePackageBuilder;
import org.carrel.support.FakePublishing;
import org.carrel.support.MergeLaws;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EnvironmentsTest {
    private static final App LAB = FakeAgent.app("lab", "Lab", Audience.EVERYBODY.managedBy(Set.of("ada")));
    private static final String PATH = EnvironmentResources.path("lab");
    private static final String LOCK = "{\"Packages\": {}}";
    private final RestApiFixture fixture = new RestApiFixture();
    private final FakePackageBuilder builder = fixture.packageBuilder;
    private final AppCatalog catalog = new EnvironmentCatalog(fixture.agent, fixture.environments, builder);

    @BeforeEach
    void addApp() {
        fixture.agent.offer(LAB, Optional.empty());
    }

    private Answer.Whole send(TestRequest request) throws Exception {
        return fixture.sendWithCsrf(request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED));
    }

    private int upload(String path, String file) throws Exception {
        return send(TestRequest.post(PATH + path).as("ada", "trusted").body("text/plain", file))
                .status();
    }

    private JsonNode build(String id, PackageBuilder.Result result) throws Exception {
        assertThat(upload("/r/builds", LOCK)).isEqualTo(202);
        builder.end(id, result);
        return RestApiFixture.body(
                send(TestRequest.get(PATH + "/r/builds/" + id + "?first=1").as("ada", "trusted")));
    }

    private String directory() {
        return catalog.find(LAB.id()).orElseThrow().app().environment().getOrDefault(SessionPackages.R_ENVIRONMENT, "");
    }

    @Test
    void only_administrators_and_trusted_managers_have_access() throws Exception {
        for (TestRequest request : List.of(
                TestRequest.get(PATH),
                TestRequest.post(PATH + "/r/builds").body("text/plain", LOCK),
                TestRequest.get(PATH + "/r/builds/b2"),
                TestRequest.delete(PATH + "/r"))) {
            assertThat(send(request.as("ada", "lecturers", "publishers")).status())
                    .isEqualTo(403);
            assertThat(send(request.as("ben", "trusted")).status()).isEqualTo(404);
            assertThat(send(request.as("ada", "trusted")).status()).isBetween(200, 204);
            assertThat(send(request.as("root", "admin")).status()).isBetween(200, 204);
        }
        assertThat(fixture.audited).hasSize(4);
    }

    @Test
    void a_failed_build_keeps_the_previous_environment() throws Exception {
        JsonNode first = build("b1", FakePackageBuilder.success("a"));
        assertThat(first.toString())
                .contains("succeeded", "4.2.2", "second line")
                .doesNotContain("aaaa", "first line");
        assertThat(build("b2", PackageBuilder.Result.failed("no such package"))
                        .at("/build/error")
                        .asText())
                .isEqualTo("no such package");
        assertThat(directory()).isEqualTo("/a");
        assertThat(builder.retained).contains(FakePackageBuilder.success("a"));

        send(TestRequest.delete(PATH + "/r").as("ada", "trusted"));
        assertThat(directory()).isEmpty();
        assertThat(builder.retained).isEmpty();
    }

    @Test
    void a_restarted_gateway_activates_a_build_that_nobody_watches() throws Exception {
        fixture.environments.update(
                "lab/r", _ -> EnvironmentRecord.NONE.started(started("b1"), "ada", Instant.EPOCH, "n1"));
        try (EnvironmentService service = new EnvironmentService(fixture.environments, builder)) {
            service.resume();
            builder.end("b1", FakePackageBuilder.success("a"));
            Await.until("the build is active", () -> directory().equals("/a"));
        }
    }

    @Test
    void a_node_that_cannot_use_the_packages_lists_the_app_but_does_not_start_it() throws Exception {
        build("b1", FakePackageBuilder.success("a"));
        builder.problem = Optional.of("another system");
        AppCatalog ofAgent = new NodeAppCatalog(catalog, Optional.empty());
        AppCatalog.Entry entry = ofAgent.find(new SessionKey(new UserId("ben"), LAB.id(), "default"))
                .orElseThrow();
        assertThat(entry.problem().map(Message::text)).contains("another system");
        assertThatIOException().isThrownBy(() -> ofAgent.awaitEnvironment(entry.app(), Duration.ZERO));
        assertThat(catalog.find(LAB.id()).orElseThrow().problem().map(Message::text))
                .isEmpty();
    }

    @Test
    void invalid_uploads_are_refused() throws Exception {
        for (String file : List.of("", " ", "numpy", "{}"))
            assertThat(upload("/r/builds", file)).as(file).isEqualTo(400);
        assertThat(upload("/python/builds", LOCK)).isEqualTo(400);
        assertThat(upload("/r/builds?version=newest", LOCK)).isEqualTo(400);
        assertThat(upload("/julia/builds", LOCK)).isEqualTo(404);
        assertThat(upload("/python/builds", "x".repeat(EnvironmentResources.MAX_FILE_BYTES + 1)))
                .isEqualTo(413);
        assertThat(fixture.environments.all()).isEmpty();
    }

    @Test
    void a_published_app_gets_no_environment_even_if_its_name_had_one() throws Exception {
        build("b1", FakePackageBuilder.success("a"));
        fixture.agent.redefine(
                LAB.withLaunching(Launching.ORDINARY.withPublished(new Published(FakePublishing.GUID, "r", Map.of()))));
        assertThat(directory()).isEmpty();
        assertThat(upload("/r/builds", LOCK)).isEqualTo(409);
    }

    @Test
    void a_late_success_wins_over_a_failure_but_not_over_a_removal() {
        EnvironmentRecord running = EnvironmentRecord.NONE.started(started("b1"), "ada", Instant.EPOCH, "n1");
        EnvironmentRecord succeeded = running.ended(started("b1"), FakePackageBuilder.success("a"), "n2");
        assertThat(running.ended(started("b1"), PackageBuilder.Result.failed("lost"), "n3")
                        .merged(succeeded))
                .isEqualTo(succeeded);
        assertThat(running.removed(Instant.EPOCH, "n1").merged(succeeded).results())
                .isEmpty();
        assertThat(running.started(started("b2"), "ada", Instant.EPOCH, "n1")
                        .ended(started("b1"), FakePackageBuilder.success("a"), "n1")
                        .results())
                .isEmpty();
    }

    @Test
    void records_converge() {
        MergeLaws.check(
                EnvironmentRecord.NONE, EnvironmentRecord::merged, (record, writer, random) -> switch (random.nextInt(
                        4)) {
                    case 0 -> record.started(started("b" + random.nextInt()), "ada", Instant.EPOCH, writer);
                    case 1 -> record.removed(Instant.EPOCH, writer);
                    default ->
                        record.ended(
                                record.runningBuild().orElse(started("old")),
                                random.nextBoolean()
                                        ? FakePackageBuilder.success("a")
                                        : PackageBuilder.Result.failed(writer),
                                writer);
                });
    }

    private static PackageBuilder.StartedBuild started(String id) {
        return new PackageBuilder.StartedBuild(id, FakeAgent.NODE, FakeAgent.NOW);
    }
}
