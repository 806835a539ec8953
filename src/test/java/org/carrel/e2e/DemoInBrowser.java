package org.carrel.e2e;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Playwright;
import org.carrel.support.Chromium;

/// Runs the Carrel demo together with a browser.
final class DemoInBrowser implements AutoCloseable {
    final RunningCarrel carrel;
    private final Playwright playwright;
    private final Browser browser;

    DemoInBrowser() throws Exception {
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
        carrel = RunningCarrel.demo();
    }

    /// Returns a new browser context in which no user is signed in.
    BrowserContext newVisitor() {
        return browser.newContext(new Browser.NewContextOptions().setLocale("en"));
    }

    @Override
    public void close() throws Exception {
        browser.close();
        playwright.close();
        carrel.close();
    }
}
