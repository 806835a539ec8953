package org.carrel.support;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import java.nio.file.Path;
import java.util.Map;

/// Launches Debian's Firefox ESR. The channel `moz-firefox` makes Playwright use WebDriver BiDi, which needs no patched
/// browser.
public final class Firefox {
    /// Configures an unreachable proxy to block Firefox's background requests. Requests to localhost bypass the
    /// proxy.
    private static final Map<String, Object> LOOPBACK_ONLY = Map.of(
            "network.proxy.type",
            1,
            "network.proxy.socks",
            "127.0.0.1",
            "network.proxy.socks_port",
            1,
            "network.proxy.socks_remote_dns",
            true,
            "network.proxy.failover_direct",
            false,
            "network.proxy.allow_bypass",
            false);

    private Firefox() {}

    public static Browser launch(Playwright playwright) {
        return playwright
                .firefox()
                .launch(new BrowserType.LaunchOptions()
                        .setChannel("moz-firefox")
                        .setExecutablePath(Path.of("/usr/bin/firefox-esr"))
                        .setFirefoxUserPrefs(LOOPBACK_ONLY));
    }
}
