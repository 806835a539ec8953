package org.carrel.support;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Frame;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The machine's own Chromium; Playwright downloads nothing.
public final class Chromium {
    private static final Path PROGRAM = Path.of("/usr/bin/chromium");
    private static final Path HEADLESS_SHELL = Path.of("/usr/bin/chromium-headless-shell");
    /// for what a page must show, as Playwright has it for what is done there
    private static final int PATIENCE_MS = 30_000;

    /// Each window would load pages of its own for the address bar, which take twice the CPU of all the rest.
    private static final String OWN_PAGES =
            "WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,PreloadTopChromeWebUI,InitialWebUI,"
                    + "WebUIReloadButton,SpareRendererForSitePerProcess";
    /// Playwright's own list is replaced by ours. Of that, what it needs to steer pages and to keep the browser from
    /// asking other hosts; storage in frames stays partitioned, as it is for users.
    private static final String FOR_PLAYWRIGHT =
            "AvoidUnnecessaryBeforeUnloadCheckSync,BoundaryEventDispatchTracksNodeRemoval,DestroyProfileOnBrowserClose,"
                    + "PaintHolding,BlockOriginHeaderModificationOnRedirect,HttpsUpgrades,DialMediaRouteProvider,"
                    + "GlobalMediaControls,MediaRouter,LensOverlay,Translate,OptimizationHints";

    private static final List<String> FLAGS = List.of(
            "--disable-features=" + OWN_PAGES + "," + FOR_PLAYWRIGHT,
            "--no-sandbox",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync");

    private Chromium() {}

    public static Playwright playwright() {
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MS);
        return Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    }

    /// The whole browser. Use it for sign-in, cookies, TLS and HTTP/2, where the browser's own policies matter.
    public static Browser launch(Playwright playwright) {
        return launch(playwright, PROGRAM);
    }

    /// Chromium's headless shell: the same rendering engine and network stack without the browser's user interface,
    /// for less than half of the CPU. Where the shell is not installed, this is the whole browser.
    public static Browser launchShell(Playwright playwright) {
        return launch(playwright, Files.exists(HEADLESS_SHELL) ? HEADLESS_SHELL : PROGRAM);
    }

    private static Browser launch(Playwright playwright, Path program) {
        return playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(program)
                        .setArgs(FLAGS));
    }

    /// With "Block third-party cookies" chosen in its settings, and any certificate believed.
    /// @param profile an empty directory
    public static BrowserContext withoutThirdPartyCookies(Playwright playwright, Path profile) throws IOException {
        Files.writeString(
                Files.createDirectory(profile.resolve("Default")).resolve("Preferences"),
                "{\"profile\": {\"cookie_controls_mode\": 1}}");
        return playwright
                .chromium()
                .launchPersistentContext(
                        profile,
                        new BrowserType.LaunchPersistentContextOptions()
                                .setExecutablePath(PROGRAM)
                                .setArgs(FLAGS)
                                .setLocale("en")
                                .setIgnoreHTTPSErrors(true));
    }

    /// What axe-core finds.
    public static List<?> barriers(Frame page) throws IOException {
        try (InputStream rules = Chromium.class.getResourceAsStream("/axe.min.js")) {
            page.evaluate(new String(rules.readAllBytes(), StandardCharsets.UTF_8));
        }
        return (List<?>) page.evaluate("""
                axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) =>
                  violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 200)}`)))
                """);
    }
}
