package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.launch.Signal;
import org.carrel.session.kind.KindDriver.RunningSession;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.session.kind.KindDriver.SessionCredential;
import org.carrel.session.kind.KindDriver.StopStep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RStudioDriverTest extends KindContract {
    private static final UserId ADA = new UserId("ada");
    private static final Instant NOW = Instant.parse("2026-11-21T22:59:59Z");
    private static final Endpoint SERVER = new Endpoint.Unix("/run/rserver.sock");

    @TempDir
    Path temporary;

    private final RStudioCookieKeys keys = new RStudioCookieKeys();

    @Override
    RStudioDriver driver() {
        return new RStudioDriver(keys, false);
    }

    /// Returns an app whose server Carrel launches, as opposed to an attached app.
    @Override
    App app() {
        return app(driver(), Optional.empty(), List.of());
    }

    private App attached(String key, Map<String, String> accounts) {
        return app().attachedTo(new Attachment(SERVER, key, new SystemAccountMapping(accounts)));
    }

    private String key() throws IOException {
        Path file = Files.writeString(temporary.resolve("key"), "0123456789abcdef0123456789abcdef");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return file.toString();
    }

    private static RunningSession served(SignOn signOn, Secret secret) {
        return new RunningSession(SERVER, secret, Optional.of(signOn));
    }

    private String cookies(SignOn signOn, Secret secret) throws IOException {
        SessionCredential credential =
                driver().credential(served(signOn, secret), NOW).orElseThrow();
        assertThat(credential.inject()).hasSize(1);
        assertThat(credential.inject().getFirst().name()).isEqualTo("Cookie");
        return credential.inject().getFirst().value();
    }

    @Test
    void the_user_is_signed_on_by_the_servers_own_cookie() throws IOException {
        SignOn ann = new SignOn("ann", Optional.of(key()));
        assertThat(cookies(ann, SECRET))
                .contains("user-id=ann|Sat%2C%2021%20Nov%202026%2023%3A59%3A59%20GMT"
                        + "|XhCEIJrReTdCQka9woHQ6JoAdMADE0CwzIpJv32pUkk%3D; ")
                .doesNotContain(SECRET.value());
    }

    @Test
    void the_csrf_cookie_exists_before_the_first_page_and_is_stable_per_session() throws IOException {
        SignOn ann = new SignOn("ann", Optional.of(key()));
        String first = cookies(ann, SECRET);
        assertThat(first).containsPattern("rs-csrf-token=[0-9a-f-]{36}$");
        assertThat(cookies(ann, SECRET)).isEqualTo(first);
        assertThat(csrf(cookies(ann, new Secret("f".repeat(32))))).isNotEqualTo(csrf(first));
    }

    private static String csrf(String cookies) {
        return cookies.substring(cookies.indexOf("rs-csrf-token="));
    }

    @Test
    void the_credential_is_renewed_before_it_expires() throws IOException {
        SessionCredential credential = driver().credential(served(new SignOn("ann", Optional.of(key())), SECRET), NOW)
                .orElseThrow();
        assertThat(credential.validFor()).isLessThan(java.time.Duration.ofHours(1));
    }

    @Test
    void without_the_key_nobody_is_signed_on() {
        SignOn ann = new SignOn("ann", Optional.of(temporary + "/none"));
        assertThatThrownBy(() -> driver().credential(served(ann, SECRET), NOW)).hasMessageContaining("does not exist");
        assertThat(driver().startProblem(attached(temporary + "/none", Map.of("*", "*"))))
                .hasValueSatisfying(reason -> assertThat(reason).contains("copy the file to all"));
    }

    @Test
    void only_the_settings_map_users_to_system_accounts() throws IOException {
        App named = attached(key(), Map.of("ada", "lovelace"));
        assertThat(driver().signOn(named, ADA)).contains(new SignOn("lovelace", Optional.of(key())));
        assertThatThrownBy(() -> driver().signOn(named, new UserId("eve"))).hasMessageContaining("no system account");
        App own = attached(key(), Map.of("*", "*", "ada", "lovelace"));
        assertThat(driver().signOn(own, new UserId("eve")).orElseThrow().account())
                .isEqualTo("eve");
    }

    @Test
    void withholds_all_sign_in_cookies_between_browser_and_server() {
        Set<String> withheld = driver().rules().withheld();
        assertThat(withheld).contains("user-id", "user-list-id", "persist-auth", "rs-csrf-token", "csrf-token");
    }

    @Test
    void an_attached_server_is_not_launched_and_is_reported_if_unreachable() throws IOException {
        App app = attached(key(), Map.of("*", "*"));
        assertThat(driver().plan(app, site(SERVER)).argv()).isEmpty();
        assertThat(driver().startProblem(app))
                .hasValueSatisfying(
                        reason -> assertThat(reason).contains("doesn't answer at /run/rserver.sock", "systemctl"));
    }

    @Test
    void stopping_an_attached_session_suspends_it_and_never_kills_it() throws IOException {
        SignOn ann = new SignOn("ann", Optional.of(key()));
        assertThat(driver().stopSteps(served(ann, SECRET)))
                .extracting(step -> ((StopStep.Send) step).signal())
                .containsExactly(Signal.USR1, Signal.USR2);
    }

    @Test
    void a_server_under_a_separate_uid_uses_a_socket_and_reports_its_own_account() {
        RStudioDriver isolating = new RStudioDriver(keys, true);
        App app = app(isolating, Optional.empty(), List.of("/bin/sh", "-c", "echo --www-port"));
        assertThat(isolating.startProblem(app)).isEmpty();
        assertThat(isolating.endpointType(app)).isEqualTo(EndpointType.SOCKET);
        assertThat(isolating.signOn(app, new UserId("ada"))).isEmpty();
        assertThat(isolating.plan(app, site(new Endpoint.Unix("/run/x/s"))).argv())
                .noneMatch(argument -> argument.startsWith("--server-user"));
    }

    @Test
    void explains_how_to_install_a_missing_server() {
        assertThat(new RStudioDriver(new InstalledPrograms(List.of()), keys, false)
                        .startProblem(app(driver(), Optional.empty(), List.of("/no/such/rserver"))))
                .hasValueSatisfying(reason -> assertThat(reason).contains("install RStudio Server"));
    }
}
