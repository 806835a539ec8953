package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Path;
import java.util.List;
import org.carrel.support.Chromium;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Manages personal secrets on the account page of a real server.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editors")
class SecretsPageTest {
    private static final String APPS = """
            apps:
              code: {kind: vscode, title: VS Code, command: [/bin/true]}
              exam: {kind: vscode, title: Exam, command: [/bin/true], admins-enter: true}
              course: {kind: vscode, title: Statistics, command: [/bin/true], source: 'https://127.0.0.1:%d/course.git', revision: %s}
            """;

    @Test
    void a_user_adds_approves_replaces_and_deletes() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up(APPS.formatted(FreePort.next(), "a".repeat(40)));
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            Page page = browser.newPage(new Browser.NewPageOptions().setLocale("en"));
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.navigate(carrel.portal() + "/account");
            Path stored = carrel.state().resolve("n/store/personal-secrets.jsonl");

            add(page, "DB_PASSWORD", "open sesame\n");
            Tables.row(page, "DB_PASSWORD").waitFor();
            assertThat(stored).content().contains("\"open sesame\"");
            assertRefused(page, "DB_PASSWORD", "You already have a secret");
            assertRefused(page, "PATH", "The variable PATH is set by Carrel");

            assertThat(page.getByLabel("Exam")).isDisabled();
            page.getByLabel("Statistics").press("Space");
            page.getByText("The change applies").waitFor();
            page.reload();
            assertThat(page.getByLabel("Statistics")).isChecked();
            assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();

            Tables.act(page, "DB_PASSWORD", "Replace value");
            assertThat(page.locator("#secret-value:focus")).isEmpty();
            save(page, "two\nlines\n");
            page.getByText("Saved DB_PASSWORD").waitFor();
            assertThat(stored).content().contains("\"two\\nlines\\n\"");

            Tables.act(page, "DB_PASSWORD", "Delete");
            page.locator("dialog .danger").press("Enter");
            page.getByText("You have no secrets").waitFor();
        }
    }

    private static void assertRefused(Page page, String name, String reason) throws Exception {
        add(page, name, "other");
        page.locator("dialog").getByText(reason).waitFor();
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
        page.keyboard().press("Escape");
    }

    private static void add(Page page, String name, String value) {
        page.locator("button:text('Add a secret')").press("Enter");
        page.keyboard().type(name);
        page.keyboard().press("Tab");
        save(page, value);
    }

    private static void save(Page page, String value) {
        page.keyboard().type(value);
        for (String key : List.of("Tab", "Tab", "Enter")) page.keyboard().press(key);
    }
}
