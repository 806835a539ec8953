package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.kubernetes.PodSessions.SLEEP;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.kubernetes.FakeApiServer.Response;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PruneGuardTest {
    private static final String CLAIMS = "persistentvolumeclaims";
    private static final String KEEP = "Prune=false,Delete=false";

    private final FakeApiServer server = new FakeApiServer();
    private final PodSessions sessions;

    PruneGuardTest(@TempDir Path directory) throws IOException {
        sessions = new PodSessions(server.writeKubeconfig(directory), FakeApiServer.NAMESPACE);
    }

    @AfterEach
    void close() {
        sessions.close();
        server.close();
    }

    @Test
    void new_claims_and_pods_are_protected_even_with_the_old_role() throws Exception {
        forbid("PATCH " + CLAIMS);
        SessionId id = sessions.submitAs("user1~0", "", SLEEP);
        assertThat(syncOptions(server.paths().getFirst())).isEqualTo(KEEP);
        assertThat(syncOptions("pods/" + PodNames.of(id))).isEqualTo("Prune=false");
    }

    @Test
    void existing_claims_of_this_installation_are_protected_and_keep_their_own_options() throws Exception {
        addClaim("foreign", "other", "");
        addClaim("edited", "carrel", "PruneLast=true, Delete=confirm");
        addClaim("plain", "carrel", "");
        server.enqueue("GET " + CLAIMS, Response.ok(Map.of("metadata", Map.of("continue", "second page"))));
        sessions.engine();
        Await.until(
                "the claim is protected", () -> syncOptions(CLAIMS + "/plain").equals(KEEP));
        assertThat(syncOptions(CLAIMS + "/edited")).isEqualTo("PruneLast=true, Delete=confirm,Prune=false");
        assertThat(syncOptions(CLAIMS + "/foreign")).isEmpty();
    }

    @Test
    void with_the_old_role_sessions_start_and_an_alert_lasts_until_the_claims_are_protected() throws Exception {
        sessions.intervals = new PollIntervals(Duration.ofMillis(10), Duration.ofMillis(100));
        forbid("PATCH " + CLAIMS);
        server.unlistable.add(CLAIMS);
        String pod = "pods/" + PodNames.of(sessions.submitAs("user1~0", "", SLEEP));
        String claim = server.paths().getFirst();
        String annotated = server.get(claim).toString();
        for (String path : List.of(claim, pod))
            server.put(path, server.get(path).toString().replace("argocd", "other"));

        server.setState(sessions.submitAs("user1~0", "", SLEEP), "running");
        Await.until(
                "the alert",
                () -> sessions.engine()
                        .activeAlerts()
                        .toString()
                        .matches(".*kubectl -n sessions annotate pvc .*instance=carrel.*sync-options=" + KEEP + ".*"));
        Await.until("the running pod is protected", () -> syncOptions(pod).equals("Prune=false"));
        server.put(claim, annotated);
        Await.until("the alert ends", () -> sessions.engine().activeAlerts().isEmpty());
    }

    @Test
    void the_claim_of_the_node_itself_is_protected() throws Exception {
        addClaim("state-0", "other", "");
        sessions.moreSettings = "state-claim: " + FakeApiServer.NAMESPACE + "/state-0";
        sessions.engine();
        Await.until(
                "the claim is protected", () -> syncOptions(CLAIMS + "/state-0").equals(KEEP));
    }

    private void forbid(String request) {
        server.override(request, Response.failure(403, "Forbidden", "forbidden"));
    }

    private void addClaim(String name, String installation, String options) {
        server.put(
                CLAIMS + "/" + name,
                Json.text(Map.of(
                        "metadata",
                        Map.of(
                                "name",
                                name,
                                "labels",
                                PodNames.standardLabels(installation, "home"),
                                "annotations",
                                Map.of("argocd.argoproj.io/sync-options", options)))));
    }

    private String syncOptions(String path) {
        return server.get(path)
                .at("/metadata/annotations/argocd.argoproj.io~1sync-options")
                .asText();
    }
}
