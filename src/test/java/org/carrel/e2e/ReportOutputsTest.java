package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.PublishedPageTest.assertUsable;
import static org.carrel.e2e.PublishedPageTest.press;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.carrel.base.json.Json;
import org.carrel.support.Chromium;
import org.carrel.support.LocalCran;
import org.carrel.support.Needs;
import org.carrel.support.SmtpServer;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The scenario `report-outputs`: ada's documents and scripts run again, and ben reads and subscribes to them.
@Needs({Needs.Thing.ROOT, Needs.Thing.RMARKDOWN, Needs.Thing.PYTHON, Needs.Thing.CHROMIUM})
@LongScenario("report-outputs")
class ReportOutputsTest {
    private static final int TIMEOUT_MS = 90_000;

    private static SmtpServer smtp;
    private static LocalCran cran;
    private static RunningCarrel carrel;
    private static PublishClient ada;

    @BeforeAll
    static void start() throws Exception {
        smtp = new SmtpServer(Optional.empty());
        cran = new LocalCran("praise");
        carrel = RunningCarrel.up("""
    publishing: {users: [ada], cran: "%s", pypi: /var/empty, size: 20M}
    mail: {server: "smtp://127.0.0.1:%d", from: carrel@lab.example}
    """.formatted(cran.address(), smtp.port()));
        ada = PublishClient.of(carrel, "ada");
    }

    @AfterAll
    static void stop() throws Exception {
        carrel.close();
        cran.close();
        smtp.close();
    }

    @Test
    void an_r_script_runs_with_the_packages_of_its_build() throws Exception {
        var praise = Map.of("Package", "praise", "Version", cran.version("praise"), "Source", "Repository");
        String guid = publish(
                "r-script",
                Map.of("renv.lock", Json.text(Map.of("Packages", Map.of("praise", praise))), "export.R", """
    library(praise)
    setwd(Sys.getenv("CARREL_OUTPUT_DIR"))
    cat(Sys.getenv("DAY"), file = "<day>.txt")
    if (Sys.getenv("DAY") == "large") writeBin(raw(30e6), "large")
    """));
        assertThat(run(guid, "tuesday")).isEmpty();
        assertThat(content(guid, "index.html")).contains("./%3Cday%3E.txt").doesNotContain("<day>");

        assertThat(run(guid, "large")).contains("exceeded the disk space limit");
        assertThat(content(guid, "%3Cday%3E.txt")).isEqualTo("tuesday");
    }

    @Test
    void a_python_script_continues_during_an_upgrade_and_a_crash() throws Exception {
        String guid = publish("python-script", Map.of("export.py", """
    import os, pathlib, socket
    if "GATE" in os.environ:
        line = socket.create_connection(("127.0.0.1", int(os.environ["GATE"]))).makefile().read()
        pathlib.Path(os.environ["CARREL_OUTPUT_DIR"], "line.txt").write_text(f"{line} {os.getuid() > 1000}")
    """));
        try (ServerSocket gate = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            gate.setSoTimeout(TIMEOUT_MS);
            ada.setVariables(guid, Map.of("GATE", String.valueOf(gate.getLocalPort())));
            String run = startRun(guid);
            try (Socket script = gate.accept()) {
                carrel.upgrade();
                carrel.kill9();
                script.getOutputStream().write('x');
            }
            assertThat(carrel.outputText()).doesNotContain("no known session");
            carrel.startAgain();
            assertThat(errorOf(guid, run)).isEmpty();
        }
        assertThat(content(guid, "line.txt")).isEqualTo("x True");
    }

    @Test
    void a_notebook_is_rendered_again() throws Exception {
        String guid = publish("jupyter-static", Map.of("day.ipynb", """
    {"nbformat": 4, "nbformat_minor": 4, "metadata": {}, "cells": [{"cell_type": "code", "metadata": {},
     "outputs": [], "execution_count": null, "source": "import os; print(os.environ['DAY'])"}]}"""));
        assertThat(run(guid, "tuesday")).isEmpty();
        assertThat(content(guid, "day.html")).contains("tuesday");
    }

    @Test
    void a_viewer_subscribes_and_gets_new_and_earlier_outputs() throws Exception {
        String guid = publish("rmd-static", Map.of("tides.Rmd", """
    ---
    title: Tides
    ---
    `r if (Sys.getenv("DAY") == "doomsday") stop("no data for ", Sys.getenv("DAY"))`
    Today is `r Sys.getenv("DAY")`.
    """));
        assertThat(carrel.send("ben", "GET", "/api/v1/reports/" + guid, "").statusCode())
                .isEqualTo(404);
        ada.permit(guid, "ben", "viewer");
        try (Playwright playwright = Chromium.playwright()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
            Page portal = signIn(Chromium.launchShell(playwright));
            subscribe(portal, guid);
            Page report = portal.waitForPopup(
                    () -> portal.getByLabel("Open: ").first().click());
            assertThat(report.locator("body")).containsText("Today is monday");

            assertThat(run(guid, "tuesday")).isEmpty();
            assertThat(run(guid, "wednesday")).isEmpty();
            assertThat(run(guid, "doomsday")).contains("no data for ***");
            report.reload();
            assertThat(report.locator("body")).containsText("Today is wednesday");
            RunningCarrel.await(
                    "one email for each good run", () -> smtp.mails().size() == 3);
            assertThat(smtp.mails().getLast()).contains("To: ben@lab.example", "/content/" + guid + "/");

            openEarlierOutput(portal);
            portal.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Reports"))
                    .click();
            Tables.act(portal, "rmd-static", "Unsubscribe");
            assertThat(portal.locator("tbody button")).hasText("Subscribe");
            assertUsable(portal, "reports");
        }
    }

    private static Page signIn(Browser browser) {
        Page page = browser.newContext().newPage();
        page.context().setDefaultTimeout(TIMEOUT_MS);
        page.navigate(carrel.portal());
        page.fill("input[name=user]", "ben");
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.locator("#mine").waitFor();
        return page;
    }

    private static void subscribe(Page page, String guid) throws Exception {
        page.navigate(carrel.portal() + "/reports/" + guid);
        press(page, "Subscribe: rmd-static");
        assertThat(page.locator("body")).containsText("Set your email address");
        page.keyboard().press("Enter");
        page.fill("#address", "ben@lab.example");
        page.keyboard().press("Enter");
        page.fill("#confirm-password", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        RunningCarrel.await("the confirmation email", () -> !smtp.mails().isEmpty());
        page.navigate(smtp.mails()
                .getFirst()
                .lines()
                .filter(line -> line.startsWith(carrel.portal()))
                .findFirst()
                .orElseThrow());
        assertThat(page.locator("main")).containsText("are sent to ben@lab.example");
        page.navigate(carrel.portal() + "/reports/" + guid);
        press(page, "Subscribe: rmd-static");
        assertThat(page.getByLabel("Unsubscribe: ")).isFocused();
    }

    private static void openEarlierOutput(Page portal) throws IOException {
        portal.reload();
        assertThat(portal.locator("tbody tr")).hasCount(2);
        assertUsable(portal, "report");
        Page earlier =
                portal.waitForPopup(() -> portal.getByLabel("Open: ").last().click());
        assertThat(earlier.locator("body")).containsText("Today is tuesday");
        assertThat(earlier.url()).doesNotStartWith(carrel.portal());
        try (ZipFile zip = new ZipFile(portal.waitForDownload(
                        () -> Tables.act(portal.locator("tbody tr").last(), "Download"))
                .path()
                .toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName)).containsExactly("tides.html");
        }
    }

    private static String publish(String mode, Map<String, String> sources) throws Exception {
        String guid = ada.create(mode);
        ada.setVariables(guid, Map.of("DAY", "monday"));
        Map<String, String> files = new HashMap<>(sources);
        files.put("manifest.json", PublishClient.manifest(mode));
        assertThat(ada.publish(guid, files).error()).isEmpty();
        return guid;
    }

    /// @return the run's error, or an empty string
    private static String run(String guid, String day) throws Exception {
        ada.setVariables(guid, Map.of("DAY", day));
        return errorOf(guid, startRun(guid));
    }

    private static String startRun(String guid) {
        return runs("POST", guid, "").get("id").asText();
    }

    private static String errorOf(String guid, String run) throws Exception {
        RunningCarrel.await(
                "the end of the run",
                () -> runs("GET", guid, "/" + run).findPath("state").asText().matches("succeeded|failed"));
        return runs("GET", guid, "/" + run).findPath("error").asText("");
    }

    private static JsonNode runs(String method, String guid, String rest) {
        var request = HttpRequest.newBuilder(URI.create(carrel.portal() + "/api/v1/published/" + guid + "/runs" + rest))
                .header("Authorization", "Bearer " + ada.key())
                .method(method, BodyPublishers.noBody());
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isLessThan(300);
            return carrel.json(response.body());
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }

    private static String content(String guid, String file) throws Exception {
        return ada.send("GET", "/content/" + guid + "/" + file, BodyPublishers.noBody())
                .body();
    }
}
