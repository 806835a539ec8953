package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RunningRelease.API;
import static org.carrel.e2e.RunningRelease.DIRECTORY;
import static org.carrel.e2e.RunningRelease.json;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.carrel.support.FreePort;
import org.carrel.support.Pebble;

/// Makes a release store one of everything about nodes, conflicts, revisions and certificates.
record ClusterSamples(RunningRelease release) {
    void store() {
        assertAll(
                this::storeNodeMetadata,
                this::storeDeletedFolder,
                this::storeHomeMove,
                this::storeReplicaAndRevokedNode,
                this::storeRevision,
                ClusterSamples::storeCertificate);
    }

    private void storeNodeMetadata() throws Exception {
        release.send("POST", "/nodes/n1/metadata", release.admin(), "{'set':{'rack':'r7'}}");
        release.expect("node metadata", "/nodes/n1/metadata", release.admin(), 200, "'rack':'r7'");
    }

    private void storeDeletedFolder() throws Exception {
        release.send("DELETE", "/folders/retired", RunningRelease.ADMIN_PASSWORD, "");
    }

    /// A move without files needs no second node, and leaves the other samples' homes alone.
    private void storeHomeMove() throws Exception {
        release.postWithPassword(
                "/users", "{'user':'mia','groups':['staff'],'password':'%s'}".formatted(RunningCarrel.PASSWORD));
        release.post("/homes/mia/move", "{'to':'n1','files':false}");
        release.expect("the move of a home", "/home-moves", "'mia'", "'manual'");
    }

    private void storeReplicaAndRevokedNode() throws Exception {
        // A gateway that restarts without `publishing.visitors` closes all public apps.
        String settings = """
                node: {name: n2}
                publishing: {visitors: true}
                cluster: {key: %s, address: 127.0.0.1, door: %d, port: %d, peers: ['127.0.0.1:%s'], mdns: 'off'}
                homes: {replicas: {every: 5s, free-percent: 0}}
                apps:
                  remote: %s""".formatted(
                        DIRECTORY.resolve("key"),
                        FreePort.next(),
                        FreePort.next(),
                        release.carrel.environment.get("CARREL_CLUSTER_DOOR"),
                        StubApp.settings("files: true, "));
        try (RunningCarrel second = RunningCarrel.prepared(settings, "--end-sessions")) {
            second.program = StoredState.releasedProgram();
            second.environment.putAll(release.clockVariables());
            second.startAgain();
            awaitMeeting(second);
            storeConflict(second);
            second.startAt("n2", "ben", "remote", "default");
            release.writeFile("ben", "thesis.txt", "by ben");
            release.http.await(API + "/homes/ben", release.admin(), json("'n1'"));
            release.post("/nodes/n2/forget", "{'revoke':true}");
        }
        release.expect("a revoked node", "/shut-out", "'name':'n2'");
    }

    /// Each gateway changes the same field while the other gateway is stopped.
    private void storeConflict(RunningCarrel second) throws Exception {
        String path = "/published/cars/description";
        try (SimpleHttp other = new SimpleHttp(second.portal())) {
            other.await(API + "/published/cars", release.admin(), json("'live':2"));
            second.stop();
            release.post(path, "{'description':'Speed'}");
            release.carrel.stop();
            second.startAgain();
            var response = other.send("POST", API + path, release.admin(), json("{'description':'Distance'}"));
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        }
        release.carrel.startAgain();
        awaitMeeting(second);
        release.expect("a conflict", "/troubles", "conflict.discarded", "description");
    }

    private void awaitMeeting(RunningCarrel second) throws Exception {
        RunningCarrel.await(
                "the nodes to meet",
                () -> "up".equals(second.nodeStates().get("n1"))
                        && "up".equals(release.carrel.nodeStates().get("n2")));
    }

    private void storeRevision() throws Exception {
        release.command("apply", "--yes");
        release.expect("a revision", "/revisions/status", "'state':'active'");
    }

    /// The certificate authority cannot run in the year 2100, so another instance orders the certificate.
    private static void storeCertificate() throws Exception {
        try (RunningCarrel other = RunningCarrel.prepared("hosts: [r.lab.localhost]\n", "--end-sessions");
                Pebble pebble = Pebble.start(other.state(), other.port, Duration.ofDays(90))) {
            other.program = StoredState.releasedProgram();
            other.enableTls("tls: {acme: " + pebble.settingsYaml() + "}\n");
            other.startAgain();
            Path store = other.state().resolve("n/store");
            RunningCarrel.await("a certificate", () -> Files.exists(store.resolve("acme-certificates.jsonl")));
            other.stop();
            try (var files = Files.newDirectoryStream(store, "acme-*")) {
                for (Path file : files)
                    Files.move(file, DIRECTORY.resolve("n/store").resolve(file.getFileName()));
            }
        }
    }
}
