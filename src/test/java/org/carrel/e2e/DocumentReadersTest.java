package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// The scenario `readers`: documents are read without sessions.
@LongScenario("readers")
class DocumentReadersTest {
    private static final String SETTINGS = "publishing: {users: [ada]}\n";
    private static final int READERS = Integer.getInteger("carrel.readers", 500);
    private static final int DOCUMENTS = Integer.getInteger("carrel.documents", 100);
    private static final int DOCUMENTS_PER_READER = Integer.getInteger("carrel.each", 10);
    private static final String BODY = "<p>The tide is high.".repeat(5000);

    @Test
    @Needs(Thing.JUPYTER)
    void readers_start_no_process_and_leave_the_node_free_for_a_notebook() throws Exception {
        try (RunningCarrel carrel =
                RunningCarrel.prepared(SETTINGS + "apps: {notebook: {kind: jupyter, command: [jupyter-notebook]}}\n")) {
            addReaders(carrel);
            carrel.startAgain();
            PublishClient ada = PublishClient.of(carrel, "ada");
            for (int i = 0; i < DOCUMENTS; i++) {
                publish(ada, ada.create("report-" + i), "static", "index.html", i + BODY);
                permit(ada, "report-" + i, "{\"groups\":[\"readers\"],\"users\":[\"ben\"]}");
            }
            List<Callable<Void>> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) readers.add(reader(carrel, i));
            List<ProcessHandle> before = children(carrel);

            long start = System.nanoTime();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (Future<Void> reader : threads.invokeAll(readers)) reader.get();
            }
            report(READERS + " readers opened " + DOCUMENTS_PER_READER + " documents each", start);
            assertThat(children(carrel))
                    .filteredOn(it -> !before.contains(it))
                    .map(ProcessHandle::info)
                    .isEmpty();
            assertThat(carrel.get("admin", "/api/v1/sessions?all=true").get("items"))
                    .isEmpty();

            start = System.nanoTime();
            var notebook = carrel.json(carrel.send("reader0", "POST", "/api/v1/sessions", "{\"app\":\"notebook\"}")
                    .body());
            assertThat(notebook.path("state").asText()).as("%s", notebook).isIn("starting", "ready");
            carrel.awaitState("reader0", notebook.get("id").asText(), "ready");
            report("a notebook was ready", start);

            AnonymousBrowser ben = new AnonymousBrowser(carrel.port, "/content/report-0/").signIn("ben");
            assertThat(ben.load()).isEqualTo(0 + BODY);
            permit(ada, "report-0", "{\"users\":[]}");
            assertThat(ben.get("/", "If-None-Match: *").statusLine()).containsAnyOf(" 403 ", " 404 ");
            assertThat(ben.load()).doesNotContain("tide");
            readers.getFirst().call();
        }
    }

    @Test
    void a_gateway_downloads_missing_files_and_gives_them_the_same_tag() throws Exception {
        try (LocalCluster cluster =
                new LocalCluster("127.0.153.", 2, _ -> "", "publishing: {users: [ada], visitors: 1}\n")) {
            PublishClient ada = PublishClient.of(cluster.nodes().getFirst(), "ada");
            publish(ada, ada.create("tides"), "static", "index.html", BODY);
            permit(ada, "tides", "{\"visitors\":true}");
            RunningCarrel second = cluster.nodes().getLast();
            try (Stream<Path> stores =
                    Files.find(second.state(), 3, (path, _) -> path.endsWith("archives") || path.endsWith("trees"))) {
                List<Path> found = stores.toList();
                assertThat(found).isNotEmpty();
                for (Path store : found)
                    for (Path content : PrivateDirectory.list(store)) PrivateDirectory.remove(content);
            }
            var withKey = ada.send("GET", "/content/tides/", BodyPublishers.noBody());
            RawHttp withoutKey = new AnonymousBrowser(second.port, "/").get("/content/tides/index.html");
            assertThat(withoutKey.head())
                    .contains(
                            " 200 ",
                            "sandbox",
                            withKey.headers().firstValue("ETag").orElseThrow());
            assertThat(withoutKey.body()).isEqualTo(BODY);
        }
    }

    @Test
    @Needs({Thing.RMARKDOWN, Thing.CHROMIUM})
    void a_word_report_is_saved_under_its_name_from_a_page_that_says_so() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up(SETTINGS);
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            PublishClient ada = PublishClient.of(carrel, "ada");
            publish(
                    ada,
                    ada.create("tides"),
                    "rmd-static",
                    "Monthly report.Rmd",
                    "---\ntitle: Tides\noutput: word_document\n---\nThe answer is `r 6*7`.\n");
            Page page = browser.newPage();
            PortalSignInSteps.signIn(page, carrel, "ada");
            Download saved = page.waitForDownload(() -> page.navigate(carrel.portal() + "/app/tides"));
            assertThat(saved.suggestedFilename()).isEqualTo("Monthly-report.docx");
            assertThat(Files.readAllBytes(saved.path())).startsWith('P', 'K');
            assertThat(page.innerText("main")).contains("Monthly-report.docx", "is saving this file");
        }
    }

    @Test
    @Needs(Thing.CHROMIUM)
    void the_service_worker_of_a_replaced_version_is_removed() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up(SETTINGS);
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            PublishClient ada = PublishClient.of(carrel, "ada");
            String guid = ada.create("tides");
            ada.publish(
                    guid,
                    Map.of(
                            "manifest.json",
                            PublishClient.manifest("static"),
                            "index.html",
                            "old",
                            "worker.js",
                            "onfetch = event => event.respondWith(new Response('from the worker'))"));
            Page page = browser.newPage();
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.navigate(carrel.portal() + "/app/tides");
            page.evaluate("navigator.serviceWorker.register('worker.js').then(() => navigator.serviceWorker.ready)");
            page.reload();
            assertThat(page.innerText("body")).isEqualTo("from the worker");
            publish(ada, guid, "static", "index.html", "new");
            // A browser also checks for an update by itself, a while after each navigation.
            page.evaluate("navigator.serviceWorker.getRegistration().then(it => it?.update())");
            RunningCarrel.await(
                    "the new version",
                    () -> page.reload().ok() && page.innerText("body").equals("new"));
        }
    }

    private static void addReaders(RunningCarrel carrel) throws Exception {
        String hash = RunningCarrel.USERS.split(":", 3)[1];
        String lines = IntStream.range(0, READERS)
                .mapToObj(i -> "reader" + i + ":" + hash + ":readers\n")
                .collect(Collectors.joining());
        Files.writeString(carrel.state().resolve("users"), lines, StandardOpenOption.APPEND);
    }

    private static Callable<Void> reader(RunningCarrel carrel, int number) throws Exception {
        AnonymousBrowser browser = new AnonymousBrowser(carrel.port, "/").signIn("reader" + number);
        return () -> {
            for (int i = 0; i < DOCUMENTS_PER_READER; i++) {
                int document = (number + i) % DOCUMENTS;
                assertThat(browser.at("/content/report-" + document + "/")
                                .load()
                                .equals(document + BODY))
                        .as("%s", browser)
                        .isTrue();
            }
            return null;
        };
    }

    private static void publish(PublishClient client, String guid, String mode, String file, String text)
            throws Exception {
        var result = client.publish(guid, Map.of("manifest.json", PublishClient.manifest(mode), file, text));
        assertThat(result.error()).as("%s", result.lines()).isEmpty();
    }

    private static void permit(PublishClient owner, String app, String json) throws Exception {
        try (SimpleHttp http = new SimpleHttp(owner.portal())) {
            var response = http.send(
                    "POST", "/api/v1/published/" + app + "/permissions", SimpleHttp.bearer(owner.key()), json);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    private static List<ProcessHandle> children(RunningCarrel carrel) {
        return ProcessHandle.of(carrel.pid()).orElseThrow().descendants().toList();
    }

    private static void report(String event, long startNanos) {
        System.out.println(event + " in " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
    }
}
