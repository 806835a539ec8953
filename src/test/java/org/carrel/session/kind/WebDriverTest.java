package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.feature.publishing.build.DirectoryLauncher;
import org.carrel.launch.Launcher.EndpointType;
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

    private App command(String... arguments) {
        return app(driver(), Optional.empty(), List.of(arguments));
    }

    @Test
    void socket_and_prefix_are_filled_in() {
        assertThat(plan().argv()).containsExactly("sh", "-c", "serve /run/carrel/" + ID + "/s /s/" + ID);
    }

    @Test
    void a_port_is_filled_in() {
        App app = command("sh", "{port}");
        assertThat(driver().endpointType(app)).isEqualTo(EndpointType.PORT);
        assertThat(driver().plan(app, site(new Endpoint.Tcp(4711))).argv()).containsExactly("sh", "4711");
    }

    @Test
    void a_command_must_use_either_the_socket_or_the_port_placeholder() {
        assertThat(driver().startProblem(command("sh")))
                .hasValueSatisfying(text -> assertThat(text).contains("{socket}"));
        assertThat(driver().startProblem(command("sh", "{port}", "{socket}"))).isPresent();
        assertThat(driver().startProblem(command("sh", "{socket}"))).isEmpty();
        assertThat(driver().startProblem(command())).isPresent();
    }

    @Test
    void reports_a_missing_program() {
        assertThat(driver().startProblem(command("no-such-thing", "{socket}")))
                .hasValueSatisfying(text -> assertThat(text).contains("no-such-thing"));
    }

    @Test
    void with_user_isolation_a_port_is_in_a_private_network() {
        KindDriver apart = new WebDriver(new DirectoryLauncher(), true);
        App app = command("sh", "{port}");
        assertThat(apart.endpointType(app)).isEqualTo(EndpointType.SOCKET);
        KindDriver.Plan plan = apart.plan(app, site(new Endpoint.Unix("/run/carrel/" + ID + "/s")));
        assertThat(plan.port()).hasValue(8000);
        assertThat(plan.argv()).containsExactly("sh", "8000");
        assertThat(new WebDriver(new InstalledPrograms(List.of("/nowhere")), new DirectoryLauncher(), true)
                        .startProblem(app))
                .hasValueSatisfying(text -> assertThat(text).contains("perl"));
    }

    @Test
    void placeholders_are_filled_in_the_environment() {
        App app = command("sh").with(Map.of("PORT", "{port}", "ROOT", "{prefix}/"));
        assertThat(driver().startProblem(app)).isEmpty();
        assertThat(driver().plan(app, site(new Endpoint.Tcp(4711))).environment())
                .containsEntry("PORT", "4711")
                .containsEntry("ROOT", "/s/" + ID + "/");
    }
}
