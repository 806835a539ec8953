package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.KindDriver.Listening;
import org.carrel.feature.publishing.build.DirectoryLauncher;
import org.junit.jupiter.api.Test;

class WebDriverTest extends KindContract {
    @Override
    KindDriver driver() {
        return new WebDriver(new DirectoryLauncher(), false);
    }

    @Override
    App app() {
        return command("sh", "-c", "serve {socket} {prefix}");
    }

    private App command(String... words) {
        return app(driver(), Optional.empty(), List.of(words));
    }

    @Test
    void socket_and_prefix_are_filled_in() {
        assertThat(plan().argv()).containsExactly("sh", "-c", "serve /run/carrel/" + ID + "/s /s/" + ID);
    }

    @Test
    void a_port_is_filled_in() {
        App app = command("sh", "{port}");
        assertThat(driver().listening(app)).isEqualTo(Listening.PORT);
        assertThat(driver().plan(app, site(new Endpoint.Tcp(4711))).argv()).containsExactly("sh", "4711");
    }

    @Test
    void a_command_that_says_nowhere_where_it_listens_is_an_obstacle() {
        assertThat(driver().obstacle(command("sh")))
                .hasValueSatisfying(text -> assertThat(text).contains("{socket}"));
        assertThat(driver().obstacle(command("sh", "{port}", "{socket}"))).isPresent();
        assertThat(driver().obstacle(command("sh", "{socket}"))).isEmpty();
        assertThat(driver().obstacle(command())).isPresent();
    }

    @Test
    void a_program_that_is_not_there_is_an_obstacle() {
        assertThat(driver().obstacle(command("no-such-thing", "{socket}")))
                .hasValueSatisfying(text -> assertThat(text).contains("no-such-thing"));
    }

    @Test
    void where_users_are_kept_apart_a_port_is_in_a_network_of_its_own() {
        KindDriver apart = new WebDriver(new DirectoryLauncher(), true);
        App app = command("sh", "{port}");
        assertThat(apart.listening(app)).isEqualTo(Listening.SOCKET);
        KindDriver.Plan plan = apart.plan(app, site(new Endpoint.Unix("/run/carrel/" + ID + "/s")));
        assertThat(plan.port()).hasValue(8000);
        assertThat(plan.argv()).containsExactly("sh", "8000");
        assertThat(new WebDriver(new InstalledPrograms(List.of("/nowhere")), new DirectoryLauncher(), true)
                        .obstacle(app))
                .hasValueSatisfying(text -> assertThat(text).contains("perl"));
    }

    @Test
    void placeholders_are_filled_in_the_environment() {
        App app = command("sh").with(Map.of("PORT", "{port}", "ROOT", "{prefix}/"));
        assertThat(driver().obstacle(app)).isEmpty();
        assertThat(driver().plan(app, site(new Endpoint.Tcp(4711))).environment())
                .containsEntry("PORT", "4711")
                .containsEntry("ROOT", "/s/" + ID + "/");
    }
}
