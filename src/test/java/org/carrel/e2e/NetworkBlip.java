package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.carrel.support.Chromium;

/// The program that `NetworkBlipTest` runs in a separate network namespace, so that the outage affects nothing else. It
/// opens a live page, drops all packets for some seconds without sending a FIN, and checks that the page resumes.
final class NetworkBlip {
    private static final double TIMEOUT_MILLIS = 90_000;

    private NetworkBlip() {}

    /// Runs the check.
    /// @param arguments the length of the outage in seconds, and the name of the network namespace that must not be
    ///     modified
    public static void main(String[] arguments) throws Exception {
        if (namespace().equals(arguments[1]))
            throw new IllegalStateException("this would take the whole machine's network away");
        int seconds = Integer.parseInt(arguments[0]);
        try (RunningCarrel carrel = RunningCarrel.demo();
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                Page page = browser.newPage()) {
            page.setDefaultTimeout(TIMEOUT_MILLIS);
            TestApp.install(carrel, "link/desk");
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.navigate(carrel.portal() + "/app/desk");
            assertThat(page.locator("#page")).hasText("0", within());
            page.locator("#count").click();
            assertThat(page.locator("#page")).hasText("1", within());

            setLoopbackState("down");
            page.locator("#count").click();
            TimeUnit.SECONDS.sleep(seconds); // This sleep is the outage under test.
            page.locator("#count").click();
            setLoopbackState("up");
            long back = System.nanoTime();

            assertThat(page.locator("#page")).hasText("3", within());
            assertThat(page.locator("#total")).hasText("3", within());
            assertThat(page.locator("#pages")).hasText("1", within());
            assertThat(page.locator("#ends")).hasText("0", within());
            assertThat(page.locator("#shiny-disconnected-overlay")).hasCount(0);
            System.out.printf(
                    "network away for %d s: the page went on %d ms after it was back%n",
                    seconds, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - back));
        }
    }

    static String namespace() throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
    }

    private static void setLoopbackState(String way) throws IOException, InterruptedException {
        Process ip =
                new ProcessBuilder("ip", "link", "set", "lo", way).inheritIO().start();
        if (ip.waitFor() != 0) throw new IOException("ip link set lo " + way + " failed");
    }

    private static LocatorAssertions.HasTextOptions within() {
        return new LocatorAssertions.HasTextOptions().setTimeout(TIMEOUT_MILLIS);
    }
}
