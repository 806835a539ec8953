package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests a live Shiny page in a real browser while Carrel is repeatedly killed with SIGKILL. R must see a single Shiny
/// session, and each click, output and upload must be delivered exactly once.
///
/// A third of the kills happen during a burst of outputs, and another third during an upload. Use `-Dcarrel.rounds=120`
/// for the long run.
@Tag("browser")
@Tag("slow")
@Needs({Thing.R, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkTest {
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 3);
    private static final double TIMEOUT_MILLIS = 120_000;
    private static final int BURST = 1000;
    private static final int UPLOAD = 20 << 20;

    @TempDir
    static Path directory;

    private DemoInBrowser demo;
    private RunningCarrel carrel;

    @BeforeAll
    void open() throws Exception {
        demo = new DemoInBrowser();
        carrel = demo.carrel;
        TestApp.install(carrel, "link/desk");
    }

    @AfterAll
    void close() throws Exception {
        if (demo != null) demo.close();
    }

    @Test
    void a_page_survives_every_crash_of_the_gateway() throws Exception {
        long seed = Long.getLong("carrel.seed", 1);
        Random random = new Random(seed);
        Path file = directory.resolve("upload");
        byte[] content = new byte[UPLOAD];
        random.nextBytes(content);
        Files.write(file, content);
        String digest =
                HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(content));
        List<Long> resumed = new ArrayList<>();
        int clicks = 0;
        int ticks = 0;
        int uploads = 0;
        try (Page page = openApp("ada")) {
            slowUploads(page);
            for (int round = 0; round < ROUNDS; round++) {
                String what = "seed " + seed + ", round " + round;
                int before = resumes(page);
                boolean inBurst = round % 3 == 1;
                if (inBurst) {
                    Chromium.clickByScript(page, "burst");
                    ticks += BURST;
                } else if (round % 3 == 2) {
                    page.locator("#file").setInputFiles(file);
                    uploads++;
                }
                count(page, inBurst);
                clicks++;
                // This sleep only randomizes the time of the kill.
                TimeUnit.MILLISECONDS.sleep(random.nextInt(1200));
                carrel.kill9();
                for (int i = random.nextInt(4); i > 0; i--) {
                    count(page, inBurst);
                    clicks++;
                }
                carrel.startAgain();
                long back = System.currentTimeMillis();
                awaitTicks(page, ticks);
                awaitResume(page, before, what);
                resumed.add(Math.max(0, lastEvent(page) - back));
                assertThat(page.locator("#page")).hasText(Integer.toString(clicks), within());
                assertThat(page.locator("#total")).hasText(Integer.toString(clicks), within());
                if (uploads > 0)
                    assertThat(page.locator("#got")).hasText(uploads + " " + UPLOAD + " " + digest, within());
                assertThat(page.locator("#tick")).hasText(Integer.toString(ticks), within());
                assertThat(page.evaluate("() => window.ticks"))
                        .as(what)
                        .isEqualTo(IntStream.rangeClosed(0, ticks).boxed().toList());
                assertThat(page.locator("#pages").textContent()).as(what).isEqualTo("1");
                assertThat(page.locator("#ends").textContent()).as(what).isEqualTo("0");
                assertThat(page.locator("#shiny-disconnected-overlay").count())
                        .as(what)
                        .isZero();
            }
        }
        Collections.sort(resumed);
        System.out.printf(
                "link: %d of %d resumed, median %d ms after the front was back, longest %d ms%n",
                resumed.size(), ROUNDS, resumed.get(resumed.size() / 2), resumed.getLast());
    }

    /// The users file is recreated with new salts during the outage, which signs out all users.
    @Test
    void a_page_reports_a_sign_out_during_an_outage_and_resumes_after_a_new_sign_in() throws Exception {
        try (Page page = openApp("ben")) {
            page.locator("#count").click();
            assertThat(page.locator("#page")).hasText("1", within());
            int before = resumes(page);
            carrel.kill9();
            Files.delete(carrel.state().resolve("demo/n1/users"));
            page.locator("#count").click();
            carrel.startAgain();
            page.waitForFunction("() => window.links.at(-1).state === 'signed-out'", null, waitOptions());
            page.waitForFunction(
                    "() => document.elementFromPoint(innerWidth / 2, innerHeight / 2)?.localName === 'carrel-bar'",
                    null,
                    waitOptions());
            // The dialog has the keyboard focus, and its first action opens the sign-in page in another tab.
            Page beside = page.context().waitForPage(() -> {
                page.keyboard().press("Tab");
                page.keyboard().press("Enter");
            });
            beside.fill("input[name=user]", "ben");
            beside.fill("input[name=password]", RunningCarrel.PASSWORD);
            beside.keyboard().press("Enter");
            awaitResume(page, before, "signed in again");
            assertThat(page.locator("#page")).hasText("2", within());
            page.waitForFunction(
                    "() => document.elementFromPoint(innerWidth / 2, innerHeight / 2)?.localName !== 'carrel-bar'",
                    null,
                    waitOptions());
            beside.close();
        }
    }

    private Page openApp(String user) {
        Page page = demo.newVisitor().newPage();
        PortalSignInSteps.signIn(page, carrel, user);
        page.navigate(carrel.portal() + "/app/desk");
        assertThat(page.locator("#page")).hasText("0", within());
        page.setDefaultTimeout(TIMEOUT_MILLIS);
        return page;
    }

    /// A mouse click takes several calls to the page. When R gets more CPU than the browser, each of them waits
    /// behind the outputs of a burst, and the click ends only with the burst.
    private static void count(Page page, boolean inBurst) {
        if (inBurst) Chromium.clickByScript(page, "count");
        else page.locator("#count").click();
    }

    /// Throttles uploads, because on the loopback interface they would finish before they could be interrupted.
    private static void slowUploads(Page page) {
        var protocol = page.context().newCDPSession(page);
        protocol.send("Network.enable");
        var conditions = new com.google.gson.JsonObject();
        conditions.addProperty("offline", false);
        conditions.addProperty("latency", 0);
        conditions.addProperty("downloadThroughput", -1);
        conditions.addProperty("uploadThroughput", 20 << 20);
        protocol.send("Network.emulateNetworkConditions", conditions);
    }

    private void awaitResume(Page page, int before, String what) {
        try {
            page.waitForFunction(
                    "(before) => window.links.filter((l) => l.state === 'resumed').length > before",
                    before,
                    waitOptions());
        } catch (TimeoutError never) {
            throw new AssertionError(
                    what + ": " + page.evaluate("() => JSON.stringify(window.links)") + "\n" + carrel.outputText(),
                    never);
        }
    }

    private static int resumes(Page page) {
        return ((Number) page.evaluate("() => window.links.filter((l) => l.state === 'resumed').length")).intValue();
    }

    private static long lastEvent(Page page) {
        return ((Number) page.evaluate("() => window.links.filter((l) => l.state === 'resumed').at(-1).at"))
                .longValue();
    }

    /// Waits as long as outputs keep arriving, because the time for a whole burst depends on the CPU that R and the
    /// browser get. The page keeps the time, since a call from outside would wait behind the outputs.
    private static void awaitTicks(Page page, int ticks) {
        page.evaluate("""
                async ([ticks, timeout]) => {
                  let count = -1, deadline = Infinity;
                  while (window.ticks.length <= ticks && Date.now() < deadline) {
                    await new Promise(next => setTimeout(next, 50));
                    if (window.ticks.length > count) [count, deadline] = [window.ticks.length, Date.now() + timeout];
                  }
                }""", List.of(ticks, TIMEOUT_MILLIS));
    }

    private static Page.WaitForFunctionOptions waitOptions() {
        return new Page.WaitForFunctionOptions().setTimeout(TIMEOUT_MILLIS);
    }

    private static LocatorAssertions.HasTextOptions within() {
        return new LocatorAssertions.HasTextOptions().setTimeout(TIMEOUT_MILLIS);
    }
}
