package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.FreePort;
import org.carrel.support.KeycloakRealm;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests OpenID Connect with a real Keycloak server, which the scenario `keycloak` starts. Each sign-in starts on the
/// second gateway and completes on the first, which is registered with Keycloak.
@LongScenario("keycloak")
@Needs({Thing.ROOT, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeycloakTest {
    private static final String REALM = "carrel-test";
    private static final Pattern APP = Pattern.compile("http://[a-z0-9]{16}\\.localhost:.*");
    private static final Pattern SIGN_IN = Pattern.compile("/sign-in\\?out&next=");
    private static final Pattern SIGNED_OUT = Pattern.compile("/sign-in\\?out$");

    @TempDir
    static Path directory;

    private LocalCluster cluster;
    private KeycloakRealm keycloak;
    private Playwright playwright;
    private Browser browser;
    private BrowserContext context;
    private Page page;

    @BeforeAll
    void open() throws Exception {
        // The directory must stay readable after Carrel drops root privileges.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path secret = Files.writeString(directory.resolve("secret"), KeycloakRealm.SECRET);
        int nobody = FreePort.next();
        cluster = new LocalCluster("127.0.25.", 2, portal -> """
                , providers: {
                uni: {%1$s, title: University, issuer: "%2$s", portal: "%3$s", session-tokens: true,
                  groups: {stats: [/staff], many: [/institute-299]}},
                named: {%1$s, title: By full name, issuer: "%2$s", portal: "%3$s", username: name},
                down: {%1$s, title: Museum, issuer: "http://localhost:%4$d", portal: "%3$s"}}\
                """.formatted(
                        "kind: oidc, client-id: carrel, client-secret-file: " + secret,
                        KeycloakRealm.issuer(REALM),
                        portal,
                        nobody));
        keycloak = KeycloakRealm.create(REALM, settings(first().portal()));
        for (RunningCarrel gateway : cluster.nodes()) keycloak.awaitDiscovered(gateway.portal(), "uni");
        playwright = Chromium.playwright();
        browser = Chromium.launch(playwright);
    }

    /// Returns the realm settings. Access tokens are short-lived, so that Carrel refreshes them often and quickly
    /// learns of changes to a user.
    private static String settings(String portal) {
        List<String> institutes =
                IntStream.range(0, 300).mapToObj(n -> "institute-" + n).toList();
        return """
                "accessTokenLifespan": 10,
                "groups": [{"name": "staff", "subGroups": [{"name": "stats"}]}, %s],
                "users": [%s],
                "clients": [%s, {"clientId": "library", "publicClient": true}]
                """.formatted(
                        institutes.stream().map("{\"name\": \"%s\"}"::formatted).collect(Collectors.joining(", ")),
                        String.join(
                                ", ",
                                KeycloakRealm.user("emmy", "Emmy", "N", List.of("/staff/stats")),
                                KeycloakRealm.user("ben", "Ben", "Müller, Dr.", List.of()),
                                KeycloakRealm.user("cleo", "Cleo", "M", List.of()),
                                KeycloakRealm.user("dora", "Dora", "M", List.of()),
                                KeycloakRealm.user("evan", "Evan", "M", List.of()),
                                KeycloakRealm.user(
                                        "many",
                                        "Many",
                                        "Groups",
                                        institutes.stream().map("/"::concat).toList())),
                        KeycloakRealm.carrelClient(portal, "uni", "named"));
    }

    private RunningCarrel first() {
        return cluster.nodes().getFirst();
    }

    private RunningCarrel last() {
        return cluster.nodes().getLast();
    }

    @AfterAll
    void close() throws Exception {
        if (playwright != null) playwright.close();
        if (cluster != null) cluster.close();
        if (keycloak != null) keycloak.close();
    }

    @BeforeEach
    void newBrowser() {
        context = browser.newContext();
        page = context.newPage();
    }

    @AfterEach
    void closeBrowser() {
        context.close();
    }

    private void startSignIn(Page tab, String provider, String next) {
        tab.navigate(last().portal() + "/sign-in/" + provider + "?next=" + next);
    }

    private void signIn(String user, String next) {
        startSignIn(page, "uni", next);
        KeycloakRealm.signIn(page, user);
    }

    private String me(RunningCarrel gateway) {
        return context.request().get(gateway.portal() + "/api/v1/me").text();
    }

    private boolean isSignedOut() {
        return cluster.nodes().stream().allMatch(gateway -> me(gateway).contains("\"status\":401"));
    }

    @Test
    void sign_in_through_another_gateway_opens_the_requested_app() {
        signIn("emmy", "/app/hello");
        page.waitForURL(APP);
    }

    @Test
    void members_of_an_inner_group_are_in_the_outer_one() {
        signIn("emmy", "/");
        assertThat(page.locator(".who")).hasText("emmy");
        assertThat(me(first())).contains("\"stats\"");
    }

    @Test
    void sign_out_also_ends_the_keycloak_session_without_confirmation() {
        signIn("emmy", "/");
        signOut();
    }

    @Test
    void a_user_in_300_groups_signs_in_with_only_the_mapped_groups_and_signs_out() {
        signIn("many", "/");
        assertThat(page.locator(".who")).hasText("many");
        assertThat(me(first())).contains("\"groups\":[\"many\"]");
        signOut();
    }

    private void signOut() {
        PortalSignInSteps.signOut(page);
        page.waitForURL(SIGNED_OUT);
        startSignIn(page, "uni", "/");
        assertThat(page.locator("#username")).isVisible();
    }

    @Test
    void two_tabs_sign_in_at_once() {
        Page other = context.newPage();
        startSignIn(page, "uni", "/app/hello");
        startSignIn(other, "uni", "/cluster");
        KeycloakRealm.signIn(page, "emmy");
        page.waitForURL(APP);
        // Keycloak either recognizes the user by now or shows its sign-in form.
        other.reload();
        if (other.locator("#username").isVisible()) KeycloakRealm.signIn(other, "emmy");
        other.waitForURL(Pattern.compile(".*/cluster$"));
    }

    @Test
    void normalizes_a_name_with_a_comma_a_capital_and_an_umlaut() {
        startSignIn(page, "named", "/");
        KeycloakRealm.signIn(page, "ben");
        assertThat(page.locator(".who")).hasText(Pattern.compile("ben[a-z.-]*mueller[a-z.-]*"));
    }

    @Test
    void the_error_names_the_provider_that_is_down() {
        startSignIn(page, "down", "/");
        assertThat(page.locator("#alert")).containsText("Museum is not responding");
    }

    /// The delay between Carrel's learning of the change and the sign-out is printed but not asserted.
    @Test
    void a_user_disabled_in_keycloak_is_signed_out_including_open_pages() throws Exception {
        signIn("cleo", "/app/hello");
        page.waitForURL(APP);
        Page home = context.newPage();
        home.navigate(first().portal());
        assertThat(home.locator(".who")).hasText("cleo");
        keycloak.disable("cleo");
        Await.until(
                "the news",
                Duration.ofMinutes(1),
                () -> cluster.nodes().stream()
                        .anyMatch(gateway -> gateway.outputText().contains("did not confirm the account user=cleo")));
        long detectedNanos = System.nanoTime();
        home.waitForURL(SIGN_IN);
        // The toolbar's dialog covers the app, which blocks further use.
        page.waitForFunction("document.elementFromPoint(innerWidth / 2, innerHeight / 2).localName === 'carrel-bar'");
        System.out.println("out of both pages after " + (System.nanoTime() - detectedNanos) / 1_000_000 + " ms");
        assertThat(isSignedOut()).isTrue();
    }

    @Test
    void a_user_signed_out_by_a_keycloak_administrator_is_signed_out_on_every_gateway() throws Exception {
        signIn("dora", "/");
        Page other = context.newPage();
        other.navigate(last().portal());
        assertThat(other.locator(".who")).hasText("dora");
        keycloak.signOut("dora");
        page.waitForURL(SIGN_IN);
        other.waitForURL(SIGN_IN);
        assertThat(isSignedOut()).isTrue();
    }

    @Test
    void signing_out_of_another_application_also_signs_out_of_carrel() {
        signIn("evan", "/");
        assertThat(page.locator(".who")).hasText("evan");
        Page other = context.newPage();
        other.navigate(keycloak.signOutUrl("library"));
        other.locator("#kc-logout").click();
        page.waitForURL(SIGN_IN);
        assertThat(isSignedOut()).isTrue();
    }
}
