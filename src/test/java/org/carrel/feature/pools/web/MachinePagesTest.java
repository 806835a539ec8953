package org.carrel.feature.pools.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.carrel.web.page.PortalLinks;
import org.carrel.web.page.PortalPagesFixture;
import org.carrel.web.page.PortalTestBrowser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the pages of an app that assigns each user a machine from a pool. The pool in these tests has only one
/// machine.
class MachinePagesTest {
    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser ada;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        fixture.agent.machines = List.of(
                new MachineApp(new AppId("desk"), "rstudio", "Desk", "", Audience.EVERYBODY),
                new MachineApp(new AppId("lost"), "gone", "Lost", "", Audience.EVERYBODY),
                new MachineApp(new AppId("staff"), "rstudio", "Staff", "", new Audience(Set.of(), Set.of("staff"))));
        ada = fixture.newBrowser();
        ada.signIn("ada");
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    private Answer.Whole click(PortalTestBrowser who, String path) {
        return who.send(TestRequest.get(path).navigation("same-origin"));
    }

    @Test
    void opening_the_app_always_redirects_to_the_users_machine() {
        for (int i = 0; i < 2; i++) {
            Answer.Whole answer = click(ada, "/app/desk");
            assertThat(answer.status()).isEqualTo(302);
            assertThat(header(answer, "Location")).isEqualTo("/i-0001_ada/");
        }
        assertThat(header(click(ada, "/app/desk?to=files&a=1"), "Location")).isEqualTo("/i-0001_ada/files?a=1");
        assertThat(fixture.agent.requests).as("no session begins").isEmpty();
        assertThat(fixture.audited)
                .anySatisfy(entry -> assertThat(entry.more())
                        .containsEntry("machine", "i-0001")
                        .containsEntry("owner", "ada"));
    }

    @Test
    void shows_a_self_updating_wait_page_when_all_machines_are_in_use() throws Exception {
        click(ada, "/app/desk");
        PortalTestBrowser ben = fixture.newBrowser();
        ben.signIn("ben");
        Answer.Whole waits = click(ben, "/app/desk");
        assertThat(waits.status()).isEqualTo(200);
        assertThat(header(waits, "Retry-After")).isEqualTo("5");
        assertThat(text(waits))
                .contains("\"position\":1", "all machines are in use")
                .contains("\"eventsUrl\":\"/api/v1/machines/desk/events\"", "\"ticketUrl\":\"/machines/desk\"");
        fixture.pools.releaseMachine("rstudio", new UserId("ada"));
        assertThat(header(click(ben, "/app/desk"), "Location")).isEqualTo("/i-0002_ben/");
    }

    @Test
    void a_cross_site_link_needs_confirmation_and_an_image_request_gets_no_machine() throws Exception {
        Answer.Whole asks = ada.send(TestRequest.get("/app/desk").navigation("cross-site"));
        assertThat(asks.status()).isEqualTo(200);
        assertThat(text(asks)).contains("\"action\":\"/app/desk\"", "\"appTitle\":\"Desk\"");
        assertThat(ada.send(TestRequest.get("/app/desk").with("Sec-Fetch-Dest", "image"))
                        .status())
                .isEqualTo(403);
        assertThat(ada.send(TestRequest.post("/app/desk").form("csrf=wrong")).status())
                .isEqualTo(403);
        assertThat(fixture.pools.all().pools().getFirst().slots())
                .allMatch(place -> place.user().isEmpty());
        String csrf = fixture.auth.csrf().tokenFor(ada.withCookies(TestRequest.get("/")));
        Answer.Whole agreed = ada.send(TestRequest.post("/app/desk")
                .with("Origin", "http://localhost:8080")
                .form("csrf=" + PortalLinks.encoded(csrf)));
        assertThat(agreed.status()).isEqualTo(303);
        assertThat(header(agreed, "Location")).isEqualTo("/i-0001_ada/");
    }

    @Test
    void a_restricted_app_returns_404_and_a_missing_pool_is_reported() {
        assertThat(click(ada, "/app/staff").status()).isEqualTo(404);
        assertThat(click(ada, "/app/desk/second").status()).isEqualTo(404);
        assertThat(text(click(ada, "/app/lost"))).contains("there is no pool");
        fixture.pools.unreachable = true;
        assertThat(click(ada, "/app/desk").status()).isEqualTo(503);
    }
}
