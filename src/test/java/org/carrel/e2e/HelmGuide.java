package org.carrel.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.carrel.support.Await;
import org.carrel.support.engines.KubernetesCluster;

/// Runs the commands of the Helm guides in a directory that has this checkout's chart. The guides use fixed
/// namespaces, so only one test at a time can use this class.
final class HelmGuide {
    static final Duration TIMEOUT = Duration.ofSeconds(150);

    final KubernetesCluster cluster;
    final Path directory;
    final String version;

    HelmGuide() throws Exception {
        cluster = KubernetesCluster.get();
        directory = cluster.sharedDirectory("helm");
        // Nodes do not pull a tag that they already have.
        version = "0.0." + Instant.now().getEpochSecond();
        cluster.push(Path.of(cluster.run("./carrel", "dist", "--image")), "carrel:" + version);
        cluster.run("env", "SOURCE_DATE_EPOCH=1", "src/build/package/chart", version, directory.toString());
        shell("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=carrel.localhost -keyout tls.key -out tls.crt");
        deleteNamespaces();
    }

    void deleteNamespaces() throws Exception {
        shell("kubectl delete namespace carrel carrel-sessions --ignore-not-found");
    }

    void awaitBothReplicas() throws Exception {
        shell("for i in 0 1; do kubectl -n carrel wait --for=create pod/carrel-$i; done");
        shell("kubectl -n carrel wait --for=condition=Ready --timeout=3m pod --all");
        Await.until(
                "the replicas form one cluster",
                TIMEOUT,
                () -> carrel("nodes")
                                .lines()
                                .filter(line -> line.matches("carrel-[01] +up .*"))
                                .count()
                        == 2);
    }

    String carrel(String... arguments) throws Exception {
        return shell("kubectl -n carrel exec carrel-0 -- carrel " + String.join(" ", arguments));
    }

    String shell(String script) throws Exception {
        System.out.println(Instant.now() + " $ " + script.strip());
        String output = cluster.run("env", "--chdir=" + directory, "sh", "-ec", script);
        System.out.println(output);
        return output;
    }

    String run(String phrase) throws Exception {
        return run("helm.md", phrase);
    }

    String run(String page, String phrase) throws Exception {
        return shell(withTestNames(block(page, phrase)));
    }

    /// Returns a code block of `helm.md`, with the names of the test cluster.
    String block(String phrase) throws IOException {
        return withTestNames(block("helm.md", phrase));
    }

    /// Returns the page's first code block that contains the phrase.
    static String block(String page, String phrase) throws IOException {
        return Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(Files.readString(Path.of("docs/guide", page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(phrase))
                .findFirst()
                .orElseThrow();
    }

    String withTestNames(String text) {
        return text.replace("VERSION", version)
                .replace("registry.example.org", KubernetesCluster.REGISTRY)
                .replaceAll("example\\.(org|net)", "localhost");
    }
}
