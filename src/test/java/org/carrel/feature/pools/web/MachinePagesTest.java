package org.carrel.feature.pools.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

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
import org.carrel.web.page.PageContext;
import org.carrel.web.page.PageHouse;
import org.carrel.web.page.Visitor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An app by which each user gets a machine of a pool, which has but one here.
class MachinePagesTest {
    @TempDir
    Path directory;

    private PageHouse house;
    private Visitor ada;

    @BeforeEach
    void open() throws IOException {
        house = new PageHouse(directory);
        house.agent.machines = List.of(
                new MachineApp(new AppId("desk"), "rstudio", "Desk", "", Audience.EVERYBODY),
                new MachineApp(new AppId("lost"), "gone", "Lost", "", Audience.EVERYBODY),
                new MachineApp(new AppId("staff"), "rstudio", "Staff", "", new Audience(Set.of(), Set.of("staff"))));
        ada = house.visitor();
        ada.signIn("ada");
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    private Answer.Whole click(Visitor who, String path) {
        return who.send(TestRequest.get(path).navigation("same-origin"));
    }

    @Test
    void a_click_leads_to_the_users_machine_and_the_next_one_to_the_same() {
        for (int i = 0; i < 2; i++) {
            Answer.Whole answer = click(ada, "/app/desk");
            assertThat(answer.status()).isEqualTo(302);
            assertThat(header(answer, "Location")).isEqualTo("/i-0001_ada/");
        }
        assertThat(header(click(ada, "/app/desk?to=files&a=1"), "Location")).isEqualTo("/i-0001_ada/files?a=1");
        assertThat(house.agent.asked).as("no session begins").isEmpty();
        assertThat(house.audited)
                .anySatisfy(entry -> assertThat(entry.more())
                        .containsEntry("machine", "i-0001")
                        .containsEntry("owner", "ada"));
    }

    @Test
    void who_comes_when_all_are_in_use_waits_on_a_page_that_goes_on_by_itself() throws Exception {
        click(ada, "/app/desk");
        Visitor ben = house.visitor();
        ben.signIn("ben");
        Answer.Whole waits = click(ben, "/app/desk");
        assertThat(waits.status()).isEqualTo(200);
        assertThat(header(waits, "Retry-After")).isEqualTo("5");
        assertThat(text(waits))
                .contains("\"position\":1", "all machines are in use")
                .contains("\"eventsUrl\":\"/api/v1/machines/desk/events\"", "\"ticketUrl\":\"/machines/desk\"");
        house.pools.giveBack("rstudio", new UserId("ada"));
        assertThat(header(click(ben, "/app/desk"), "Location")).isEqualTo("/i-0002_ben/");
    }

    @Test
    void a_link_from_elsewhere_asks_first_and_no_image_gets_a_machine() throws Exception {
        Answer.Whole asks = ada.send(TestRequest.get("/app/desk").navigation("cross-site"));
        assertThat(asks.status()).isEqualTo(200);
        assertThat(text(asks)).contains("\"action\":\"/app/desk\"", "\"appTitle\":\"Desk\"");
        assertThat(ada.send(TestRequest.get("/app/desk").with("Sec-Fetch-Dest", "image"))
                        .status())
                .isEqualTo(403);
        assertThat(ada.send(TestRequest.post("/app/desk").form("csrf=wrong")).status())
                .isEqualTo(403);
        assertThat(house.pools.all().pools().getFirst().slots())
                .allMatch(place -> place.user().isEmpty());
        String csrf = house.auth.csrf().tokenFor(ada.withCookies(TestRequest.get("/")));
        Answer.Whole agreed = ada.send(TestRequest.post("/app/desk")
                .with("Origin", "http://localhost:8080")
                .form("csrf=" + PageContext.encoded(csrf)));
        assertThat(agreed.status()).isEqualTo(303);
        assertThat(header(agreed, "Location")).isEqualTo("/i-0001_ada/");
    }

    @Test
    void an_app_for_others_is_absent_and_a_pool_that_is_gone_says_so() {
        assertThat(click(ada, "/app/staff").status()).isEqualTo(404);
        assertThat(click(ada, "/app/desk/second").status()).isEqualTo(404);
        assertThat(text(click(ada, "/app/lost"))).contains("there is no pool");
        house.pools.silent = true;
        assertThat(click(ada, "/app/desk").status()).isEqualTo(503);
    }
}
