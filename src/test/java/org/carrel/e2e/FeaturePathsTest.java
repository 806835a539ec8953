package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.AssignmentScenarioTest.upload;
import static org.carrel.e2e.ForgottenPasswordTest.enter;
import static org.carrel.e2e.LecturerScenarioTest.press;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.zip.ZipFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.ClientCommand;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.GitRepositories;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Tables;
import org.carrel.support.TinyPackages;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Takes one short path through each feature that otherwise runs on a real node only in a long scenario. These tests
/// check that a feature is started and connected. Its decisions belong in fast tests, and its faults in the scenario.
///
/// All tests share one node and one browser, so each test must use names of its own. Each test can also run alone.
@Tag("browser")
@Needs({
    Thing.ROOT,
    Thing.CHROMIUM,
    Thing.PERL,
    Thing.GIT,
    Thing.RSYNC,
    Thing.JUPYTER,
    Thing.R,
    Thing.RMARKDOWN,
    Thing.PIP,
    Thing.WERKZEUG
})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FeaturePathsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static FeatureNode node;
    private static RunningCarrel carrel;
    private static Playwright playwright;
    private static Browser browser;

    private final ConsoleErrors console = new ConsoleErrors();

    @TempDir
    Path computer;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
        node = FeatureNode.start(directory);
        carrel = node.carrel();
        JobsPageTest.confirmAddress(carrel, node.mail(), "ada");
    }

    @AfterEach
    void closePages() {
        browser.contexts().forEach(BrowserContext::close);
        console.assertNoOthers();
    }

    @AfterAll
    static void stop() throws Exception {
        try (Playwright _ = playwright) {
            if (node != null) node.close();
        }
    }

    @Test
    void my_files_uploads_a_file_and_restores_it_after_it_was_deleted() throws Exception {
        Page page = open("ada", "/files");
        page.waitForFileChooser(() -> press(page, "Upload files"))
                .setFiles(Files.writeString(computer.resolve("notes.txt"), "first"));
        Await.until(
                "a version is saved",
                TIMEOUT,
                () -> carrel.get("ada", "/api/v1/files/versions?path=notes.txt")
                                .at("/items/0/size")
                                .asInt()
                        == 5);
        Tables.act(page, "notes.txt", "Delete");
        page.locator("dialog .danger").press("Enter");
        assertThat(Tables.row(page, "notes.txt")).hasCount(0);

        page.getByText("Deleted files").press("Enter");
        Tables.act(page, "notes.txt", "Restore");
        assertThat(Tables.row(page, "notes.txt")).hasCount(0);
        page.getByText("Back to your files").press("Enter");
        assertThat(page.waitForDownload(() -> Tables.act(page, "notes.txt", "Download"))
                        .path())
                .hasContent("first");
    }

    @Test
    void a_job_from_my_files_sends_an_email_that_links_to_its_log() throws Exception {
        upload(carrel, "ada", "thesis/model.sh", "echo no data; exit 3");
        Page page = open("ada", "/files?path=thesis");
        Tables.act(page, "model.sh", "Run as a job");
        assertThat(JobsPageTest.submitForm(page).locator(".c-exit")).hasText("3");

        String email = node.mail().awaitText("Subject: Job failed: model.sh");
        page.navigate(carrel.portal() + email.substring(email.indexOf("/jobs?")).strip());
        assertThat(page.locator("dialog .log")).containsText("no data");
    }

    @Test
    void the_load_history_counts_a_start_and_is_shown_in_charts() throws Exception {
        int before = LoadHistoryTest.total(carrel, 0, "starts");
        carrel.start("admin", "desk", "load");
        Await.until("the start is recorded", () -> LoadHistoryTest.total(carrel, 0, "starts") > before);
        assertThat(open("admin", "/load").locator(".chart")).hasCount(6);
    }

    @Test
    void a_forgotten_password_is_reset_with_a_link_from_an_email() throws Exception {
        ForgottenPasswordTest.confirmAddress(newPage(), carrel, node.mail());
        Page page = newPage();
        page.navigate(carrel.portal() + "/sign-in");
        page.locator(".signin-link").press("Enter");
        page.locator("#send").waitFor();
        enter(page, "#user", "zoe");
        page.waitForURL(carrel.portal() + "/forgot-password?sent");
        page.navigate(ForgottenPasswordTest.linkIn(node.mail().awaitText("zoe@home.example", "/reset-password")));
        enter(page, "#password", "a desk by the window");
        assertThat(page.locator("#email .primary")).isVisible();

        try (SimpleHttp http = new SimpleHttp(carrel.portal())) {
            assertThat(http.send("POST", "/api/v1/tokens", SimpleHttp.basic("zoe", "a desk by the window"), "{}")
                            .statusCode())
                    .isEqualTo(201);
        }
    }

    @Test
    void the_end_of_a_term_archives_a_home_and_then_erases_it() throws Exception {
        EndOfTermTest.addUser(carrel, "cleo", "spring");
        carrel.start("cleo", "desk", "default");
        EndOfTermTest.writeFiles(carrel, "cleo");

        assertThat(node.run("end-term", "spring", "--archive", computer.toString(), "--yes"))
                .contains("Removed 1 of 1");
        EndOfTermTest.assertArchived(computer, "cleo");
        EndOfTermTest.awaitErased(carrel, "cleo");
    }

    @Test
    void a_lecturer_imports_a_class_hands_out_a_folder_and_collects_it() throws Exception {
        upload(carrel, "ada", "week1/task.R", "6 * 7");
        Page page = newPage();
        AssignmentScenarioTest.importClass(page, carrel, "Desk", 2);
        AssignmentScenarioTest.handOut(page, 2);
        press(page, "Collect now");

        Path archive = page.waitForDownload(
                        () -> page.getByText("Download archive").press("Enter"))
                .path();
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            assertThat(AssignmentScenarioTest.text(zip, "students/s1/task.R")).isEqualTo("6 * 7");
        }
    }

    @Test
    void group_folders_reach_the_jobs_and_the_files_of_members_only() throws Exception {
        EndOfTermTest.addUser(carrel, "gus", "lab");
        Files.writeString(computer.resolve("week1.csv"), "1,2");
        node.run("folder", "data", computer.toString());
        String read = "/api/v1/files/content?path=week1.csv&folder=";
        Await.until(
                "the folder is unpacked",
                () -> carrel.send("gus", "GET", read + "data", "").statusCode() == 200);

        runJob("gus", "sh", "-c", "cd ~/group-folders && cat data/week1.csv >work/week1.csv");
        assertThat(carrel.send("gus", "GET", read + "work", "").body()).isEqualTo("1,2");
        assertThat(carrel.send("ada", "GET", read + "work", "").statusCode()).isEqualTo(404);
    }

    @Test
    void a_session_that_exceeds_the_disk_quota_is_stopped_and_uploads_are_refused() throws Exception {
        String session = carrel.start("ben", "writer", "default").get("id").asText();
        carrel.raw("ben", session, "GET", "/write/24", "");

        assertThat(carrel.awaitState("ben", session, "ended").path("reason").asText())
                .contains("disk quota of 4.0 MiB");
        assertThat(carrel.send("ben", "POST", "/api/v1/files/content?path=notes", "text")
                        .statusCode())
                .isEqualTo(413);
        assertThat(open("ben", "/").locator("body")).containsText("Your home directory is full");
    }

    @Test
    void an_app_from_a_git_branch_is_updated_on_its_page() throws Exception {
        GitBranchesTest.awaitCommit(
                carrel, "versioned", GitRepositories.git(node.repository(), "rev-parse", "HEAD"), "n1");
        assertThat(node.frontPage("admin", "versioned", "first")).endsWith("v1");

        String commit = GitRepositories.commit(node.repository(), "sha1", "app/version", "v2");
        Page page = open("admin", "/apps/versioned");
        page.getByText("Update now").press("Enter");
        page.getByText("Deployed. New sessions use commit " + commit.substring(0, 12))
                .waitFor();
        assertThat(node.frontPage("admin", "versioned", "second")).endsWith("v2");
    }

    @Test
    void a_job_loads_a_package_from_the_environment_of_its_app() throws Exception {
        Path lock = Files.writeString(computer.resolve("renv.lock"), TinyPackages.renvLock("extra"));
        node.run("environment", "lab", lock.toString());
        assertThat(runJob("ada", "Rscript", "-e", "cat(extra::built)")).contains("extra for R");
    }

    @Test
    void a_published_app_gets_its_packages_and_is_opened_to_visitors() throws Exception {
        PublishClient ada = PublishClient.of(carrel, "ada");
        String guid = ada.create("tides");
        publish(
                ada,
                guid,
                Map.of(
                        "manifest.json", PublishClient.manifest("shiny"),
                        "renv.lock", TinyPackages.renvLock("tides"),
                        "app.R", "shiny::shinyApp(tides::built, function(input) {})"));
        AnonymousBrowser visitor = new AnonymousBrowser(carrel.port, "/app/tides");
        assertThat(visitor.load()).contains("password");

        ada.call("PATCH", "/v1/content/" + guid, Map.of("access_type", "all"));
        assertThat(visitor.at("/app/tides").awaitApp()).contains("tides for R");
    }

    @Test
    void a_published_api_answers_a_viewers_key_and_its_page_counts_the_call() throws Exception {
        PublishClient ada = PublishClient.of(carrel, "ada");
        String guid = ada.create("model");
        try {
            publish(ada, guid, Map.of("manifest.json", PublishClient.manifest("python-api"), "app.py", """
                    def app(request, respond):
                        respond("200 OK", [])
                        return [b"hello " + request.get("HTTP_X_CARREL_USER", "").encode()]
                    """));
            ada.permit(guid, "ben", "viewer");
            assertThat(readAs("ben", "/content/model/").body()).isEqualTo("hello ben");
            assertThat(open("ada", "/published/" + guid).locator(".chart")).containsText("1 call in the last 30 days.");
        } finally {
            // As long as an API exists, Carrel replaces the processes that are stopped.
            ada.send("DELETE", "/api/v1/published/" + guid, BodyPublishers.noBody());
        }
    }

    @Test
    void only_its_audience_reads_a_pin_and_its_earlier_version() throws Exception {
        PublishClient ada = PublishClient.of(carrel, "ada");
        String guid = ada.create("cars");
        publish(ada, guid, ContentCallsCarrelTest.pin("first"));
        String first = ada.get("/v1/content/" + guid).get("bundle_id").asText();
        publish(ada, guid, ContentCallsCarrelTest.pin("second"));
        String content = "/content/" + guid;
        assertThat(readAs("ben", content + "/data.txt").statusCode()).isEqualTo(404);

        ada.permit(guid, "ben", "viewer");
        assertThat(readAs("ben", content + "/data.txt").body()).isEqualTo("second");
        assertThat(readAs("ben", content + "/_rev" + first + "/data.txt").body())
                .isEqualTo("first");
    }

    @Test
    void a_scheduled_report_runs_replaces_its_output_and_is_sent_to_a_subscriber() throws Exception {
        PublishClient ada = PublishClient.of(carrel, "ada");
        String guid = new CountedReport(computer).publish(ada);
        // The build was execution 1, and this line makes the first run differ from it.
        Files.writeString(computer.resolve("ends"), "the build\n");
        node.call("ada", "POST", "/reports/" + guid + "/subscription", "{}");
        node.run("published", "schedule", "sales", "--every", "1");
        try {
            node.mail().awaitText("Updated:", "ada@lab.example");
        } finally {
            ada.send("DELETE", "/api/v1/published/sales/schedule", BodyPublishers.noBody());
        }
        assertThat(readAs("ada", "/content/" + guid + "/index.html").body()).containsPattern("Execution [2-9]");
        assertThat(open("ada", "/published/" + guid).locator("section[aria-labelledby=schedule]"))
                .containsText("Succeeded");
    }

    @Test
    void an_applied_revision_replaces_the_nodes_own_files() throws Exception {
        RevisionsTest.addApp(carrel, "applied");
        assertThat(node.run("apply", "--yes")).contains("n1: uses revision 1");
        PrivateDirectory.remove(carrel.apps().resolve("applied"));
        assertThat(node.frontPage("admin", "applied", "default")).isEqualTo("ok");
    }

    /// This test is the last, because an alert is sent only after it has lasted a minute.
    @Test
    @Order(Integer.MAX_VALUE)
    void a_lasting_alert_is_sent_to_the_administrators() throws Exception {
        assertThat(node.mail().awaitText("To: root@lab.example", "of lost"))
                .containsPattern("Warning.*could not look up the branch missing of lost");
    }

    private Page newPage() {
        return console.watch(browser.newContext(new Browser.NewContextOptions().setLocale("en")))
                .newPage();
    }

    private Page open(String user, String path) {
        Page page = newPage();
        PortalSignInSteps.signIn(page, carrel, user);
        page.navigate(carrel.portal() + path);
        return page;
    }

    /// @return the output of the job, which must succeed
    private static String runJob(String user, String... command) throws Exception {
        try (ClientCommand job = JobsPageTest.runAs(carrel, user, command)) {
            return job.assertExit(0).output();
        }
    }

    private static void publish(PublishClient owner, String guid, Map<String, String> files) throws Exception {
        PublishClient.TaskResult result = owner.publish(guid, files);
        assertThat(result.error()).as(String.join("\n", result.lines())).isEmpty();
    }

    private static HttpResponse<String> readAs(String user, String path) throws Exception {
        return new PublishClient(carrel.portal(), carrel.tokenOf(user, "content"))
                .send("GET", path, BodyPublishers.noBody());
    }
}
