package org.carrel.support;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Frame;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Launches the Chromium that is installed on the machine, so that Playwright downloads nothing.
public final class Chromium {
    private static final Path PROGRAM = Path.of("/usr/bin/chromium");
    private static final Path HEADLESS_SHELL = Path.of("/usr/bin/chromium-headless-shell");
    /// The timeout for actions and assertions. Test classes run side by side, so a page can take several times as
    /// long as on a quiet machine. A test that checks a time limit must name its own.
    private static final int TIMEOUT_MS = 90_000;

    /// Features that make each window load internal pages for the address bar. These pages use twice as much CPU as
    /// everything else.
    private static final String INTERNAL_PAGE_FEATURES =
            "WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,PreloadTopChromeWebUI,InitialWebUI,"
                    + "WebUIReloadButton,SpareRendererForSitePerProcess";
    /// The features from Playwright's default disable list that must stay disabled, because our flag replaces that
    /// list. They would interfere with automation or contact other hosts. Storage in frames stays partitioned, as
    /// it is for users.
    private static final String PLAYWRIGHT_DISABLED_FEATURES =
            "AvoidUnnecessaryBeforeUnloadCheckSync,BoundaryEventDispatchTracksNodeRemoval,DestroyProfileOnBrowserClose,"
                    + "PaintHolding,BlockOriginHeaderModificationOnRedirect,HttpsUpgrades,DialMediaRouteProvider,"
                    + "GlobalMediaControls,MediaRouter,LensOverlay,Translate,OptimizationHints";

    private static final List<String> FLAGS = List.of(
            "--disable-features=" + INTERNAL_PAGE_FEATURES + "," + PLAYWRIGHT_DISABLED_FEATURES,
            "--no-sandbox",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync");

    private Chromium() {}

    public static Playwright playwright() {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
        return Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    }

    /// Launches the full browser. Use this method for sign-in, cookies, TLS and HTTP/2, where the browser's own
    /// policies matter.
    public static Browser launch(Playwright playwright) {
        return launch(playwright, PROGRAM);
    }

    /// Launches Chromium's headless shell, or the full browser if the shell is not installed. The shell has the
    /// same rendering engine and network stack, but uses less than half of the CPU time.
    public static Browser launchShell(Playwright playwright) {
        return launch(playwright, Files.exists(HEADLESS_SHELL) ? HEADLESS_SHELL : PROGRAM);
    }

    /// Launches the full browser without access to other machines. Blocking requests with Playwright's routes
    /// would turn off the browser's cache.
    public static Browser launchOffline(Playwright playwright) {
        return launch(
                playwright,
                PROGRAM,
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE *localhost, EXCLUDE 127.*");
    }

    /// Launches the full browser so that it trusts every certificate. A context that only ignores the errors
    /// cannot register service workers.
    public static Browser launchTrusting(Playwright playwright) {
        return launch(playwright, PROGRAM, "--ignore-certificate-errors");
    }

    private static Browser launch(Playwright playwright, Path program, String... extraFlags) {
        Browser browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(program)
                        .setArgs(Stream.concat(FLAGS.stream(), Stream.of(extraFlags))
                                .toList()));
        browser.onContext(context -> context.setDefaultTimeout(TIMEOUT_MS));
        return browser;
    }

    /// Launches a browser that has "Block third-party cookies" enabled and accepts any certificate.
    /// @param profile an empty directory
    public static BrowserContext withoutThirdPartyCookies(Playwright playwright, Path profile) throws IOException {
        Files.writeString(
                Files.createDirectory(profile.resolve("Default")).resolve("Preferences"),
                "{\"profile\": {\"cookie_controls_mode\": 1}}");
        BrowserContext context = playwright
                .chromium()
                .launchPersistentContext(
                        profile,
                        new BrowserType.LaunchPersistentContextOptions()
                                .setExecutablePath(PROGRAM)
                                .setArgs(FLAGS)
                                .setLocale("en")
                                .setIgnoreHTTPSErrors(true));
        context.setDefaultTimeout(TIMEOUT_MS);
        return context;
    }

    /// Clicks at once. Playwright's own click waits for two drawn frames, which a busy page delays without limit.
    /// This method waits only for Shiny's timer, which would otherwise send two clicks as one.
    public static void clickByScript(Page page, String id) {
        page.evaluate("id => new Promise(sent => { document.getElementById(id).click(); setTimeout(sent) })", id);
    }

    /// Returns the accessibility violations that axe-core finds.
    public static List<?> accessibilityViolations(Frame page) throws IOException {
        try (InputStream rules = Chromium.class.getResourceAsStream("/axe.min.js")) {
            page.evaluate(new String(rules.readAllBytes(), StandardCharsets.UTF_8));
        }
        return (List<?>) page.evaluate("""
                axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) =>
                  violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 200)}`)))
                """);
    }
}
