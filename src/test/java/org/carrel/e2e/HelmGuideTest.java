package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.TimeoutError;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.engines.TestImage;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Installs and uses Carrel on a real Kubernetes, with the values and commands in `docs/guide/helm.md`.
@LongScenario("kubernetes")
@Timeout(1200)
class HelmGuideTest {
    private static final String PORTAL = "https://carrel.localhost:8443";
    private static final int TIMEOUT_MILLIS = 150_000;
    private static final Duration TIMEOUT = Duration.ofMillis(TIMEOUT_MILLIS);
    private static final int SHINY_PAGES_PER_USER = 4;
    /// The upgrade appends these lines to the guide's values.
    private static final String MORE_VALUES = """
            rstudio: {kind: rstudio, image: "%s", memory: 200M}
            tiny: |
              kind: web
              image: %s
              memory: 100M
              command: [httpd, -f, -p, "127.0.0.1:{port}", -h, /srv/www]
        prePull: {enabled: true}
        placeholders: {replicas: 1, resources: {requests: {cpu: 10m, memory: 16Mi}}}
        """;
    /// The cell counts its runs both in memory and in a file.
    private static final String NOTEBOOK = """
        {"type": "notebook", "content": {"nbformat": 4, "nbformat_minor": 4,
         "metadata": {"kernelspec": {"name": "python3", "display_name": "Python"}},
         "cells": [{"cell_type": "code", "execution_count": null, "metadata": {}, "outputs": [], "source":
           "n = globals().get('n', 0) + 1; open('runs', 'a').write('x'); print('memory', n, 'file', len(open('runs').read()))"}]}}
        """;
    private static final String UPLOAD_NOTEBOOK = """
        body => fetch("api/contents/work.ipynb", {
          method: "PUT", body, headers: { "X-XSRFToken": document.cookie.match(/_xsrf=([^;]*)/)?.[1] },
        }).then(response => response.status)
        """;

    private HelmGuide guide;

    @Test
    void pages_survive_upgrades_and_restarts() throws Exception {
        install();
        try (var _ = new IngressProxy(guide.cluster.json("-n", "carrel", "get", "ingress", "carrel"), guide.directory);
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright)) {
            assertThat(guide.run("carrel check")).contains("carrel-sessions");
            Await.until(
                    "a warm pod is running", TIMEOUT, () -> !runningSessions().isEmpty());
            List<String> warm = runningSessions();
            Workspace ada = new Workspace(browser, guide.run("user add"), "carrel-0");
            Workspace ben = new Workspace(browser, guide.carrel("user", "add", "ben"), "carrel-1");
            assertThat(warm).containsAnyOf(ada.shinySession(), ben.shinySession());
            List<Workspace> users = List.of(ada, ben);
            users.forEach(Workspace::work);

            List<String> replicas = replicaIds();
            Files.writeString(
                    guide.directory.resolve("values.yaml"),
                    MORE_VALUES.formatted(TestImage.APPS.reference(), TestImage.TINY.reference()),
                    StandardOpenOption.APPEND);
            guide.run("helm upgrade");
            assertThat(replicaIds()).hasSize(2).doesNotContainAnyElementsOf(replicas);
            users.forEach(Workspace::work);

            for (String pods : List.of("carrel-0", "--all")) {
                guide.shell("kubectl -n carrel delete pod " + pods);
                guide.awaitBothReplicas();
                users.forEach(Workspace::work);
            }

            guide.cluster.apiServer().stop();
            users.forEach(Workspace::work);
            guide.cluster.apiServer().start();
            users.forEach(Workspace::work);

            ada.restartNotebook();
            ada.work();
            assertThat(ben.open("rstudio", "#user").locator("h1")).containsText("A double of RStudio");
            ben.open("tiny", "text=tiny app");
        }
        uninstallAndInstallAgain();
    }

    private void install() throws Exception {
        guide = new HelmGuide();
        // The API server has the default port.
        Files.writeString(
                guide.directory.resolve("values.yaml"),
                guide.block("sessionDomain").replace("settings:", "settings:\n  public-url: " + PORTAL));
        assertThat(guide.run("helm install")).contains("accept a NetworkPolicy but do not enforce it");
        guide.awaitBothReplicas();
    }

    private void uninstallAndInstallAgain() throws Exception {
        String listKept =
                "kubectl -n carrel-sessions get pvc -o jsonpath='{..uid} '; kubectl -n carrel get secret carrel-key -o jsonpath={..uid}";
        String kept = guide.shell(listKept);
        assertThat(kept.split(" ")).as("two homes and the key").hasSize(3);
        guide.run("helm uninstall");
        guide.shell(guide.block("helm install").lines().toList().getLast());
        assertThat(guide.shell(listKept)).isEqualTo(kept);
        assertThat(guide.carrel("user", "list")).contains("ada", "ben");
    }

    private List<String> replicaIds() throws Exception {
        return List.of(guide.shell("kubectl -n carrel get pods -o 'jsonpath={.items[*].metadata.uid}'")
                .split(" "));
    }

    private List<String> runningSessions() throws Exception {
        return guide.cluster
                .json("-n", "carrel-sessions", "get", "pods", "--field-selector=status.phase=Running")
                .findValuesAsText("org.carrel.session");
    }

    private static String sessionOf(Page page) {
        return URI.create(page.url()).getHost().replaceFirst("\\..*", "");
    }

    /// One user's notebook and Shiny pages, whose sessions all belong to one replica.
    private final class Workspace {
        private final BrowserContext context;
        private final String replica;
        private final List<Page> counters = new ArrayList<>();
        private Page notebook;
        private int runs;
        private int runsInKernel;

        Workspace(Browser browser, String invitation, String replica) throws Exception {
            this.replica = replica;
            context = browser.newContext(
                    new Browser.NewContextOptions().setLocale("en").setIgnoreHTTPSErrors(true));
            context.setDefaultTimeout(TIMEOUT_MILLIS);
            accept(invitation);
            for (int i = 0; i < SHINY_PAGES_PER_USER; i++) counters.add(open("counter", "#count:not(:empty)"));
            notebook = open("notebook", "#notebook_list");
            assertThat((int) notebook.evaluate(UPLOAD_NOTEBOOK, NOTEBOOK)).isEqualTo(201);
            openDocument();
            assertThat(guide.carrel("sessions", "--all")
                            .lines()
                            .filter(line -> line.contains(shinySession()) || line.contains(sessionOf(notebook))))
                    .hasSize(2)
                    .allMatch(line -> line.contains(replica));
        }

        private void accept(String invitation) {
            try (Page page = context.newPage()) {
                page.navigate(invitation);
                Locator passwords = page.locator("input[type=password]");
                passwords.first().waitFor();
                String password = UUID.randomUUID().toString();
                for (Locator field : passwords.all()) field.fill(password);
                page.click("button.primary");
                page.waitForURL(PORTAL + "/");
            }
        }

        Page open(String app, String expectedElement) {
            Page page = context.newPage();
            page.navigate(PORTAL + "/app/" + app + "?carrel-on=" + replica);
            try {
                page.locator(expectedElement).waitFor();
            } catch (TimeoutError timeout) {
                throw new AssertionError(page.url() + " shows: " + page.innerText("body"), timeout);
            }
            page.evaluate("window.notReloaded = true");
            return page;
        }

        private void openDocument() {
            notebook.navigate(notebook.url().replaceFirst("/tree.*", "/notebooks/work.ipynb"));
            notebook.evaluate("window.notReloaded = true");
            runsInKernel = 0;
        }

        String shinySession() {
            return sessionOf(counters.getFirst());
        }

        void work() {
            runs++;
            runsInKernel++;
            for (Page page : counters) {
                page.click("#add");
                assertThat(page.locator("#count")).hasText(Integer.toString(runs));
            }
            notebook.locator(".kernel_idle_icon").waitFor();
            notebook.locator(".cell .input").first().click();
            notebook.keyboard().press("Control+Enter");
            assertThat(notebook.locator(".output").first()).containsText("memory " + runsInKernel + " file " + runs);
            for (Page page : context.pages())
                assertThat(page.evaluate("window.notReloaded")).isEqualTo(true);
        }

        void restartNotebook() throws Exception {
            String session = sessionOf(notebook);
            notebook.close();
            guide.carrel("stop", session, "--yes");
            guide.shell("kubectl -n carrel-sessions wait --for=delete --timeout=2m pod/carrel-" + session);
            notebook = open("notebook", "#notebook_list");
            openDocument();
        }
    }
}
