package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.PublishedPageTest.assertUsable;
import static org.carrel.e2e.PublishedPageTest.press;
import static org.carrel.e2e.PublishedPageTest.reauthenticate;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.SmtpServer;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Schedules and runs a real report, on the owner's page and with commands.
@LongScenario("schedule-page")
@Needs({Needs.Thing.R, Needs.Thing.CHROMIUM})
class SchedulePageTest {
    private static final int TIMEOUT_MS = 60_000;

    @Test
    void an_owner_sets_a_schedule_and_inspects_runs(@TempDir Path directory) throws Exception {
        CountedReport report = new CountedReport(directory);
        ConsoleErrors console = new ConsoleErrors();
        try (SmtpServer smtp = new SmtpServer(Optional.empty());
                RunningCarrel carrel = RunningCarrel.up("""
    publishing: {users: [ada]}
    mail: {server: "smtp://127.0.0.1:%d", from: carrel@lab.example}
    """.formatted(smtp.port()), "--end-sessions");
                Playwright playwright = Chromium.playwright()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
            String guid = report.publish(PublishClient.of(carrel, "ada"));
            Page page = console.watch(Chromium.launchShell(playwright)
                            .newContext(new Browser.NewContextOptions()
                                    .setLocale("en-GB")
                                    .setTimezoneId("Asia/Tokyo")))
                    .newPage();
            page.navigate(carrel.portal() + "/published/" + guid);
            page.fill("input[name=user]", "ada");
            page.fill("input[name=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            Locator section = page.locator("section[aria-labelledby=schedule]");
            addSchedule(page, section);
            assertThat(smtp.mails().getFirst()).contains("To: ada@lab.example");
            useCommands(carrel, report);
            findFailureEverywhere(carrel, page, guid);
            runAndStop(page, section, report);
            deleteOutput(carrel, page, section);
            press(page, "Remove schedule");
            page.locator("dialog .danger").press("Enter");
            assertThat(section).containsText("This app has no schedule.");
            console.assertNoOthers();
        }
    }

    private static void addSchedule(Page page, Locator section) throws IOException {
        press(page, "Add schedule");
        reauthenticate(page);
        page.selectOption("#schedule-frequency", "weekly");
        page.getByLabel("Tuesday").press("Space");
        page.fill("#parameters", "region = 007\n\ntop=5");
        page.fill("#schedule-address", "ada@lab.example");
        assertUsable(page, "schedule-form");
        page.locator("dialog [type=submit]").press("Enter");
        assertThat(section).containsText("Runs every Monday, Wednesday, Thursday and Friday at 07:00 (Asia/Tokyo).");
        assertThat(page.locator("dialog[open]")).hasCount(0);
    }

    private static void useCommands(RunningCarrel carrel, CountedReport report) throws Exception {
        assertThat(carrel.command("published", "schedule", "sales", "--at", "6:15", "--day", "31")
                        .output())
                .contains(
                        "on day 31 of every month at 06:15 (Asia/Tokyo)",
                        "T06:15+09:00",
                        "{\"region\":\"007\",\"top\":5}");
        assertThat(carrel.command("published", "run", "sales", "--param", "top=5")
                        .output())
                .contains("succeeded.");
        report.makeFail();
        assertThat(carrel.command("published", "run", "sales").status()).isEqualTo(1);
        assertThat(carrel.command("published", "runs", "sales").output()).containsSubsequence("failed", "succeeded");
        assertThat(carrel.command("published", "run-log", "sales").output()).contains("no data today");
    }

    private static void findFailureEverywhere(RunningCarrel carrel, Page owner, String guid) throws IOException {
        assertThat(owner.locator("a[href='#schedule']")).containsText("The last run failed");
        try (Page page = owner.context().newPage()) {
            for (String path : List.of("/", "/published", "/reports", "/reports/" + guid)) {
                page.navigate(carrel.portal() + path);
                assertThat(page.getByText("last run failed")).isVisible();
                assertUsable(page, "failed-run" + path.replace(guid, "one").replace('/', '-'));
            }
        }
    }

    private static void deleteOutput(RunningCarrel carrel, Page page, Locator section) throws Exception {
        Tables.act(section.locator("tr:has-text('Delete output')"), "Delete output");
        page.locator("dialog .danger").press("Enter");
        assertThat(section.getByText("Delete output")).hasCount(0);
        String run = carrel.get("ada", "/api/v1/published/sales/runs")
                .at("/items/2/id")
                .asText();
        assertThat(carrel.command("published", "delete-output", "sales", run).output())
                .contains("Deleted the output");
    }

    private static void runAndStop(Page page, Locator section, CountedReport report) throws IOException {
        report.hold();
        press(page, "Run with parameters");
        assertThat(page.locator("#parameters")).hasValue("region=007\ntop=5");
        page.fill("#parameters", "region=<b>west");
        page.locator("dialog [type=submit]").press("Enter");
        Locator newest = section.locator("tbody tr").first();
        assertThat(newest).containsText("ada");
        assertThat(newest).containsText("region=<b>west");
        assertUsable(page, "schedule");
        Tables.act(newest, "Log");
        assertThat(page.locator("dialog .log")).containsText("index.Rmd");
        assertUsable(page, "schedule-log");
        page.keyboard().press("Escape");
        Tables.act(newest, "Stop");
        assertThat(newest).containsText("Failed");
    }
}
