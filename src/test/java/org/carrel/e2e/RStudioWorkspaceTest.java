package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.carrel.support.AccountFiles;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Suspends and resumes RStudio in the recommended setup, with the double or a real server.
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL, Needs.Thing.CHROMIUM})
@Tag("browser")
@Timeout(300)
class RStudioWorkspaceTest {
    private static RunningCarrel carrel;

    @BeforeAll
    static void open(@TempDir Path bin) throws Exception {
        carrel = RunningCarrel.up("homes: {disk: 4M}\napps: {rstudio: {kind: rstudio, memory: 600M, command: "
                + RStudioServerDouble.program(bin) + "}}");
    }

    @AfterAll
    static void close() throws Exception {
        carrel.close();
    }

    @Test
    void the_user_sees_the_saved_workspace_and_can_start_fresh() throws Exception {
        RStudioSessionClient ada = start("ada");
        ada.page().type("x <- \"kept\"");
        assertThat(carrel.requestSession("ada", "{\"app\":\"rstudio\",\"fresh\":true}")
                        .statusCode())
                .isEqualTo(409);
        assertThat(carrel.command("start", "rstudio", "--fresh").output()).contains("Add --yes");
        ada.page().type("Sys.sleep(600)");
        Await.until(
                "R is busy",
                () -> ada.sessionInfo().at("/workspace/state").asText().equals("at-risk"));

        try (Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                Page page = browser.newPage()) {
            page.setDefaultTimeout(60_000);
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.click(".session summary");
            page.click(".session button.bad");
            assertThat(page.innerText("dialog")).contains("your workspace will be lost");
            page.click("dialog button.danger");
            page.getByText("Your workspace was saved (").waitFor();
            page.click(".session summary");
            page.getByText("Start fresh").click();
            try (AccountFiles _ = AccountFiles.lock()) {
                page.click("dialog button.danger");
                page.waitForSelector("#rstudio_console_input");
            }
        }
        RStudioSessionClient fresh = start("ada");
        assertThat(fresh.page().value("exists(\"x\")")).isEqualTo("FALSE");
        fresh.page().type("x <- \"new\"");
        fresh.page().value("x");
        assertThat(carrel.command("stop", fresh.session(), "--yes").output()).contains("The workspace was saved (");
        RStudioSessionClient next = start("ada");
        assertThat(next.page().value("x")).isEqualTo("new");
        next.stop();
        assertThat(carrel.get("ada", "/api/v1/history")
                        .at("/items/0/workspace/bytes")
                        .asLong())
                .isPositive();
    }

    /// When `useradd` replaces the machine's file, the session lacks its own copy until Carrel has mounted it again.
    @Test
    void the_console_works_while_the_session_has_no_passwd_entry() throws Exception {
        RStudioSessionClient ben = start("ben");
        String pid = ben.page().value("Sys.getpid()");
        try (AccountFiles _ = AccountFiles.lock()) {
            Path passwd = Path.of("/proc", pid, "root/etc/passwd");
            Await.until(
                    "the session has its entry", () -> Files.readString(passwd).startsWith("ben:"));
            ThreeMachines.run("nsenter", "--mount", "--target", pid, "umount", "--lazy", "/etc/passwd");
            assertThat(ben.page().value("Sys.getpid()")).isEqualTo(pid);
        } finally {
            ben.stop();
        }
    }

    @Test
    void a_terminal_belongs_to_the_current_session() throws Exception {
        for (int sitting = 0; sitting < 2; sitting++) {
            RStudioSessionClient ben = start("ben");
            try (RawWebSocket terminal =
                    ben.webSocket(ben.page().terminal(), ben.page().portToken())) {
                terminal.sendText("aecho in-${PWD##*/}-$CARREL_SESSION\n");
                assertThat(terminal.await(message -> message.contains("in-ben-"))
                                .orElseThrow())
                        .contains(ben.session());
            }
            ben.stop();
        }
    }

    @Test
    void typing_in_a_terminal_is_input_and_its_keep_alive_messages_are_not() throws Exception {
        assumeTrue(RStudioServerDouble.isReal(), "the gateway's tests cover the double's messages in less time");
        RStudioSessionClient ben = start("ben");
        try (RawWebSocket terminal =
                ben.webSocket(ben.page().terminal(), ben.page().portToken())) {
            lastInputAfter("b", terminal, ben);
            String opened = lastInputAfter("b", terminal, ben);
            assertThat(lastInputAfter("b", terminal, ben)).isEqualTo(opened);
            assertThat(lastInputAfter("aecho\n", terminal, ben)).isNotEqualTo(opened);
        }
        ben.stop();
    }

    @Test
    void a_saved_workspace_does_not_fill_the_disk_quota() throws Exception {
        start("admin").stop();
        Path saved;
        try (Stream<Path> files = Files.walk(carrel.state().resolve("n/homes/admin"))) {
            saved = files.filter(path -> path.endsWith("suspended-session-data"))
                    .findFirst()
                    .orElseThrow();
        }
        ThreeMachines.run("fallocate", "-l", "20M", saved.resolve("environment"));
        assertThat(measure("admin")).contains("\"ok\"");
        ThreeMachines.run("fallocate", "-l", "610M", saved.resolve("environment"));
        assertThat(measure("admin")).as("larger than the app's memory").contains("\"full\"");
    }

    /// Sends the message until the next sample, and returns that sample's time of the last input.
    private static String lastInputAfter(String message, RawWebSocket terminal, RStudioSessionClient client)
            throws Exception {
        int samples = client.sessionInfo().path("cpuHistory").size();
        Await.until("the next sample", () -> {
            terminal.sendText(message);
            // Waiting for the echo keeps two messages from arriving together.
            terminal.await(reply -> reply.charAt(0) == message.charAt(0));
            return client.sessionInfo().path("cpuHistory").size() > samples;
        });
        return client.sessionInfo().path("lastInput").asText();
    }

    private static String measure(String user) throws Exception {
        return carrel.send("admin", "POST", "/api/v1/disk-use/" + user + "/measure", "")
                .body();
    }

    private static RStudioSessionClient start(String user) throws Exception {
        return RStudioSessionClient.open(carrel, user);
    }
}
