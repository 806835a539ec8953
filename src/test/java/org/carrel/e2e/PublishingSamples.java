package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RunningRelease.json;
import static org.carrel.e2e.SimpleHttp.bearer;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.carrel.e2e.StoredState.Check;
import org.carrel.support.Await;
import org.carrel.support.SmtpServer;

/// Makes a release store one of everything about published content.
record PublishingSamples(RunningRelease release, PublishClient publisher, SmtpServer mail) {
    void store() {
        assertAll(this::storePages, this::storePin, this::storeApi, this::storeAddress, this::storeReport);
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
        release.post("/sessions", "{'app':'" + StoredState.PUBLISHED_PAGES + "'}");
        expectContent("a published page", guid + "/", "Tide tables");
    }

    private void storePin() throws Exception {
        String guid = publisher.create("cars");
        String manifest = json("{'metadata':{'appmode':'static','content_category':'pin'}}");
        publish(guid, manifest, "index.html", "first");
        String first = publisher.get("/v1/content/" + guid).get("bundle_id").asText();
        publish(guid, manifest, "index.html", "second");
        publisher.send("DELETE", "/__api__/v1/content/" + guid + "/bundles/" + first, BodyPublishers.noBody());
        release.expect("a deleted version of a pin", "/published/cars/versions/1/bundle", release.admin(), 404);
        expectContent("a pin", guid + "/index.html", "second");
    }

    private void storeApi() throws Exception {
        String guid = publisher.create("model");
        publish(guid, PublishClient.manifest("python-api"), "app.py", """
                def app(environment, respond):
                    respond("200 OK", [])
                    return [b"42"]
                """);
        publisher.setVariables(guid, Map.of("MODEL_KEY", "made up"));
        publisher.permit(guid, "ada", "viewer");
        release.post("/published/model/processes", "{'min':0,'max':3}");
        release.post("/published/model/memory", "{'limitBytes':268435456}");
        release.expect("an app's variables and viewers", "/published/model", "MODEL_KEY", "'ada'");
        release.expect("an API's processes", "/published/model/processes", "'max':3");
        release.expect("an app's memory limit", "/published/model/memory", "268435456");
    }

    private void storeAddress() throws Exception {
        release.post("/report-address", "{'address':'admin@lab.example'}");
        String code = mail.mails().getLast().replaceFirst("(?s).*\\?confirm=(\\S+).*", "$1");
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
        Await.until("the email about the run", () -> mail.mails().getLast().contains("Updated:"));
        publisher.setVariables(guid, Map.of("FAIL", "yes"));
        String failed = release.post("/published/sales/runs", "{}").get("id").asText();
        Await.until("the email about the failure", () -> mail.mails().getLast().contains("Run failed:"));
        release.post("/published/sales/schedule", "{'frequency':'daily','time':'06:30','zone':'Europe/Paris'}");
        release.expect("a subscription", "/reports/" + guid, "'subscribed':true");
        release.expect("a run's log", "/published/sales/runs/" + failed, "no figures today");
        release.expect("a schedule", "/published/sales/schedule", "06:30", "Europe/Paris");
        expectContent("a run's output", guid + "/sales.txt", "sold out");
    }

    private void publish(String guid, String manifest, String file, String text) throws Exception {
        PublishClient.TaskResult result = publisher.publish(guid, Map.of("manifest.json", manifest, file, text));
        assertThat(result.error()).as("%s", result.lines()).isEmpty();
    }

    private void expectContent(String what, String path, String text) throws Exception {
        release.expect(new Check(what, "/content/" + path, bearer(publisher.key()), "", 200, List.of(text)));
    }
}
