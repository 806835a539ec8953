package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.OidcServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests OpenID Connect in a browser against a third-party provider. Each sign-in starts on the second gateway and
/// completes on the first, to which the provider redirects.
@Tag("browser")
@Needs({Thing.ROOT, Thing.CHROMIUM, Thing.NPM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenIdConnectTest {
    private static final Pattern SIGNED_OUT = Pattern.compile("/sign-in\\?out$");

    @TempDir
    static Path directory;

    private OidcServer provider;
    private LocalCluster cluster;
    private Playwright playwright;
    private Browser browser;
    private BrowserContext context;
    private Page page;

    @BeforeAll
    void open() throws Exception {
        int port = FreePort.next();
        String issuer = "http://localhost:" + port;
        // The directory must stay readable after Carrel drops root privileges.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path secret = Files.writeString(directory.resolve("secret"), "s3cret");
        cluster = new LocalCluster("127.0.24.", 2, portal -> """
                , providers: {uni: {kind: oidc, title: University account, issuer: "%s", client-id: carrel,
                client-secret-file: %s, session-tokens: true, groups: {stats: [group-a]}, portal: "%s"}}""".formatted(issuer, secret, portal));
        provider = OidcServer.open(port, cluster.nodes().getFirst().portal());
        playwright = Chromium.playwright();
        browser = Chromium.launch(playwright);
    }

    @AfterAll
    void close() throws Exception {
        if (playwright != null) playwright.close();
        if (cluster != null) cluster.close();
        if (provider != null) provider.close();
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

    private void signIn(String user, String next) {
        page.navigate(cluster.nodes().getLast().portal() + "/sign-in/uni?next=" + next);
        page.locator("input[name=login]").fill(user);
        page.locator("input[name=password]").fill("any");
        page.locator("button[type=submit]").click();
        // Confirm the provider's consent page.
        page.locator("button[type=submit]").click();
    }

    private Locator named(String user) {
        return page.locator(".who", new Page.LocatorOptions().setHasText(user));
    }

    @Test
    void signing_in_at_the_provider_opens_the_requested_app() {
        signIn("Ada-M", "/app/hello");
        page.waitForURL(Pattern.compile("http://[a-z0-9]{16}\\.localhost:.*"));
        page.navigate(cluster.nodes().getFirst().portal());
        assertThat(named("ada-m")).isVisible();
        // The sign-in is also valid on the other gateway.
        page.navigate(cluster.nodes().getLast().portal());
        assertThat(named("ada-m")).isVisible();
        assertThat(page.evaluate("fetch('/api/v1/me').then(answer => answer.text())")
                        .toString())
                .contains("\"stats\"");
    }

    @Test
    void a_session_finds_an_access_token_of_its_user() throws Exception {
        signIn("cleo-m", "/app/hello");
        page.waitForURL(Pattern.compile("http://[a-z0-9]{16}\\.localhost:.*"));
        Await.until("the token", () -> !accessTokens().isEmpty());
    }

    private List<String> accessTokens() throws IOException {
        List<String> texts = new ArrayList<>();
        for (RunningCarrel node : cluster.nodes())
            try (DirectoryStream<Path> sessions =
                    Files.newDirectoryStream(node.state().resolve("n/boxes"))) {
                for (Path session : sessions) {
                    Path file = session.resolve("access-token");
                    if (Files.exists(file)) texts.add(Files.readString(file));
                }
            }
        return texts.stream().filter(text -> !text.isEmpty()).toList();
    }

    @Test
    void signing_out_of_carrel_also_signs_out_at_the_provider() {
        signIn("ben-m", "/");
        PortalSignInSteps.signOut(page);
        page.locator("button[value=yes]").click();
        page.waitForURL(SIGNED_OUT);
        page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("University account"))
                .click();
        assertThat(page.locator("input[name=login]")).isVisible();
    }
}
