package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.carrel.support.Await;
import org.carrel.support.engines.KubernetesCluster;
import org.carrel.support.engines.TestImage;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Follows accounts and homes on a real Kubernetes through an upgrade of the chart, Argo CD's deletions, and the
/// commands in `docs/guide/helm-backup.md`.
@LongScenario("kubernetes")
@Timeout(1800)
class HelmDataTest {
    /// Version 0.10.0, whose Role can neither list nor patch claims.
    private static final String OLD_CHART = "16089a64";

    private static final String BACKUP = "helm-backup.md";
    private static final String CHOOSE_BACKUP = "backup=$(echo backup-*[0-9])\n";
    private static final String RESTORE_HOMES = CHOOSE_BACKUP + "sh copy-homes restore carrel-sessions $backup/homes";
    private static final String SESSIONS = "kubectl -n carrel-sessions ";
    /// The uid is one that OpenShift could assign.
    private static final String VALUES = """
        image: {repository: %s/carrel, tag: "%s"}
        settings:
          kubernetes: {uid: 1000680000}
          apps:
            tiny:
              kind: web
              image: %s
              files: true
              memory: 100M
              cpu: 0.01
              start-timeout: 3m
              command: [httpd, -f, -p, "127.0.0.1:{port}", -h, /srv/www]
        """;

    private final HelmGuide guide = new HelmGuide();
    private final ArgoCdRules argo = new ArgoCdRules(guide.cluster);
    private final Map<String, String> tokens = new HashMap<>();

    HelmDataTest() throws Exception {}

    @Test
    void accounts_and_homes_survive_argo_cd_and_return_from_a_backup() throws Exception {
        installOldChart();
        addUserWithFile("ada");
        protectWithTheCommandOfTheAlert();
        assertPolicySelectsAllSessions(2);

        removeProtection();
        guide.run("helm upgrade");
        guide.awaitBothReplicas();
        addUserWithFile("ben");
        assertPruneDeletesOnlyLeftovers();
        assertPolicySelectsAllSessions(3);

        guide.run(BACKUP, "age-keygen -o");
        backUp();
        restoreInPlace();
        assertDeletingTheApplicationKeepsData();
        restoreFromNothing();
        repeatInterruptedRestoreOfHomes();
        extractIntoHomeThatWasCreatedAgain();
    }

    private void installOldChart() throws Exception {
        Files.writeString(
                guide.directory.resolve("values.yaml"),
                VALUES.formatted(KubernetesCluster.REGISTRY, guide.version, TestImage.TINY.reference()));
        guide.cluster.run(
                "git",
                "archive",
                "--prefix=carrel/",
                "--output=" + guide.directory.resolve("old.tgz"),
                OLD_CHART + ":src/build/chart");
        guide.shell(guide.block("helm install").replaceFirst("carrel-chart-\\S+", "old.tgz"));
        guide.awaitBothReplicas();
    }

    private void protectWithTheCommandOfTheAlert() throws Exception {
        assertThat(argo.prunableNames()).isEmpty();
        removeProtection();
        start("ada", "second");
        Await.until("the alert", HelmGuide.TIMEOUT, () -> alerts().contains("annotate pvc"));
        guide.shell(alerts().replaceFirst("(?s).*?`(kubectl [^`{]*)`.*", "$1"));
        assertPruneDeletesOnlyLeftovers();
    }

    /// Makes the home look as 0.10.0 created it.
    private void removeProtection() throws Exception {
        guide.shell(
                SESSIONS + "annotate pvc --all argocd.argoproj.io/sync-options- argocd.argoproj.io/compare-options-");
        assertThat(argo.prunableNames()).singleElement().asString().startsWith("carrel-home-ada-");
    }

    private void assertPruneDeletesOnlyLeftovers() throws Exception {
        List<String> before = ids("pvc,pods,secrets");
        guide.shell(SESSIONS + "create secret generic leftover");
        guide.shell(SESSIONS + "label secret leftover app.kubernetes.io/instance=carrel");
        argo.prune();
        assertThat(ids("pvc,pods,secrets")).isEqualTo(before);
    }

    private void assertPolicySelectsAllSessions(int count) throws Exception {
        JsonNode selector = guide.cluster
                .json("-n", "carrel-sessions", "get", "networkpolicy", "carrel-sessions")
                .at("/spec/podSelector");
        assertThat(selector.fieldNames()).toIterable().containsExactly("matchLabels");
        String labels = selector.get("matchLabels")
                .propertyStream()
                .map(it -> it.getKey() + "=" + it.getValue().asText())
                .collect(Collectors.joining(","));
        assertThat(guide.shell(SESSIONS + "get pods -o name -l " + labels))
                .hasLineCount(count)
                .isEqualTo(guide.shell(SESSIONS + "get pods -o name"));
    }

    /// The restores use the first backup, which a failed second backup must leave intact.
    private void backUp() throws Exception {
        String commands = HelmGuide.block(BACKUP, "copy-homes save");
        assertThat(guide.shell(commands)).contains("saved carrel-home-ada", "saved carrel-home-ben");
        assertThatThrownBy(() -> guide.shell(commands.replace("carrel-sessions", "default")))
                .hasMessageContaining("found no homes");
        assertThat(guide.shell("echo backup-*")).matches("backup-[-0-9]+ backup-[-0-9]+\\.partial");
    }

    private void restoreInPlace() throws Exception {
        guide.carrel("user", "add", "latecomer");
        String pod = start("ben", "default");
        inHome(pod, "echo newer >.work/file");
        assertThat(restore()).contains("kept carrel-home-ben");
        assertThat(guide.carrel("user", "list")).contains("ada", "ben").doesNotContain("latecomer");
        assertThat(start("ben", "default")).isEqualTo(pod);
        assertThat(inHome(pod, "cat .work/file")).isEqualTo("newer");
    }

    private void assertDeletingTheApplicationKeepsData() throws Exception {
        List<String> claims = ids("pvc");
        argo.deleteApplication();
        assertThat(ids("pods")).isEmpty();
        assertThat(ids("pvc")).as("two homes and two replicas").hasSize(4).isEqualTo(claims);
        assertThat(guide.shell("kubectl -n carrel get secrets")).contains("carrel-key");
    }

    private void restoreFromNothing() throws Exception {
        guide.deleteNamespaces();
        guide.shell(guide.block("helm install").replaceFirst("helm install.*", ""));
        runWithBackup("key.tar");
        assertThat(restore()).contains("restored carrel-home-ada", "restored carrel-home-ben");
        for (String user : tokens.keySet())
            assertThat(inHome(start(user, "default"), "echo again >>.work/file; cat .work/file"))
                    .isEqualTo(user + "\nagain");
        assertThat(argo.prunableNames()).isEmpty();
    }

    /// The claim is marked as an interrupted restore leaves it. A damaged archive must not stop the other homes.
    private void repeatInterruptedRestoreOfHomes() throws Exception {
        guide.shell(SESSIONS + "label pvc --all org.carrel.restoring=true; truncate -s 20 backup-*/homes/*-ada-*.gz");
        assertThatThrownBy(() -> guide.shell(RESTORE_HOMES))
                .hasMessageContainingAll("completely: carrel-home-ada", "restored carrel-home-ben");
        assertThat(inHome(start("ben", "default"), "cat .work/file")).isEqualTo("ben");
        assertThatThrownBy(() -> start("ada", "second")).hasMessageContaining("not fully restored");
    }

    /// Without its origin, the restored claim looks as if Carrel had created it again.
    private void extractIntoHomeThatWasCreatedAgain() throws Exception {
        String pod = start("ben", "default");
        inHome(pod, "echo newer >.work/file");
        String claim = guide.shell("basename backup-*/homes/*-ben-*.yaml .yaml");
        assertThat(guide.shell(RESTORE_HOMES + " " + claim)).contains("kept " + claim);
        guide.shell(SESSIONS + "annotate pvc " + claim + " org.carrel.origin-");
        assertThatThrownBy(() -> guide.shell(RESTORE_HOMES + " " + claim))
                .hasMessageContainingAll("was created again", "copy-homes extract");
        guide.shell(
                CHOOSE_BACKUP + HelmGuide.block(BACKUP, "copy-homes extract").replace("CLAIM", claim));
        assertThat(inHome(pod, "cat .work/file restored-*/.work/file")).isEqualTo("newer\nben");
    }

    private String runWithBackup(String phrase) throws Exception {
        return guide.shell(CHOOSE_BACKUP + guide.withTestNames(HelmGuide.block(BACKUP, phrase)));
    }

    private String restore() throws Exception {
        String output = runWithBackup("maintenance=true");
        assertThat(output)
                .contains("/etc/carrel/users was not restored", "back them up separately")
                .doesNotContain("Warning");
        guide.run(BACKUP, "maintenance=false");
        guide.awaitBothReplicas();
        return output;
    }

    private void addUserWithFile(String user) throws Exception {
        String withPassword = "echo " + UUID.randomUUID() + " | kubectl -n carrel exec -i carrel-0 -- carrel ";
        guide.shell(withPassword + "user add " + user + " --group admin --password");
        tokens.put(
                user,
                guide.shell(
                        withPassword + "token --url http://localhost:8080 --scope use --scope admin --user " + user));
        inHome(start(user, "default"), "mkdir .work; echo $USER >.work/file");
    }

    /// Returns the name of the session's pod.
    private String start(String user, String name) throws Exception {
        String url = guide.shell("kubectl -n carrel exec carrel-0 -- env CARREL_TOKEN=%s carrel start tiny --name %s"
                .formatted(tokens.get(user), name));
        return url.replaceFirst("(?s).*http://(\\w+)\\.localhost.*", "carrel-$1");
    }

    private String alerts() throws Exception {
        return guide.shell("curl -sS -H 'Host: localhost:8080' -H 'Authorization: Bearer " + tokens.get("ada")
                + "' http://carrel-0.carrel-nodes.carrel.svc.cluster.local:8080/api/v1/troubles");
    }

    private String inHome(String pod, String script) throws Exception {
        return guide.shell(SESSIONS + "exec " + pod + " -- sh -ec 'cd; " + script + "'");
    }

    private List<String> ids(String kinds) throws Exception {
        return guide.cluster
                .json("get", kinds, "--all-namespaces")
                .get("items")
                .valueStream()
                .map(it -> it.at("/metadata/name").asText() + " "
                        + it.at("/metadata/uid").asText())
                .toList();
    }
}
