package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.KeycloakRealm;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `keycloak`: users sign in through a real Keycloak while libfaketime shifts the clock of Carrel.
@LongScenario("keycloak")
@Needs({Thing.ROOT, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeycloakClockTest {
    private static final String REALM = "carrel-clock";

    @TempDir
    static Path directory;

    private Path clock;
    private RunningCarrel carrel;
    private KeycloakRealm keycloak;
    private Playwright playwright;
    private Browser browser;

    @BeforeAll
    void open() throws Exception {
        // The directory must stay readable after Carrel drops root privileges.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path secret = Files.writeString(directory.resolve("secret"), KeycloakRealm.SECRET);
        clock = Files.writeString(directory.resolve("clock"), "+0");
        carrel = RunningCarrel.prepared("");
        Path settings = carrel.state().resolve("carrel.yaml");
        Files.writeString(settings, Files.readString(settings).replace("{file: users}", """
                {file: users, providers: {uni: {kind: oidc, title: University, issuer: "%s", client-id: carrel,
                  client-secret-file: %s}}}""".formatted(
                        KeycloakRealm.issuer(REALM), secret)));
        carrel.environment.putAll(Map.of(
                "LD_PRELOAD", "/usr/$LIB/faketime/libfaketime.so.1",
                "FAKETIME_TIMESTAMP_FILE", clock.toString(),
                "FAKETIME_CACHE_DURATION", "1",
                // Shift only the wall clock, so that timeouts keep their length.
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "NO_FAKE_STAT", "1"));
        carrel.startAgain();
        keycloak = KeycloakRealm.create(REALM, """
                "users": [%s], "clients": [%s]""".formatted(
                        KeycloakRealm.user("emmy", "Emmy", "N", List.of()),
                        KeycloakRealm.carrelClient(carrel.portal(), "uni")));
        keycloak.awaitDiscovered(carrel.portal(), "uni");
        playwright = Chromium.playwright();
        browser = Chromium.launch(playwright);
    }

    @AfterAll
    void close() throws Exception {
        if (playwright != null) playwright.close();
        if (carrel != null) carrel.close();
        if (keycloak != null) keycloak.close();
    }

    private Page signIn(Duration ahead) throws Exception {
        Files.writeString(clock, "+" + ahead.toSeconds());
        Await.until("Carrel's clock is ahead", () -> {
            Duration off = Duration.between(Instant.now().plus(ahead), serverTime());
            return off.abs().toSeconds() < 3;
        });
        Page page = browser.newContext().newPage();
        page.navigate(carrel.portal() + "/sign-in/uni?next=/");
        KeycloakRealm.signIn(page, "emmy");
        return page;
    }

    private Instant serverTime() throws Exception {
        URLConnection asked =
                URI.create(carrel.portal() + "/health/live").toURL().openConnection();
        return Instant.ofEpochMilli(asked.getDate());
    }

    @Test
    void sign_in_succeeds_with_a_clock_skew_of_11_seconds() throws Exception {
        assertThat(signIn(Duration.ofSeconds(11)).locator(".who")).hasText("emmy");
    }

    @Test
    void a_clock_skew_of_15_minutes_shows_an_error_with_both_times() throws Exception {
        assertThat(signIn(Duration.ofMinutes(15)).locator("#alert"))
                .containsText(Pattern.compile("The clock of University shows .+, but this server’s clock shows .+"));
    }
}
