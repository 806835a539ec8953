package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.SmtpServer;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// A student confirms an address and resets the password, with the keyboard and on two gateways.
@LongScenario("forgotten-password")
@Needs({Needs.Thing.PERL, Needs.Thing.CHROMIUM})
class ForgottenPasswordTest {
    private static final String NEW_PASSWORD = "a desk by the window";

    private final SmtpServer mail = new SmtpServer(Optional.empty());
    private final String settings =
            "mail: {server: 'smtp://127.0.0.1:%d', from: carrel@uni.example}\n".formatted(mail.port());
    private final List<String> errors = new CopyOnWriteArrayList<>();

    ForgottenPasswordTest() throws IOException {}

    @Test
    void a_link_needs_all_gateways_and_works_once() throws Exception {

        try (mail;
                LocalCluster cluster = new LocalCluster("127.0.223.", 2, _ -> "", settings);
                Playwright playwright = Chromium.playwright()) {
            RunningCarrel first = cluster.nodes().getFirst();
            RunningCarrel second = cluster.nodes().getLast();
            Browser browser = Chromium.launchShell(playwright);
            Page laptop = newPage(browser, "en");
            Page phone = newPage(browser, "fr");
            confirmAddress(laptop, second, mail);
            assertUsable(laptop, "reset-account");
            String link = requestLink(phone, first);

            second.kill9();
            phone.navigate(link);
            enter(phone, "#password", NEW_PASSWORD);
            assertThat(phone.locator(".alert")).containsText("Certains serveurs");
            assertUsable(phone, "reset-choose");
            second.startAgain();
            cluster.awaitUp();
            enter(phone, "#password", NEW_PASSWORD);
            assertThat(phone.locator("#email .primary")).isVisible();
            assertUsable(phone, "reset-done");

            laptop.navigate(link.replace(first.portal(), second.portal()));
            assertThat(laptop.locator(".alert")).containsText("already been used");
            assertUsable(laptop, "reset-used");
            laptop.navigate(second.portal() + "/account");
            laptop.fill("#user", "zoe@uni.example");
            enter(laptop, "#password", NEW_PASSWORD);
            LecturerScenarioTest.press(laptop, "Remove address");
            enter(laptop, "#confirm-password", NEW_PASSWORD);
            assertThat(laptop.locator("#email")).containsText("are sent to zoe@uni.example");
            assertThat(first.get("admin", "/api/v1/users").findParents("seen"))
                    .extracting(it -> it.get("user").asText())
                    .contains("admin", "zoe")
                    .doesNotContain("ben");
            assertThat(errors).isEmpty();
        }
    }

    /// The parameter `from` is a built checkout of 0.10.0, which has no password reset.
    @Test
    void an_older_gateway_shares_the_address_and_does_not_prevent_a_reset() throws Exception {
        List<String> release = List.of(System.getProperty("carrel.from") + "/carrel");
        try (mail;
                LocalCluster cluster = new LocalCluster("127.0.224.", 2, _ -> "", settings, release);
                SimpleHttp newer = new SimpleHttp(cluster.nodes().getFirst().portal());
                SimpleHttp older = new SimpleHttp(cluster.nodes().getLast().portal())) {
            RunningCarrel upgraded = cluster.nodes().getFirst();
            String user = Json.text(Map.of("user", "zoe", "password", RunningCarrel.PASSWORD));
            String address = Json.text(Map.of("address", "zoe@home.example"));
            older.send("POST", "/api/v1/users", SimpleHttp.basic("admin", RunningCarrel.PASSWORD), user);
            var token = SimpleHttp.bearer(upgraded.token("zoe"));
            older.send("POST", "/api/v1/report-address", token, address);
            upgraded.upgrade();
            cluster.awaitUp();

            assertThat(newer.send("POST", "/api/v1/me/email/confirmation", token, Json.text(Map.of("code", lastCode())))
                            .body())
                    .contains("zoe@home.example")
                    .doesNotContain("resetAddress");
            older.await("/api/v1/report-address", token, "zoe@home.example");
            newer.send("POST", "/api/v1/me/email", SimpleHttp.basic("zoe", RunningCarrel.PASSWORD), address);
            var form = Map.of("Origin", upgraded.portal(), "Content-Type", "application/x-www-form-urlencoded");
            newer.send("POST", "/forgot-password", form, "user=zoe");
            Await.until("the link", () -> mail.mails().size() == 2);
            String reset = "code=" + lastCode() + "&password=" + NEW_PASSWORD.replace(' ', '+');
            assertThat(newer.send("POST", "/reset-password", form, reset).statusCode())
                    .isEqualTo(303);
        }
    }

    private String lastCode() {
        return linkIn(mail.mails().getLast()).split("=", 2)[1];
    }

    /// Creates the user `zoe`, who signs in and confirms the address `zoe@home.example`.
    static void confirmAddress(Page page, RunningCarrel node, SmtpServer mail) throws Exception {
        Path list = Files.writeString(node.state().resolve("class.csv"), "user,email\nzoe,zoe@uni.example\n");
        LecturerScenarioTest.setPassword(
                page,
                linkIn(node.command("user", "import", list.toString(), "--yes").output()));
        page.waitForURL(node.portal() + "/");
        page.navigate(node.portal() + "/account");
        enter(page, "#address", "zoe@home.example");
        enter(page, "#confirm-password", RunningCarrel.PASSWORD);
        assertThat(page.locator("#email")).containsText("Open the link");
        page.navigate(linkIn(mail.awaitText("zoe@home.example")));
        assertThat(page.locator("#email")).containsText("you can get a link at zoe@home.example");
    }

    private String requestLink(Page page, RunningCarrel node) throws Exception {
        page.navigate(node.portal());
        page.locator(".signin-link").waitFor();
        assertUsable(page, "reset-sign-in");
        page.getByText("Mot de passe oublié").press("Enter");
        page.locator("#send").waitFor();
        enter(page, "#user", "zoe@home.example");
        assertThat(page.locator("h1")).containsText("Consultez");
        assertUsable(page, "reset-sent");
        Await.until("the link", () -> mail.mails().size() == 2);
        return linkIn(mail.mails().getLast());
    }

    static String linkIn(String text) {
        return text.replaceFirst("(?s).*(http://\\S+).*", "$1");
    }

    static void enter(Page page, String field, String text) {
        page.fill(field, text);
        page.keyboard().press("Enter");
    }

    private static void assertUsable(Page page, String name) throws IOException {
        for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
            page.emulateMedia(
                    new Page.EmulateMediaOptions().setColorScheme(scheme).setReducedMotion(ReducedMotion.REDUCE));
            LecturerScenarioTest.assertUsable(page, name + "-" + scheme);
        }
    }

    private Page newPage(Browser browser, String language) {
        Page page = browser.newPage(new Browser.NewPageOptions().setLocale(language));
        page.onPageError(errors::add);
        return page;
    }
}
