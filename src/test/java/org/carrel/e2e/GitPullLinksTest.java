package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.carrel.web.page.PortalLinks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows links to the real nbgitpuller, which pulls from a local repository.
@Needs(Needs.Thing.CHROMIUM)
@LongScenario("jupyterlab")
class GitPullLinksTest {
    private static final String SETTINGS = """
        apps:
          lab:
            kind: jupyter
            memory: 1G
            command: [%s, --LabApp.extension_manager=readonly]
            env: {GIT_CONFIG_SYSTEM: %s}
        """;

    @Test
    void a_link_survives_the_sign_in_and_a_cold_start_and_later_pulls_updates(@TempDir Path directory)
            throws Exception {
        // Git refuses a repository of another account unless it is listed as safe.
        Path gitConfig = Files.writeString(directory.resolve("gitconfig"), "[safe]\ndirectory = *\n");
        Path repository = Files.createDirectory(directory.resolve("statistics"));
        commit(repository, "week 1.txt");
        try (RunningCarrel carrel =
                        RunningCarrel.up(SETTINGS.formatted(System.getProperty("carrel.jupyter"), gitConfig));
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                Page page = browser.newPage()) {
            page.setDefaultTimeout(90_000);
            page.setViewportSize(390, 800);
            String query = "repo=" + PortalLinks.encoded("file://" + repository)
                    + "&branch=main&urlpath=lab%2Ftree%2Fstatistics%2F";
            follow(page, carrel.portal() + "/hub/user-redirect/git-pull?" + query + "week+1.txt");
            PortalSignInSteps.submit(page, "ada");
            confirm(page, repository);
            page.getByText("Contents of week 1.txt").waitFor();

            commit(repository, "week 2.txt");
            follow(page, carrel.portal() + "/app/lab?carrel-to=git-pull&" + query + "week+2.txt");
            confirm(page, repository);
            page.getByText("Contents of week 2.txt").waitFor();

            commit(repository, "week 3.txt");
            String inPathMode = carrel.portal().replace("localhost", "127.0.0.1");
            follow(page, inPathMode + "/hub/user-redirect/git-pull?" + query + "week+3.txt");
            PortalSignInSteps.submit(page, "ada");
            confirm(page, repository);
            page.getByText("Contents of week 3.txt").waitFor();
        }
    }

    /// Clicks the link on a page of another origin, as on a course's website.
    private static void follow(Page page, String link) {
        page.navigate("about:blank");
        page.setContent("<a href='" + link.replace("&", "&amp;") + "'>Exercise</a>");
        page.click("a");
    }

    private static void confirm(Page page, Path repository) {
        assertThat(page.locator("form code").textContent()).isEqualTo("file://" + repository);
        assertThat(page.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                .isEqualTo(true);
        page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target/git-pull.png")));
        page.locator("button.primary").press("Enter");
    }

    private static void commit(Path repository, String file) throws Exception {
        Files.writeString(repository.resolve(file), "Contents of " + file);
        String script = "git init -qb main && git add . && git -c user.name=test -c user.email=test@example.org"
                + " commit -qm Add && chmod -R a+rX ..";
        Process git = new ProcessBuilder("sh", "-c", script)
                .directory(repository.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(git.waitFor()).as(output).isZero();
    }
}
