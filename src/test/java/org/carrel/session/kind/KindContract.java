package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.session.kind.KindDriver.Site;
import org.junit.jupiter.api.Test;

/// Defines the tests that every [KindDriver] must pass.
abstract class KindContract {
    static final SessionId ID = new SessionId("abcdefghijklmnop");
    static final Secret SECRET = new Secret("0123456789abcdef0123456789abcdef");

    abstract KindDriver driver();

    abstract App app();

    @Test
    void exactly_the_editors_name_their_users_startup_files() {
        assertThat(driver().startupFiles().isEmpty())
                .isNotEqualTo(driver().traits().contains(KindTrait.KEEPS_FILES));
    }

    static App app(KindDriver driver, Optional<String> directory, List<String> command) {
        return new App(
                new AppId("an-app"),
                driver.id(),
                "An App",
                "",
                directory,
                command,
                Map.of("COLOUR", "blue"),
                new Resources(500, 512 << 20),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
    }

    static Site site(Endpoint endpoint) {
        return new Site(ID, "/var/lib/carrel/boxes/" + ID, endpoint, "/s/" + ID, SECRET);
    }

    Endpoint endpoint() {
        return driver().endpointType(app()) == EndpointType.SOCKET
                ? new Endpoint.Unix("/run/carrel/" + ID + "/s")
                : new Endpoint.Tcp(40123);
    }

    Plan plan() {
        return driver().plan(app(), site(endpoint()));
    }

    @Test
    void the_same_arguments_give_the_same_plan() {
        assertThat(plan()).isEqualTo(plan());
    }

    @Test
    void no_secret_is_in_the_command_or_the_environment() {
        assertThat(String.join(" ", plan().argv())).doesNotContain(SECRET.value());
        assertThat(plan().environment().toString()).doesNotContain(SECRET.value());
    }

    @Test
    void the_command_or_the_environment_or_a_file_says_where_to_listen() {
        String where = switch (endpoint()) {
            case Endpoint.Unix unix -> unix.path();
            case Endpoint.Tcp tcp -> Integer.toString(tcp.port());
        };
        Plan plan = plan();
        assertThat(plan.argv() + " " + plan.environment() + " " + plan.files()).contains(where);
    }

    @Test
    void the_environment_of_the_app_is_kept() {
        assertThat(plan().environment()).containsEntry("COLOUR", "blue");
    }

    @Test
    void the_probe_is_a_path_below_what_the_workload_serves() {
        if (!(plan().probe() instanceof Probe.Get(var path, var from, var to))) return;
        assertThat(path).startsWith("/");
        assertThat(from).isBetween(200, to);
        if (driver().rules().prefix() == org.carrel.domain.kind.ProxyRules.Prefix.KEEP)
            assertThat(path).startsWith("/s/" + ID + "/");
    }

    @Test
    void every_stop_step_has_a_timeout_and_the_total_is_under_30_seconds() {
        var steps = driver().stopSteps(new KindDriver.RunningSession(endpoint(), SECRET, Optional.empty()));
        assertThat(steps).isNotEmpty().allMatch(step -> step.timeout().isPositive());
        Duration all = steps.stream().map(KindDriver.StopStep::timeout).reduce(Duration.ZERO, Duration::plus);
        assertThat(all).isLessThan(Duration.ofSeconds(30));
    }
}
