package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.kubernetes.PodSessions.SLEEP;
import static org.carrel.feature.kubernetes.PodSessions.podSpec;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.kubernetes.client.ApiServer;
import org.carrel.feature.kubernetes.client.ApiServers;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.Signal;
import org.carrel.launch.engine.EngineLauncher;
import org.carrel.launch.engine.EngineLauncherSettings;
import org.carrel.launch.engine.EngineStore;
import org.carrel.support.Await;
import org.carrel.support.engines.TestCluster;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Provokes each way in which a real Kubernetes refuses, delays or ends a pod. The cases mostly wait, so they run at
/// the same time, each in its own namespace.
@LongScenario("kubernetes-contract")
class RealKubernetesAnswersTest {
    private interface Case {
        void run(RealNamespace namespace, PodSessions sessions) throws Exception;
    }

    @TestFactory
    List<DynamicTest> answers() {
        return List.of(
                start("quotas, security profiles and permissions are told apart", this::refusals),
                start("an existing pod or claim is found although it fills the quota", this::repeatedCreation),
                start("a missing image ends the session, but an unreachable registry does not", this::images),
                start("a pod that cannot start says why", this::startFailures),
                start("a pod that fits no machine says what it waits for", this::noRoom),
                start("memory is the reason only if it killed the app", this::memory),
                start("the reason and the log outlive a drained pod", this::drain),
                start("preemption from a GPU is an eviction", this::preemption),
                start("a full disk is an eviction, not a lack of memory", this::fullDisk),
                start("a deadline is a time limit", this::deadline),
                start("the app gets its arguments, variables, name and files unchanged", this::environment),
                start("a home keeps its files and modes, and belongs to one account", this::homes),
                start("a user's pods run on one machine", this::affinity),
                start("the sidecar delivers tokens and signals, and opens no port", this::realSidecar),
                start("a shared claim has a directory for each user", this::sharedHomes));
    }

    private void refusals(RealNamespace namespace, PodSessions sessions) throws Exception {
        assertThatThrownBy(() -> sessions.submit(podSpec("securityContext: {runAsUser: 0}"), SLEEP))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("security profile");
        addQuota(namespace, "limits.cpu=4,limits.memory=1Gi,requests.memory=1Gi");
        assertThatThrownBy(() -> sessions.submit("", SLEEP)).hasMessageContaining("requires a limit");
        assertThatThrownBy(() -> sessions.submit("cpu-limit: 1\nmemory: 2G", SLEEP))
                .hasMessageContaining("quota is used up");
        assertThat(sessions.check("cpu-limit: 1\nmemory: 2G").warnings())
                .singleElement()
                .asString()
                .contains("quota is used up");
        var report = sessions.check("cpu-limit: 1");
        assertThat(report.errors()).isEmpty();
        assertThat(report.summary()).contains("quota q: 0 of 4 limits.cpu used");
        assertThat(sessions.check(podSpec("nodeSelecter: {a: b}")).errors())
                .singleElement()
                .asString()
                .contains("nodeSelecter");
        namespace.kubectl("delete", "rolebinding", "carrel");
        Await.until(
                "the permissions are gone",
                () -> sessions.check("").errors().toString().contains("secrets; add create, delete"));
        assertThatThrownBy(() -> sessions.submit("", SLEEP)).hasMessageContaining("lacks a permission");
        assertThat(namespace.kubectl("get", "pods,secrets,pvc", "--output=name"))
                .isEmpty();
    }

    private void repeatedCreation(RealNamespace namespace, PodSessions sessions) throws Exception {
        addQuota(namespace, "pods=1,persistentvolumeclaims=1,secrets=1");
        SessionId id = LauncherContract.newId();
        var submission = PodSessions.submission(
                id, sessions.app(""), Optional.of(new AccountId("user1~0")), List.of("sleep", "900"));
        sessions.engine().submit(submission);
        sessions.awaitRunning(id);
        String uid = namespace.podField(id, ".metadata.uid");
        try (ApiServer server = ApiServers.open(sessions.settings().kubeconfig(), Optional.empty())) {
            var api = new NamespaceApi(server, namespace.name);
            var manifests = new SessionManifests(sessions.settings(), sessions.node, submission);
            assertThatThrownBy(() -> api.create("pods", manifests.pod())).hasMessageContaining("exceeded quota");
            assertThat(api.createOrGet(
                                    "persistentvolumeclaims", manifests.claim().orElseThrow())
                            .at("/status/phase")
                            .asText())
                    .isEqualTo("Bound");
            assertThat(api.createOrGet("pods", manifests.pod())
                            .at("/metadata/uid")
                            .asText())
                    .isEqualTo(uid);
        }
    }

    private void images(RealNamespace namespace, PodSessions sessions) throws Exception {
        SessionId missing = sessions.submit("image: registry.test:5000/missing:1", SLEEP);
        SessionId unreachable = sessions.submit("image: registry.test:5999/tiny:1", SLEEP);
        sessions.awaitTermination(missing, Cause.CANNOT_START, "the image does not exist");
        sessions.awaitWaiting(unreachable, "keeps trying");
        Await.until(
                "the event is in the log",
                () -> sessions.output(unreachable).toString().contains("connection refused"));
    }

    private void startFailures(RealNamespace namespace, PodSessions sessions) throws Exception {
        SessionId invalid = sessions.submit("image: registry.test:5000/Tiny:1", SLEEP);
        SessionId root = sessions.submit(podSpec("securityContext: {runAsUser: null, runAsGroup: null}"), SLEEP);
        SessionId noProgram = sessions.submit(podSpec("containers: [{name: app, command: [/missing]}]"), SLEEP);
        SessionId noVolume =
                sessions.submit(podSpec("volumes: [{name: carrel-tmp, configMap: {name: missing}}]"), SLEEP);
        sessions.awaitTermination(invalid, Cause.CANNOT_START, "lowercase");
        sessions.awaitTermination(root, Cause.CANNOT_START, "run as root");
        sessions.awaitTermination(noProgram, Cause.CANNOT_START, "/missing");
        sessions.awaitWaiting(noVolume, "configmap \"missing\" not found");
    }

    private void noRoom(RealNamespace namespace, PodSessions sessions) throws Exception {
        sessions.awaitWaiting(sessions.submit("memory: 900G", SLEEP), "enough free memory");
        sessions.awaitWaiting(sessions.submit("cpu: 200", SLEEP), "enough free CPU");
        sessions.awaitWaiting(sessions.submit("gpus: 3", SLEEP), "free GPU");
        sessions.awaitWaiting(
                sessions.submit(podSpec("volumes: [{name: data, persistentVolumeClaim: {claimName: missing}}]"), SLEEP),
                "storage volume");
    }

    private void memory(RealNamespace namespace, PodSessions sessions) throws Exception {
        SessionId main = sessions.submit("", "sleep 2; exec tail /dev/zero");
        SessionId child = sessions.submit(
                "", "test -e /sys/fs/cgroup/cgroup.controllers && echo v2; sleep 2; tail /dev/zero; sleep 2");
        sessions.awaitTermination(main, Cause.MEMORY, "");
        WorkloadStatus end = sessions.awaitEnd(child);
        assertThat(end)
                .isEqualTo(
                        sessions.output(child).contains("v2") ? sessions.awaitEnd(main) : new WorkloadStatus.Exited(0));
    }

    private void drain(RealNamespace namespace, PodSessions sessions) throws Exception {
        SessionId id = sessions.submit("", SLEEP);
        sessions.awaitRunning(id);
        Path eviction = Files.writeString(
                namespace.cluster.sharedDirectory("eviction").resolve("eviction.json"), """
        {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
        """.formatted(PodNames.of(id)));
        namespace.kubectl(
                "create",
                "--raw=/api/v1/namespaces/" + namespace.name + "/pods/" + PodNames.of(id) + "/eviction",
                "--filename=" + eviction);
        // Carrel removes nothing here, so the garbage collector deletes the Secret.
        namespace.awaitGone(id);
        sessions.awaitTermination(id, Cause.EVICTION, "");
        assertThat(sessions.output(id)).containsExactly("started");
    }

    private void preemption(RealNamespace namespace, PodSessions sessions) throws Exception {
        namespace.kubectl("create", "priorityclass", namespace.name, "--value=1000");
        SessionId low = sessions.submit("gpus: 2", SLEEP);
        sessions.awaitRunning(low);
        sessions.awaitRunning(sessions.submit("gpus: 1\n" + podSpec("priorityClassName: " + namespace.name), SLEEP));
        sessions.awaitTermination(low, Cause.EVICTION, "higher priority");
    }

    private void fullDisk(RealNamespace namespace, PodSessions sessions) throws Exception {
        SessionId id = sessions.submit(
                podSpec("volumes: [{name: carrel-tmp, emptyDir: {sizeLimit: 1Mi}}]"),
                "head -c 4000000 /dev/zero >$TMPDIR/large; " + SLEEP);
        sessions.awaitRunning(id);
        sessions.awaitTermination(id, Cause.EVICTION, "exceeds the limit");
    }

    private void deadline(RealNamespace namespace, PodSessions sessions) throws Exception {
        SessionId id = sessions.submit(podSpec("activeDeadlineSeconds: 20"), SLEEP);
        sessions.awaitTermination(id, Cause.TIME_LIMIT, "");
        assertThat(sessions.engine().timeLimit(id))
                .contains(Instant.parse(namespace.podField(id, ".status.startTime"))
                        .plusSeconds(20));
    }

    private void environment(RealNamespace namespace, PodSessions sessions) throws Exception {
        namespace.kubectl("create", "service", "clusterip", "jupyter", "--tcp=80");
        SessionId id = sessions.submitAs("_user.1@example.org~0", "env: {TEXT: 'c$$d $(HOME)'}", """
        echo 'a$$b $(HOME)'; echo "$TEXT"; id -un; cat /carrel/start.R
        test -z "$JUPYTER_PORT" && test ! -e /var/run/secrets && test $$ != 1 && touch /carrel/run/s "$HOME/file"
        """);
        assertThat(sessions.awaitOutput(id))
                .endsWith("a$$b $(HOME)", "c$$d $(HOME)", "_user.1@example.org", "library(shiny)");
    }

    private void homes(RealNamespace namespace, PodSessions sessions) throws Exception {
        String onK2 = podSpec("nodeSelector: {kubernetes.io/hostname: k2}");
        SessionId first = sessions.submitAs(
                "user1~0",
                podSpec("nodeSelector: {kubernetes.io/hostname: k1}"),
                "umask 077; echo kept >~/key; " + SLEEP);
        sessions.awaitRunning(first);
        sessions.awaitOutput(sessions.submitAs("user1~0", "", "test -e ~/key"));
        sessions.engine().remove(first);
        namespace.awaitGone(first);
        SessionId next = sessions.submitAs("user1~0", "", "cat ~/key; stat -c %a ~/key");
        SessionId successor = sessions.submitAs("user1~1", "", "test ! -e ~/key");
        assertThat(sessions.awaitOutput(next)).endsWith("kept", "600");
        sessions.awaitOutput(successor);
        sessions.awaitWaiting(sessions.submitAs("user1~0", onK2, SLEEP), "can reach your files");
    }

    private void affinity(RealNamespace namespace, PodSessions sessions) throws Exception {
        // The volume is replaced, so that only the affinity ties the pods together.
        String volume = "volumes: [{name: home, emptyDir: {}}]";
        for (String node : List.of("k1", "k2")) {
            String account = "user-" + node + "~0";
            sessions.awaitRunning(sessions.submitAs(
                    account, podSpec(volume + ", nodeSelector: {kubernetes.io/hostname: " + node + "}"), SLEEP));
            SessionId second = sessions.submitAs(account, podSpec(volume), SLEEP);
            sessions.awaitRunning(second);
            assertThat(namespace.podField(second, ".spec.nodeName")).isEqualTo(node);
        }
    }

    private void realSidecar(RealNamespace namespace, PodSessions sessions) throws Exception {
        sessions.moreSettings =
                "pod: {spec: {containers: [{name: inside, image: '" + namespace.cluster.pushCarrelImage() + "'}]}}";
        Path directory = namespace.cluster.sharedDirectory("node");
        var settings = new EngineLauncherSettings(
                new InetSocketAddress(TestCluster.CONTROL_ADDRESS, 0),
                TestCluster.CONTROL_ADDRESS,
                0,
                Duration.ofHours(1),
                Path.of("/run", namespace.name),
                1 << 20);
        try (var launcher =
                new EngineLauncher(sessions.engine(), new EngineStore(directory), settings, InstantSource.system())) {
            SessionId id = LauncherContract.newId();
            Handle handle = launcher.launch(
                    PodSessions.submission(id, sessions.app(""), Optional.empty(), List.of("sleep", "900"))
                            .spec());
            Await.until("the sidecar connects", Duration.ofMinutes(3), () -> launcher.isConnected(handle));
            sessions.awaitRunning(id);
            for (String token : List.of("first", "second")) {
                launcher.replaceFile(id, "access-token", token);
                Await.until(
                        "the token arrives",
                        () -> namespace
                                .kubectl("exec", PodNames.of(id), "--", "cat", "/carrel/access-token")
                                .equals(token));
            }
            // This cluster ignores NetworkPolicies. 0A is the state of a listening socket.
            assertThat(namespace.kubectl("exec", PodNames.of(id), "--", "sh", "-c", "cat /proc/net/tcp*"))
                    .contains(" 01 ")
                    .doesNotContain(" 0A ");

            // `sleep` has no handler, so it would ignore the signal if it were the first process.
            launcher.signal(handle, Signal.TERM);
            assertThat(sessions.awaitEnd(id)).isEqualTo(new WorkloadStatus.Exited(143));
            launcher.clean(id, handle);
            namespace.awaitGone(id);
        }
    }

    private void sharedHomes(RealNamespace namespace, PodSessions sessions) throws Exception {
        sessions.moreSettings += "homes: {shared-claim: homes}";
        assertThat(sessions.check("").errors()).singleElement().asString().contains("the claim homes does not exist");
        namespace.cluster.apply(namespace.name, """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: homes}
        spec: {storageClassName: shared, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
        """);
        sessions.awaitOutput(sessions.submitAs("user1~0", "", "echo kept >~/file"));
        SessionId other = sessions.submitAs("user2~0", "", "test ! -e ~/file");
        assertThat(sessions.awaitOutput(sessions.submitAs("user1~0", "", "cat ~/file")))
                .endsWith("kept");
        sessions.awaitOutput(other);
    }

    private static void addQuota(RealNamespace namespace, String limits) throws Exception {
        namespace.kubectl("create", "quota", "q", "--hard=" + limits);
        namespace.kubectl("wait", "--for=jsonpath={.status.used}", "--timeout=2m", "quota/q");
    }

    private static DynamicTest start(String name, Case test) {
        FutureTask<Void> task = new FutureTask<>(() -> {
            try (var namespace = new RealNamespace()) {
                test.run(namespace, namespace.sessions);
            }
            return null;
        });
        Thread.ofPlatform().daemon().start(task);
        return DynamicTest.dynamicTest(name, task::get);
    }
}
