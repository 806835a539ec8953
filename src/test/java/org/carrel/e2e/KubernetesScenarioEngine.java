package org.carrel.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.util.List;
import org.carrel.support.FreePort;
import org.carrel.support.engines.KubernetesCluster;
import org.carrel.support.engines.TestImage;

/// A new namespace in the real Kubernetes.
final class KubernetesScenarioEngine implements ScenarioEngine {
    private static final String BARE_POD = """
    {"spec": {
      "securityContext": {"runAsNonRoot": true, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}},
      "automountServiceAccountToken": false,
      "containers": [{
        "name": "bare",
        "args": ["R", "--no-echo", "-e", "shiny::runApp('/srv/counter', 8000, host = '0.0.0.0')"],
        "resources": {"requests": {"cpu": "50m"}, "limits": {"memory": "500Mi"}},
        "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]}}
    """;

    private final KubernetesCluster cluster;
    private final String insideImage;
    private final String namespace;

    KubernetesScenarioEngine() throws Exception {
        cluster = KubernetesCluster.get();
        insideImage = cluster.pushCarrelImage();
        namespace = cluster.createNamespace("scenario");
    }

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public String settings() throws Exception {
        return """
    inside: {listen: "0.0.0.0:%d"}
    kubernetes: {kubeconfig: %s, namespace: %s, inside-image: "%s"}
    """.formatted(FreePort.next(), cluster.kubeconfig(), namespace, insideImage);
    }

    @Override
    public String tinyApp() {
        return """
    {kind: web, engine: kubernetes, image: "%s", memory: 32M, \
    command: [httpd, -f, -p, "127.0.0.1:{port}", -h, /srv/www]}""".formatted(TestImage.TINY.reference());
    }

    @Override
    public String counterApp() {
        return "{kind: shiny, engine: kubernetes, image: \"%s\", path: /srv/counter, memory: 500M}"
                .formatted(TestImage.APPS.reference());
    }

    @Override
    public String jupyterApp() {
        return "kind: jupyter, engine: kubernetes, image: \"%s\", memory: 500M".formatted(TestImage.APPS.reference());
    }

    @Override
    public String describeWorkloads() throws Exception {
        return cluster.kubectl("get", "pods", "-n", namespace, "-o", "json");
    }

    @Override
    public void createFileInHome(String session, String name) throws Exception {
        cluster.kubectl("exec", "carrel-" + session, "-n", namespace, "-c", "app", "--", "sh", "-c", "touch ~/" + name);
    }

    @Override
    public URI startBareCounter() throws Exception {
        cluster.kubectl(
                "run",
                "bare",
                "-n",
                namespace,
                "--restart=Never",
                "--image=" + TestImage.APPS.reference(),
                "--override-type=strategic",
                "--overrides=" + BARE_POD);
        JsonNode pod =
                cluster.json("wait", "pod/bare", "-n", namespace, "--for=jsonpath={.status.podIP}", "--timeout=5m");
        return URI.create("http://" + pod.at("/status/podIP").asText() + ":8000/");
    }

    @Override
    public void stopBareCounter() throws Exception {
        cluster.kubectl("delete", "pod/bare", "-n", namespace, "--now");
    }

    @Override
    public String hostOf(String session) throws Exception {
        return cluster.kubectl("exec", "carrel-" + session, "-n", namespace, "-c", "app", "--", "hostname");
    }

    @Override
    public List<String> submittedSessions() throws Exception {
        return cluster.createdPods(namespace).stream()
                .map(pod -> pod.replaceFirst("^carrel-", ""))
                .toList();
    }

    @Override
    public List<String> resources() throws Exception {
        return cluster.kubectl("get", "pods,secrets", "-n", namespace, "--no-headers")
                .lines()
                .toList();
    }

    @Override
    public void close() throws Exception {
        cluster.deleteNamespace(namespace);
    }
}
