package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// The scenario `power-cut`: one of three nodes loses power while users work with their files in open Shiny pages, and
/// returns after `away` minutes. The parameter `users` is the number of users, and `together` is how many of them
/// click at the same time. `DeadMachineTest` and `HomesTest` are shorter versions of this test.
@LongScenario("power-cut")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.R, Thing.RSYNC, Thing.CHROMIUM})
class PowerCutTest {
    /// The worst moment for a power cut is just before the next copy, which is made after three minutes.
    /// The test polls once a second, so it needs a few seconds in which to see that moment.
    private static final Duration COPY_DUE = Duration.ofMinutes(3).minusSeconds(3);
    /// A script that forces shadow roots open, because the toolbar uses a closed one.
    private static final String OPEN_SHADOW_ROOTS = """
            const attach = Element.prototype.attachShadow;
            Element.prototype.attachShadow = function () { return attach.call(this, { mode: "open" }); };
            """;

    /// Assertions are soft, so that an hour-long run reports all of its failures.
    private final AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions();
    private final List<User> users = new ArrayList<>();
    private ThreeMachines lab;

    private record User(String name, RunningCarrel gateway, Page page) {
        JsonNode home() throws Exception {
            return gateway.get(name, "/api/v1/homes/" + name);
        }
    }

    @Test
    void users_continue_from_replicas_and_get_their_remaining_files_when_the_node_returns() throws Exception {
        try (softly;
                ThreeMachines machines = new ThreeMachines(Integer.getInteger("carrel.users", 20));
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            lab = machines;
            lab.start();
            for (String name : lab.users) users.add(openDiary(browser, name, lab.node(1 + users.size() % 2)));
            Page portal = users.getFirst().page.context().newPage();
            portal.navigate(lab.node(1).portal());
            assertThat(portal.locator(".session .chip")).hasText("Running");
            ThreeMachines.awaitLong("copies of all diaries, the oldest of them due", this::isWorstMoment);

            lab.cutPower(3);
            Instant cut = Instant.now();
            Map<User, String> written = new HashMap<>();
            for (User user : users)
                written.put(user, Files.readString(lab.home(3, user.name).resolve("diary")));
            assertNotShownAsRunning(portal, cut);
            failOverAllUsers(cut);
            for (User user : users) user.page.navigate("about:blank");

            Instant back = cut.plus(Duration.ofMinutes(Integer.getInteger("carrel.away")));
            TimeUnit.SECONDS.sleep(
                    // This sleep is the outage under test.
                    Duration.between(Instant.now(), back).toSeconds() + 1);
            restartFailedNode(written);
        }
    }

    private User openDiary(Browser browser, String name, RunningCarrel gateway) throws Exception {
        gateway.startAt("n3", name, "diary", "default");
        BrowserContext context = browser.newContext(new Browser.NewContextOptions().setLocale("en"));
        context.setDefaultTimeout(120_000);
        context.addInitScript(OPEN_SHADOW_ROOTS);
        Page page = context.newPage();
        PortalSignInSteps.signIn(page, gateway, name);
        page.navigate(gateway.portal() + "/app/diary");
        page.locator("#found:text-is('nothing')").waitFor();
        return new User(name, gateway, page);
    }

    private boolean isWorstMoment() throws Exception {
        boolean isDue = false;
        for (User user : users) {
            JsonNode copy = user.home().path("replicas").path(0);
            if (copy.isMissingNode()) return false;
            Instant at = Instant.parse(copy.get("at").asText());
            String first =
                    Files.readAllLines(lab.home(3, user.name).resolve("diary")).getFirst();
            if (at.getEpochSecond() <= Long.parseLong(first)) return false;
            isDue |= at.plus(COPY_DUE).isBefore(Instant.now());
        }
        return isDue;
    }

    private void assertNotShownAsRunning(Page portal, Instant cut) throws Exception {
        assertThat(portal.locator(".session .chip")).hasText("Not responding");
        System.out.println("cut at " + cut + "; the open portal says so after " + millisSince(cut) + " ms");
        softly.assertThat(portal.innerText("main")).doesNotContain("Running", "Resume", "1 active");
        for (User user : users)
            user.page.getByText("Server not responding since").first().waitFor();
        System.out.println("all open pages say so after " + millisSince(cut) + " ms");
        for (int number : List.of(1, 2)) {
            softly.assertThat(lab.sessions(number)).hasSameSizeAs(users).allMatch(it -> it.has("silentSince"));
            softly.assertThat(lab.node(number).command("sessions").output())
                    .contains("silent")
                    .doesNotContain("ready");
        }
    }

    /// Makes all users continue from their replicas. The time is measured from the first click, in the old page's
    /// toolbar or in the portal, until R responds to a click in the new page.
    private void failOverAllUsers(Instant cut) {
        LongSummaryStatistics waitMillis = new LongSummaryStatistics();
        LongSummaryStatistics ageSeconds = new LongSummaryStatistics();
        for (User user : users.subList(0, users.size() / 2)) user.page.navigate(user.gateway.portal());
        int together = Integer.getInteger("carrel.together", 1);
        for (List<User> some :
                users.stream().gather(Gatherers.windowFixed(together)).toList()) {
            Instant clicked = Instant.now();
            for (User user : some)
                user.page.locator("[data-act=anew], .session a.primary").dispatchEvent("click");
            for (User user : some) user.page.getByText("Continue with the copy").dispatchEvent("click");
            for (User user : some) {
                String found = user.page.locator("#found:not(:empty)").innerText();
                user.page.locator("#count").dispatchEvent("click");
                user.page.locator("#page:text-is('1')").waitFor();
                waitMillis.accept(millisSince(clicked));
                ageSeconds.accept(cut.getEpochSecond() - Long.parseLong(found));
            }
        }
        System.out.println("at work after ms: " + waitMillis + "\nage of the files in s: " + ageSeconds);
        softly.assertThat(waitMillis.getMax()).isLessThanOrEqualTo(30_000);
        softly.assertThat(ageSeconds.getMax()).isLessThanOrEqualTo(300);
    }

    /// Restarts the failed node and checks that all files are returned.
    /// @param written the content of each user's diary at the time of the power failure
    private void restartFailedNode(Map<User, String> written) throws Exception {
        Map<User, String> since = new HashMap<>();
        for (User user : users) since.put(user, Files.readString(home(user).resolve("diary")));
        Instant back = Instant.now();
        lab.lan.reconnect(3);
        lab.node(3).startAgain();
        lab.awaitUp();
        System.out.println("back at " + back + "; up for all after " + millisSince(back) + " ms");
        for (User user : users)
            ThreeMachines.awaitLong(
                    "the rest of " + user.name, () -> user.home().has("returnedIn"));
        System.out.println("all have the rest of their files after " + millisSince(back) + " ms");
        for (User user : users) {
            String folder = user.home().get("returnedIn").asText();
            softly.assertThat(home(user).resolve(folder).resolve("diary")).hasContent(written.get(user));
            softly.assertThat(Files.readString(home(user).resolve("diary"))).startsWith(since.get(user));
            user.page.navigate(user.gateway.portal());
            assertThat(user.page.locator("main")).containsText(folder);
            lab.node(3).start(user.name, "diary", "default");
        }
        for (int number : ThreeMachines.NUMBERS)
            softly.assertThat(lab.sessions(number))
                    .noneMatch(session -> session.get("node").asText().equals("n3"))
                    .map(session -> session.get("owner").asText())
                    .containsExactlyInAnyOrderElementsOf(lab.users);
    }

    private Path home(User user) throws Exception {
        return lab.home(Integer.parseInt(user.home().get("node").asText().substring(1)), user.name);
    }

    private static long millisSince(Instant then) {
        return Duration.between(then, Instant.now()).toMillis();
    }
}
