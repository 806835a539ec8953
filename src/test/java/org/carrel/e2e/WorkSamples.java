package org.carrel.e2e;

import static org.carrel.e2e.RunningRelease.ADMIN_PASSWORD;
import static org.carrel.e2e.RunningRelease.API;
import static org.carrel.e2e.RunningRelease.DIRECTORY;
import static org.carrel.e2e.RunningRelease.json;
import static org.carrel.e2e.SimpleHttp.with;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.carrel.support.Await;
import org.carrel.support.GitRepositories;
import org.carrel.support.TarGz;
import org.carrel.support.TinyPackages;

/// Makes a release store one of everything about sessions, files and configured apps.
record WorkSamples(RunningRelease release) {
    /// Creates the files that the settings name.
    static void prepare() throws Exception {
        new TinyPackages(DIRECTORY.resolve("packages")).add("tiny");
        GitRepositories.commit(DIRECTORY.resolve("repository"), "sha1", "version", "1");
        Path survey = Files.createDirectories(DIRECTORY.resolve("apps/survey"));
        Files.writeString(survey.resolve("carrel.yaml"), "kind: shiny\n");
        Files.writeString(survey.resolve("app.R"), """
                writeLines("yes", "answers.txt")
                message("carrel link: page p1 ended: error: no such column")
                shiny::shinyApp("Survey", function(input, output) {})
                """);
    }

    void store() {
        assertAll(
                this::storeSessionAndHome,
                this::storeHomeDetails,
                this::storeAppStorage,
                this::storePageErrorAndWrittenFile,
                this::storeEnvironment,
                this::storeBranch,
                this::storeGroupFolder,
                this::storeJob,
                this::storeFailedStart,
                this::storeNotice,
                this::storeSecret,
                this::storePool);
    }

    private void storeSessionAndHome() throws Exception {
        String id = release.carrel.start("ada", "writer", "default").get("id").asText();
        release.stopSession("ada", id);
        release.expect(
                "the usage ledger",
                "/usage?by=user&user=ada&app=writer&from=2100-03-01&to=2100-03-02",
                "'name':'ada'",
                "'starts':1");
        release.expect("an ended session", "/history?all=true", id);
        release.expect("a session's log", "/sessions/" + id + "/logs", StoredState.HOME_FILE_TEXT);
        release.expect("the audit log", "/audit?day=2100-03-01&what=session-ended", id);
    }

    private void storeHomeDetails() throws Exception {
        release.post("/disk-use/ada/measure", "{}");
        release.expect("the size of a home", "/disk-use", "'measuredAt':'2100-");
        release.expect(
                "an earlier version of a file", "/files/versions?path=notes.txt", release.as("ada"), 200, "2100");
    }

    private void storeAppStorage() throws Exception {
        release.stopSession(
                "admin",
                release.carrel
                        .start("admin", "reader-storage", "default")
                        .get("id")
                        .asText());
    }

    private void storePageErrorAndWrittenFile() throws Exception {
        String id = release.carrel.start("admin", "survey", "default").get("id").asText();
        release.http.await(API + "/sessions/" + id, release.admin(), "no such column");
        release.stopSession("admin", id);
        release.expect("an error on a page", "/history?all=true&app=survey", "no such column");
        release.expect("a file that a session wrote", "/apps/survey/written-files", id);
    }

    private void storeEnvironment() throws Exception {
        String path = "/apps/lab/environments";
        release.send(
                "POST",
                path + "/r/builds",
                with(ADMIN_PASSWORD, "Content-Type", "text/plain"),
                TinyPackages.renvLock("tiny"));
        release.expect("an environment", path, "'active':{");
    }

    private void storeSecret() throws Exception {
        release.send("POST", "/me/secrets/DB", release.admin(), "{'value':'x'}");
        release.expect("a personal secret", "/me/secrets", release.admin(), 200, "DB");
    }

    private void storeBranch() throws Exception {
        String commit = GitRepositories.git(DIRECTORY.resolve("repository"), "rev-parse", "HEAD");
        release.expect("a branch's commit", "/branches", "'commit':'" + commit);
    }

    private void storeGroupFolder() throws Exception {
        release.upload(
                "/folders/data/content",
                ADMIN_PASSWORD,
                "application/gzip",
                new TarGz().file("notes.txt", StoredState.HOME_FILE_TEXT).bytes());
        release.expect("a group folder", "/folders", "2100-03-01");
        release.expect(
                "a writable group folder",
                "/files/content?folder=team&path=notes.txt",
                release.as("ada"),
                200,
                StoredState.HOME_FILE_TEXT);
    }

    private void storeJob() throws Exception {
        RunningJob job = RunningJob.start(release.carrel, "notebook", "exit 3");
        job.awaitExit();
        release.expect("an ended job", "/jobs/" + job.id(), "'exitStatus':3");
    }

    private void storeFailedStart() throws Exception {
        String id = release.post("/sessions", "{'app':'broken'}").get("id").asText();
        release.carrel.awaitState("admin", id, "ended");
        release.expect("the translatable reason of a failure", "/history?all=true&app=broken", id, "'key':");
    }

    private void storeNotice() throws Exception {
        release.send("POST", "/notices", release.admin(), "{'text':'Closed on Monday'}");
        release.expect("a notice", "/notices", release.admin(), 200, "Closed on Monday");
    }

    private void storePool() throws Exception {
        release.post("/pools/cloud/resize", "{'minFree':1,'max':3}");
        release.http.await(API + "/pools/cloud", release.admin(), json("'state':'ready'"));
        Map<String, String> client = SimpleHttp.bearer(release.carrel.tokenOf("admin", "pool"));
        String request = json("{'command':'REQUEST','payload':{'userId':'ben','purpose':'cloud'}}");
        var response = release.http.send("POST", "/pool", client, request);
        String machine = release.carrel.json(response.body()).get("instanceId").asText();
        // The ledger stores a machine's running time when the machine has ended.
        release.post("/pools/cloud/drain", "{}");
        release.http.send(
                "POST", "/pool", client, json("{'command':'DELETE','payload':{'instanceId':'" + machine + "'}}"));
        Await.until(
                "the machine has ended",
                Duration.ofMinutes(2),
                () -> !release.send("GET", "/pools/cloud", release.admin(), "")
                        .toString()
                        .contains(machine));
    }
}
