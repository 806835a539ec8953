package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.JsonObject;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.support.CachedWorkbench;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the requests that Carrel itself answers when a browser opens its second JupyterLab session.
///
/// The limit applies to files, redirects and the toolbar's calls. Pages, REST calls and event streams are counted
/// separately, because their number depends on how long the session takes to start. Each script of the editor costs
/// one redirect (ADR 101), so the scripts of the workbench's extensions are also counted separately.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("growth")
class LaterVisitTest {
    /// JupyterLab and the toolbar load their last files after they have appeared.
    private static final int SETTLE_MILLIS = 4000;

    private static final String SETTINGS = """
            sessions: {domain: "*.sessions.localhost"}
            apps: {lab: {kind: jupyter, command: ["%s/bin/jupyter-lab"]}}
            """;

    /// @param type the resource type of the DevTools protocol, or `Redirect`
    private record Sent(String type, String url) {
        boolean isLimited() {
            return type.equals("Redirect") || !(type.matches("Document|EventSource") || url.contains("/api/v1/"));
        }

        /// JupyterLab itself comes with one extension, `jupyterlab_pygments`.
        boolean isOfAddedExtension() {
            return url.contains("/lab/extensions/@");
        }
    }

    @Test
    void a_later_visit_needs_at_most_45_requests_to_carrel(@TempDir Path profile) throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up(SETTINGS.formatted(CachedWorkbench.install()), "--end-sessions");
                Playwright playwright = Chromium.playwright();
                BrowserContext context = Chromium.withoutThirdPartyCookies(playwright, profile)) {
            Page page = context.newPage();
            PortalSignInSteps.signIn(page, carrel, "ada");
            openLab(page);
            page.navigate(carrel.portal() + "/");
            for (JsonNode session : carrel.get("ada", "/api/v1/sessions").path("items")) {
                String id = session.get("id").asText();
                carrel.send("ada", "DELETE", "/api/v1/sessions/" + id, "");
                carrel.awaitState("ada", id, "ended");
            }
            List<Sent> all = watch(context.newCDPSession(page), carrel.portal() + "/");
            openLab(page);
            List<Sent> own = all.stream()
                    .filter(it -> it.type().equals("Redirect")
                            || it.url().startsWith(carrel.portal() + "/")
                            || it.url().contains("/.carrel/"))
                    .toList();
            for (Sent sent : own) System.out.println((sent.isLimited() ? "* " : "  ") + sent.type() + " " + sent.url());
            long limited = own.stream().filter(Sent::isLimited).count();
            long plain = limited - own.stream().filter(Sent::isOfAddedExtension).count();
            System.out.println("| a later visit | " + plain + " files, redirects and toolbar calls | " + limited
                    + " with the workbench's extensions | " + own.size()
                    + " with pages, REST calls and streams | " + all.size() + " with JupyterLab's own |");
            assertThat(plain).isBetween(1L, 45L);
        }
    }

    private static void openLab(Page page) {
        page.evaluate("setTimeout(() => location.assign('/app/lab'))");
        page.locator("#jp-main-dock-panel .lm-TabBar-tab").first().waitFor();
        page.waitForFunction("() => document.querySelector('carrel-bar')?.hidden === false");
        page.waitForTimeout(SETTLE_MILLIS);
    }

    /// Returns a list that receives each request that reaches the network. A cached response transfers no bytes.
    /// @param home the page whose own requests are ignored
    private static List<Sent> watch(CDPSession devTools, String home) {
        List<Sent> sent = new ArrayList<>();
        Map<String, Sent> open = new HashMap<>();
        Set<String> ignored = new HashSet<>();
        devTools.on("Network.requestWillBeSent", event -> {
            String id = text(event, "requestId");
            if (text(event, "documentURL").equals(home)) ignored.add(id);
            JsonObject redirect = event.getAsJsonObject("redirectResponse");
            if (redirect == null || !hasBytes(redirect)) return;
            boolean isJupyters = redirect.get("headers").toString().contains("TornadoServer");
            sent.add(new Sent(isJupyters ? "Document" : "Redirect", text(redirect, "url")));
        });
        devTools.on("Network.responseReceived", event -> {
            String id = text(event, "requestId");
            if (ignored.contains(id)) return;
            Sent request = new Sent(text(event, "type"), text(event.getAsJsonObject("response"), "url"));
            if (request.type().equals("EventSource")) sent.add(request);
            else open.put(id, request);
        });
        devTools.on("Network.loadingFinished", event -> {
            Sent request = open.remove(text(event, "requestId"));
            if (request != null && hasBytes(event)) sent.add(request);
        });
        devTools.send("Network.enable");
        return sent;
    }

    private static boolean hasBytes(JsonObject object) {
        return object.get("encodedDataLength").getAsDouble() > 0;
    }

    private static String text(JsonObject object, String field) {
        return object.get(field).getAsString();
    }
}
