package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RunningRelease.json;
import static org.carrel.e2e.SimpleHttp.bearer;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.carrel.domain.app.ContentKey;
import org.carrel.e2e.StoredState.Check;
import org.carrel.support.Await;
import org.carrel.support.SmtpServer;

/// Makes a release store one of everything about published content.
record PublishingSamples(RunningRelease release, PublishClient publisher, SmtpServer mail) {
    private static final String PIN = json("{'metadata':{'appmode':'static','content_category':'pin'}}");

    void store() {
        assertAll(
                this::storePages,
                this::storePin,
                this::storeLongPinHistory,
                this::storeApi,
                this::storePinOfApi,
                this::storeNotebook,
                this::storeAddress,
                this::storeReport,
                this::storeParameters);
    }

    private void storePages() throws Exception {
        String guid = publisher.create(StoredState.PUBLISHED_PAGES);
        String path = "/published/" + StoredState.PUBLISHED_PAGES;
        publish(guid, PublishClient.manifest("static"), "index.html", "<h1>Tide tables</h1>");
        release.post(path + "/description", "{'description':'High and low water'}");
        release.post(path + "/permissions", "{'everybody':true,'visitors':true}");
        ByteArrayOutputStream picture = new ByteArrayOutputStream();
        ImageIO.write(new BufferedImage(1, 1, BufferedImage.TYPE_INT_RGB), "png", picture);
        release.upload(path + "/picture", release.admin(), "application/octet-stream", picture.toByteArray());
        release.expect("a public app", path, "'live':1", "High and low water", "'visitors':true");
        release.expect("an app's picture", path + "/picture", "PNG");
        release.expect("an uploaded bundle", path + "/versions/1/bundle");
        String document = release.post("/sessions", "{'app':'" + StoredState.PUBLISHED_PAGES + "'}")
                .get("id")
                .asText();
        assertThat(release.carrel.raw("ada", document, "GET", "/", "")).contains("Tide tables");
        release.expect("the readers of a document", path + "/visits", "'users':2");
        expectContent("a published page", guid + "/", "Tide tables");
    }

    private void storePin() throws Exception {
        String guid = publisher.create("cars");
        publish(guid, PIN, "index.html", "first");
        String first = publisher.get("/v1/content/" + guid).get("bundle_id").asText();
        publish(guid, PIN, "index.html", "second");
        publisher.send("DELETE", "/__api__/v1/content/" + guid + "/bundles/" + first, BodyPublishers.noBody());
        release.expect("a deleted version of a pin", "/published/cars/versions/1/bundle", release.admin(), 404);
        expectContent("a pin", guid + "/index.html", "second");
    }

    /// The pin's own record holds only ten versions.
    private void storeLongPinHistory() throws Exception {
        String guid = publisher.create("stock");
        publish(guid, PIN, "index.html", "day 1");
        release.post("/published/stock/options", "{'name':'kept-versions','value':'30'}");
        for (int day = 2; day <= 12; day++) publish(guid, PIN, "index.html", "day " + day);
        release.expect("a number among an item's options", "/published/stock/options", "'value':'30'");
        release.expect("the oldest kept version of a pin", "/published/stock/versions/1/bundle");
    }

    private void storeApi() throws Exception {
        String guid = publisher.create("model");
        publish(guid, PublishClient.manifest("python-api"), "app.py", """
                import os
                def app(environment, respond):
                    respond("200 OK", [])
                    return [os.environ["CONNECT_API_KEY"].encode()]
                """);
        publisher.setVariables(guid, Map.of("MODEL_KEY", "made up"));
        publisher.permit(guid, "ada", "viewer");
        release.post("/published/model/processes", "{'min':0,'max':3}");
        release.post("/published/model/memory", "{'limitBytes':268435456}");
        release.expect("an app's variables and viewers", "/published/model", "MODEL_KEY", "'ada'");
        release.expect("an API's processes", "/published/model/processes", "'max':3");
        release.expect("an app's memory limit", "/published/model/memory", "268435456");
        release.post("/published/model/options", "{'name':'origins','add':['https://lab.example']}");
        release.expect("a list among an item's options", "/published/model/options", "https://lab.example");
    }

    /// The API returns its content key, with which this method acts as the API.
    private void storePinOfApi() throws Exception {
        String key = release.http.await("/content/model/", bearer(publisher.key()), ContentKey.PREFIX);
        PublishClient api = new PublishClient(publisher.portal(), key);
        String guid = api.create("levels");
        List<String> bundles = new ArrayList<>();
        for (int day = 1; day <= 4; day++) {
            publish(api, guid, PIN, "index.html", "day " + day);
            bundles.add(api.get("/v1/content/" + guid).get("bundle_id").asText());
            if (day > 1) continue;
            assertThat(api.send("GET", "/content/levels/index.html", BodyPublishers.noBody())
                            .body())
                    .isEqualTo("day 1");
            release.post("/published/levels/options", "{'name':'kept-versions','value':'2'}");
        }
        String path = "/__api__/v1/content/" + guid + "/bundles";
        assertThat(api.send("DELETE", path + "/" + bundles.get(2), BodyPublishers.noBody())
                        .statusCode())
                .isBetween(200, 299);
        release.expect("the version of a pin that an item uses", "/published/levels/versions/1/bundle");
        release.expect("an expired version of a pin", "/published/levels/versions/2/bundle", release.admin(), 404);
        release.expect("a version that an item deleted", "/published/levels/versions/3/bundle", release.admin(), 404);
        release.expect("the writer of a pin", "/published/levels/options", "'members':['model']");
        release.post("/published/levels/options", "{'name':'keyless','value':'on'}");
        release.expect("a switch among an item's options", "/published/levels/options", "'value':'on'");
    }

    private void storeNotebook() throws Exception {
        String guid = publisher.create("answers");
        String manifest = json("{'metadata':{'appmode':'jupyter-static'},'jupyter':{'hide_all_input':true}}");
        publish(guid, manifest, "answers.ipynb", json("""
                {'nbformat': 4, 'nbformat_minor': 4, 'metadata': {}, 'cells': [{'cell_type': 'code',
                 'execution_count': null, 'outputs': [], 'metadata': {}, 'source': 'print(1111 * 1111)'}]}"""));
        expectContent("a notebook with hidden code", guid + "/", "1234321");
    }

    private void storeAddress() throws Exception {
        release.post("/report-address", "{'address':'admin@lab.example'}");
        String code = awaitMail("?confirm=").replaceFirst("(?s).*\\?confirm=(\\S+).*", "$1");
        release.post("/report-address/confirmation", "{'code':'" + code + "'}");
        release.expect("an address for reports", "/report-address", "admin@lab.example");
    }

    private void storeReport() throws Exception {
        String guid = publisher.create("sales");
        publish(guid, PublishClient.manifest("r-script"), "main.R", """
                if (nzchar(Sys.getenv("FAIL"))) stop("no figures today")
                writeLines("sold out", file.path(Sys.getenv("CARREL_OUTPUT_DIR"), "sales.txt"))
                """);
        release.post("/reports/" + guid + "/subscription", "{}");
        release.post("/published/sales/runs", "{}");
        awaitMail("Updated:");
        publisher.setVariables(guid, Map.of("FAIL", "yes"));
        String failed = release.post("/published/sales/runs", "{}").get("id").asText();
        awaitMail("Run failed:");
        release.post("/published/sales/schedule", "{'frequency':'daily','time':'06:30','zone':'Europe/Paris'}");
        release.expect("a subscription", "/reports/" + guid, "'subscribed':true");
        release.expect("a run's log", "/published/sales/runs/" + failed, "no figures today");
        release.expect("a schedule", "/published/sales/schedule", "06:30", "Europe/Paris");
        expectContent("a run's output", guid + "/sales.txt", "sold out");
    }

    private void storeParameters() throws Exception {
        String guid = publisher.create("regions");
        publish(guid, PublishClient.manifest("r-script"), "main.R", """
                writeLines(Sys.getenv("CARREL_PARAMETERS"), file.path(Sys.getenv("CARREL_OUTPUT_DIR"), "region.txt"))
                """);
        String run = release.post("/published/regions/custom-runs", "{'parameters':{'region':'west'}}")
                .get("id")
                .asText();
        release.post("/published/regions/schedule", """
                {'frequency':'daily','time':'07:30','zone':'UTC','parameters':{'region':'north'}}""");
        release.expect("a run's parameters", "/published/regions/runs/" + run, "'region':'west'");
        release.expect("a schedule's parameters", "/published/regions/schedule", "07:30", "'region':'north'");
        expectContent("the output of a run with parameters", guid + "/region.txt", "west");
    }

    /// Returns the newest email with this text. Emails about alerts can arrive at any time.
    private String awaitMail(String text) throws Exception {
        Await.until("an email with " + text, () -> mail.mails().stream().anyMatch(it -> it.contains(text)));
        return mail.mails().stream().filter(it -> it.contains(text)).toList().getLast();
    }

    private void publish(String guid, String manifest, String file, String text) throws Exception {
        publish(publisher, guid, manifest, file, text);
    }

    private static void publish(PublishClient client, String guid, String manifest, String file, String text)
            throws Exception {
        PublishClient.TaskResult result = client.publish(guid, Map.of("manifest.json", manifest, file, text));
        assertThat(result.error()).as("%s", result.lines()).isEmpty();
    }

    private void expectContent(String what, String path, String text) throws Exception {
        release.expect(new Check(what, "/content/" + path, bearer(publisher.key()), "", 200, List.of(text)));
    }
}
