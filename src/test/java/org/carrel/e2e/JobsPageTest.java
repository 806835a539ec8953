package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.support.Chromium;
import org.carrel.support.ClientCommand;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.SmtpServer;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Runs jobs from *My files* by keyboard and with `carrel run`. With `-Dcarrel.pictures=DIRECTORY`, the test saves
/// screenshots.
@LongScenario("jobs-page")
@Needs({Needs.Thing.ROOT, Needs.Thing.R, Needs.Thing.CHROMIUM})
class JobsPageTest {
    private static final String NOTEBOOK_NAME = "-fit [1] {a} <b>.ipynb";
    private static final String NOTEBOOK = """
            {"nbformat": 4, "nbformat_minor": 4, "metadata": {}, "cells": [
              {"cell_type": "code", "metadata": {}, "execution_count": null, "outputs": [], "source": "print('got', 6 * 7)"}]}
            """;
    private static final String CREATE_FILES = """
            mkdir thesis; cd thesis; printf %s "$1" >"./$0"
            echo 'cat("no data\\n"); quit(status = 3)' >model.R; echo 'sleep 900' >night.sh
            echo 'print(1)' >count.py; echo '`r 6 * 7`' >paper.Rmd; : >data.csv""";
    private static final int TIMEOUT_MS = 120_000;

    private RunningCarrel carrel;
    private SmtpServer smtp;
    private Page page;

    @Test
    void a_user_runs_files_and_finds_the_results() throws Exception {
        ConsoleErrors console = new ConsoleErrors();
        try (SmtpServer _ = smtp = new SmtpServer(Optional.empty());
                RunningCarrel _ = carrel = RunningCarrel.up("""
                        mail: {server: "smtp://127.0.0.1:%d", from: carrel@lab.example}
                        apps:
                          lab:
                            kind: jupyter
                            title: Jupyter
                            command: [/usr/bin/jupyter-notebook]
                            choices: {size: {title: Size, options: {small: {memory: 500M}, large: {memory: 1G}}}}
                        """.formatted(smtp.port()));
                Playwright playwright = Chromium.playwright()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
            page = console.watch(Chromium.launchShell(playwright)
                            .newContext(new Browser.NewContextOptions().setLocale("en")))
                    .newPage();
            page.setDefaultTimeout(TIMEOUT_MS);
            page.navigate(carrel.portal());
            PortalSignInSteps.submit(page, "ada");
            page.locator("a[href='/jobs']").waitFor();
            confirmAddress(carrel, smtp, "ada");
            run("sh", "-c", CREATE_FILES, NOTEBOOK_NAME, NOTEBOOK).assertExit(0);

            runFiles();
            openLogFromEmail();
            stopJob();
            console.assertNoOthers();
            page.close();
            followAcrossRestart();
        }
    }

    /// Makes `USER@lab.example` the address for the user's jobs and reports.
    static void confirmAddress(RunningCarrel carrel, SmtpServer smtp, String user) throws Exception {
        String address = user + "@lab.example";
        carrel.send(user, "POST", "/api/v1/report-address", Json.text(Map.of("address", address)));
        String code = smtp.awaitText("Subject: Confirm", address).replaceFirst("(?s).*confirm=(\\S+).*", "$1");
        carrel.send(user, "POST", "/api/v1/report-address/confirmation", Json.text(Map.of("code", code)));
    }

    private void runFiles() throws Exception {
        for (String name : List.of("count.py", "paper.Rmd", NOTEBOOK_NAME))
            assertThat(runFile(name).locator(".c-exit")).hasText("0");
        assertThat(run("cat", "thesis/" + NOTEBOOK_NAME).assertExit(0).output()).isEqualTo(NOTEBOOK);
        assertThat(run("grep", "-rl", "got 42", "thesis").assertExit(0).output())
                .matches("thesis/-fit .*-\\d{6}\\.ipynb\n");
    }

    private void openLogFromEmail() throws Exception {
        assertThat(runFile("model.R").locator(".c-exit")).hasText("3");
        String text = smtp.awaitText("Subject: Job failed: model.R");
        assertThat(text).contains("Exit status: 3");
        page.navigate(carrel.portal() + text.substring(text.indexOf("/jobs?")).strip());
        assertThat(page.locator("dialog .log")).containsText("no data");
        assertUsable("log");
    }

    private void stopJob() throws Exception {
        Locator row = runFile("night.sh");
        assertThat(row).containsText("Time limit");
        assertUsable("jobs");
        page.navigate(carrel.portal());
        page.locator("main a[href^='/jobs']").first().waitFor();
        assertUsable("home");
        page.navigate(carrel.portal() + "/jobs");
        page.selectOption(".language", "fr");
        choose(row, "Arrêter la tâche");
        page.locator("dialog .danger").press("Enter");
        assertThat(row.locator(".chip")).hasText("Arrêtée");
        assertUsable("jobs-french");
        openForm(NOTEBOOK_NAME, "Exécuter comme tâche");
        assertUsable("form-french");
    }

    private void followAcrossRestart() throws Exception {
        try (ClientCommand job = run(
                "sh", "-c", "printf even; until [ -e morning ]; do sleep 1; done; echo ing; exit 9", "restart.sh")) {
            job.awaitOutput("even");
            carrel.kill9();
            carrel.startAgain();
            run("touch", "morning").assertExit(0);
            assertThat(job.assertExit(9).output()).isEqualTo("evening\n");
        }
        assertThat(smtp.awaitText("Subject: Job failed: restart.sh")).contains("Exit status: 9");
        assertThat(smtp.mails())
                .noneMatch(it -> it.contains("night.sh"))
                .filteredOn(it -> it.contains("model.R"))
                .hasSize(1);
    }

    /// @return the job's row
    private Locator runFile(String name) throws Exception {
        openForm(name, "Run as a job");
        assertThat(Tables.row(page, "data.csv")).not().containsText("Run as a job");
        if (name.equals(NOTEBOOK_NAME)) assertUsable("form");
        return submitForm(page);
    }

    /// Submits the open form of *Run as a job*.
    /// @return the job's row
    static Locator submitForm(Page page) {
        page.locator("#job-hours").fill("2");
        page.keyboard().press("Enter");
        assertThat(page.locator("dialog[open]")).containsText("2 h");
        page.keyboard().press("Enter");
        page.waitForURL("**/jobs");
        return page.locator("tbody tr").first();
    }

    private void openForm(String name, String item) {
        page.navigate(carrel.portal() + "/files?path=thesis");
        choose(Tables.row(page, name), item);
        page.locator("dialog input[value=large]").press("Space");
    }

    private static void choose(Locator row, String item) {
        Locator button = row.getByText(item);
        assertThat(button).isAttached();
        row.locator(".menu summary").press("Enter");
        button.press("Enter");
    }

    private ClientCommand run(String... command) throws Exception {
        return runAs(carrel, "ada", command);
    }

    /// Runs a job with the app `lab`.
    static ClientCommand runAs(RunningCarrel carrel, String user, String... command) throws Exception {
        return new ClientCommand(
                carrel.portal(),
                carrel.token(user),
                Stream.concat(Stream.of("run", "--wait", "--queue", "lab", "--"), Stream.of(command))
                        .toArray(String[]::new));
    }

    private void assertUsable(String name) throws IOException {
        String pictures = System.getProperty("carrel.pictures", "");
        for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
            page.emulateMedia(
                    new Page.EmulateMediaOptions().setColorScheme(scheme).setReducedMotion(ReducedMotion.REDUCE));
            for (int width : new int[] {390, 1280}) {
                page.setViewportSize(width, 800);
                if (!pictures.isEmpty())
                    page.screenshot(new Page.ScreenshotOptions()
                            .setPath(Path.of(pictures, name + "-" + scheme + "-" + width + ".png")));
                assertThat(
                                page.evaluate(
                                        "[...document.querySelectorAll('html, dialog')].some((it) => it.scrollWidth > it.clientWidth)"))
                        .as("%s is wider than %d", name, width)
                        .isEqualTo(false);
            }
            assertThat(Chromium.accessibilityViolations(page.mainFrame()))
                    .as(name)
                    .isEmpty();
        }
    }
}
