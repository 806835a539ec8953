package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.AriaRole;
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

/// OpenID Connect with a real Keycloak, which the scenario `keycloak` starts. The second gateway begins each sign-in,
/// and the first one, which Keycloak knows, finishes it.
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
        // the program gives up root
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
        keycloak = KeycloakRealm.make(REALM, settings(first().portal()));
        for (RunningCarrel gateway : cluster.nodes()) keycloak.awaitKnown(gateway.portal(), "uni");
        playwright = Chromium.playwright();
        browser = Chromium.launch(playwright);
    }

    /// An access token ends soon, so that Carrel soon asks for another, and hears what became of its user.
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
                        KeycloakRealm.carrel(portal, "uni", "named"));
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
        context.setDefaultTimeout(30_000);
        page = context.newPage();
    }

    @AfterEach
    void closeBrowser() {
        context.close();
    }

    private void begin(Page tab, String provider, String next) {
        tab.navigate(last().portal() + "/sign-in/" + provider + "?next=" + next);
    }

    private void signIn(String user, String next) {
        begin(page, "uni", next);
        KeycloakRealm.signIn(page, user);
    }

    private String me(RunningCarrel gateway) {
        return context.request().get(gateway.portal() + "/api/v1/me").text();
    }

    private boolean isOut() {
        return cluster.nodes().stream().allMatch(gateway -> me(gateway).contains("\"status\":401"));
    }

    @Test
    void lands_in_the_app_whose_link_was_clicked_through_another_gateway() {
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
    void sign_out_ends_both_without_a_question() {
        signIn("emmy", "/");
        signOut();
    }

    @Test
    void somebody_in_300_groups_signs_in_with_those_that_count_and_out() {
        signIn("many", "/");
        assertThat(page.locator(".who")).hasText("many");
        assertThat(me(first())).contains("\"groups\":[\"many\"]");
        signOut();
    }

    private void signOut() {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Sign out"))
                .click();
        page.waitForURL(SIGNED_OUT);
        begin(page, "uni", "/");
        assertThat(page.locator("#username")).isVisible();
    }

    @Test
    void two_tabs_sign_in_at_once() {
        Page other = context.newPage();
        begin(page, "uni", "/app/hello");
        begin(other, "uni", "/cluster");
        KeycloakRealm.signIn(page, "emmy");
        page.waitForURL(APP);
        // it knows by now who it is, or asks
        other.reload();
        if (other.locator("#username").isVisible()) KeycloakRealm.signIn(other, "emmy");
        other.waitForURL(Pattern.compile(".*/cluster$"));
    }

    @Test
    void a_name_with_a_comma_a_capital_and_an_umlaut() {
        begin(page, "named", "/");
        KeycloakRealm.signIn(page, "ben");
        assertThat(page.locator(".who")).hasText(Pattern.compile("ben[a-z.-]*mueller[a-z.-]*"));
    }

    @Test
    void a_provider_that_is_down_is_named() {
        begin(page, "down", "/");
        assertThat(page.locator("#alert")).containsText("Museum is not responding");
    }

    /// How soon after the news is told, not asserted.
    @Test
    void who_is_disabled_there_is_out_here_open_pages_included() throws Exception {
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
        long heard = System.nanoTime();
        home.waitForURL(SIGN_IN);
        // nobody can work on it any more: the bar's card lies over the app
        page.waitForFunction("document.elementFromPoint(innerWidth / 2, innerHeight / 2).localName === 'carrel-bar'");
        System.out.println("out of both pages after " + (System.nanoTime() - heard) / 1_000_000 + " ms");
        assertThat(isOut()).isTrue();
    }

    @Test
    void who_is_signed_out_by_an_administrator_there_is_out_at_every_gateway() throws Exception {
        signIn("dora", "/");
        Page other = context.newPage();
        other.navigate(last().portal());
        assertThat(other.locator(".who")).hasText("dora");
        keycloak.signOut("dora");
        page.waitForURL(SIGN_IN);
        other.waitForURL(SIGN_IN);
        assertThat(isOut()).isTrue();
    }

    @Test
    void who_signs_out_in_another_application_is_out_here_too() {
        signIn("evan", "/");
        assertThat(page.locator(".who")).hasText("evan");
        Page other = context.newPage();
        other.navigate(keycloak.signOutOf("library"));
        other.locator("#kc-logout").click();
        page.waitForURL(SIGN_IN);
        assertThat(isOut()).isTrue();
    }
}
