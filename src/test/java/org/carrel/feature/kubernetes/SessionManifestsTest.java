package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.user.AccountId;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.engine.Submission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how settings become a pod.
class SessionManifestsTest {
    private final Path directory;
    private final PodSessions sessions;

    SessionManifestsTest(@TempDir Path directory) {
        this.directory = directory;
        sessions = new PodSessions(directory.resolve("kubeconfig"), "sessions");
    }

    @ParameterizedTest
    @CsvSource({
        "user1~0, carrel-home-user1-885ce67e395935aad22e",
        "user1~1, carrel-home-user1-177c9d7a138c5b613a39",
        "_a.very.long.user.name@department.example.org~0, carrel-home--a-very-long-user-name-d-9db7098155e564e728db"
    })
    void the_names_of_homes_never_change(String account, String name) {
        assertThat(new HomeVolume(sessions.settings(), new AccountId(account)).name())
                .isEqualTo(name);
    }

    @ParameterizedTest
    @CsvSource({
        "/spec/restartPolicy, Never",
        "/spec/enableServiceLinks, false",
        "/spec/automountServiceAccountToken, false",
        "/spec/securityContext/fsGroupChangePolicy, OnRootMismatch",
        "/spec/containers/0/resources/limits/memory, 192Mi",
        "/spec/containers/0/resources/limits/cpu, 1",
        "/spec/containers/1/resources/limits/nvidia.com~1gpu, 2",
        "/spec/containers/1/args/0, a$$$$b $$(HOME)",
        "/metadata/annotations/org.carrel.user, _user@example.org",
        "/metadata/annotations/cluster-autoscaler.kubernetes.io~1safe-to-evict, false",
        "/metadata/annotations/karpenter.sh~1do-not-disrupt, true"
    })
    void the_pod_overrides_harmful_defaults(String pointer, String value) throws Exception {
        assertThat(pod(sessions.app("gpus: 2\ncpu-limit: 2")).at(pointer).asText())
                .isEqualTo(value);
    }

    @Test
    void the_pod_has_no_port_no_secret_text_and_no_user_name_in_a_label() throws Exception {
        JsonNode pod = pod(sessions.app(""));
        assertThat(pod.toString()).doesNotContain("containerPort", "the session's secret", "library(shiny)");
        assertThat(pod.at("/metadata/labels").toString()).doesNotContain("_user");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        memory: 1G                         | void
        gpus: 1                            | ''
        env: {NVIDIA_VISIBLE_DEVICES: all} | all
        kubernetes: {pod: {spec: {containers: [{name: app, resources: {limits: {nvidia.com/mig-1g.5gb: 1}}}]}}} | ''
        """)
    void gpus_are_hidden_from_a_pod_that_requests_none(String settings, String expected) throws Exception {
        assertThat(pod(sessions.app(settings))
                        .at("/spec/containers/1/env")
                        .valueStream()
                        .filter(it -> it.path("name").asText().equals("NVIDIA_VISIBLE_DEVICES"))
                        .map(it -> it.path("value").asText())
                        .collect(Collectors.joining(",")))
                .isEqualTo(expected);
    }

    @Test
    void an_option_overrides_an_app_that_is_named_options() {
        assertThat(KubernetesAppSchema.fragments(Map.of(
                        "apps.options.kubernetes.pod",
                        "1",
                        "apps.options.choices.size.options.large.kubernetes.pod",
                        "2")))
                .map(JsonNode::asInt)
                .containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"service: true", "seats: 10"})
    void the_sidecar_of_a_pod_with_many_users_may_use_more_memory(String setting) throws Exception {
        assertThat(pod(sessions.app(setting))
                        .at("/spec/containers/0/resources/limits/memory")
                        .asText())
                .isEqualTo("448Mi");
    }

    @Test
    void the_access_token_is_not_mounted_from_the_secret() throws Exception {
        JsonNode pod = pod(sessions.app(""));
        assertThat(pod.findValuesAsText("mountPath"))
                .contains("/carrel/start.R")
                .doesNotContain("/carrel/access-token");
        assertThat(pod.at("/spec/containers/0/command").toString()).contains("/carrel/access-token");
    }

    @Test
    void a_session_under_a_single_use_account_gets_no_home() throws Exception {
        var anonymous = PodSessions.submission(LauncherContract.newId(), sessions.app(""), Optional.empty(), List.of());
        var request = new EngineRequest(sessions.app(""), Optional.of(new AccountId("user1~0")), Purpose.INTERACTIVE);
        var manifests = new SessionManifests(
                sessions.settings(), "node", new Submission(anonymous.spec(), request, "/carrel", ""));
        assertThat(manifests.pod().findValues("persistentVolumeClaim")).isEmpty();
    }

    @Test
    void the_fragments_of_the_node_the_app_and_the_options_add_up() throws Exception {
        sessions.moreSettings =
                "pod: {spec: {nodeSelector: {a: node, b: node, c: node, d: node}, tolerations: [{key: node}]}}";
        JsonNode spec = pod(sessions.app("""
        kubernetes:
          pod:
            spec:
              nodeSelector: {b: app, c: app, d: null}
              containers:
                - name: app
                  env: [{name: HOME, valueFrom: {}}]
                  volumeMounts: [{name: home, mountPath: /data}]
        choices:
          size: {options: {large: {kubernetes: {pod: {spec: {nodeSelector: {c: option}}}}}}}
          zone: {options: {east: {kubernetes: {pod: {spec: {tolerations: [{key: option}]}}}}}}
        """).withSelection(Selection.NONE)).path("spec");
        assertThat(spec.path("nodeSelector")).isEqualTo(Json.tree(Map.of("a", "node", "b", "app", "c", "option")));
        assertThat(spec.path("tolerations").findValuesAsText("key")).containsExactly("node", "option");
        assertThat(spec.path("containers")).hasSize(2);
        assertThat(spec.at("/containers/1").findValuesAsText("mountPath")).contains("/data", "/home/_user@example.org");
        assertThat(spec.at("/containers/1/env")).contains(Json.tree(Map.of("name", "HOME", "valueFrom", Map.of())));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        pod: {metadata: {labels: {org.carrel.node: x}}}               | which Carrel sets
        pod: {metadata: {labels: {app.kubernetes.io/component: ~}}}   | which Carrel sets
        pod: {metadata: {labels: null}}                               | `labels` and `annotations`
        pod: {metadata: {name: x}}                                    | `labels` and `annotations`
        pod: {tolerations: []}                                        | `metadata` and `spec`
        pod: {spec: {restartPolicy: Always}}                          | cannot set `spec.restartPolicy`
        pod: {spec: {schedulingGates: null}}                          | must have a list
        uid: 0                                                        | from 1 to
        installation: My/Carrel                                       | Kubernetes name
        homes: {size: 10GB}                                           | such as 10Gi
        homes: {size: 1Gi, shared-claim: homes}                       | cannot be combined
        """)
    void invalid_settings_are_refused(String setting, String message) {
        sessions.moreSettings = setting;
        assertThat(sessions.settingsFile("").findings())
                .singleElement()
                .asString()
                .contains("error", message);
    }

    @Test
    void missing_and_unsupported_settings_are_named() {
        assertThat(new SettingsFixture(directory).file("""
        node: {engine: kubernetes}
        apps:
          a: {kind: jupyter, engine: kubernetes}
          b: {kind: web, engine: kubernetes, image: x, container: {network: none, volumes: [/srv], labels: {a: b}}}
        """).findings().toString())
                .contains(
                        "namespace is required",
                        "inside-image is required",
                        "a.image is required",
                        "network is not supported",
                        "volumes is not supported",
                        "labels is not supported");
    }

    @Test
    void an_app_in_the_apps_directory_cannot_change_its_pod() {
        var findings = new SettingsReport.Collector();
        var fields = (SettingsTree.Fields)
                YamlTreeParser.document("pod: {spec: {}}", "app.yaml", findings).orElseThrow();
        assertThat(new KubernetesAppSchema()
                        .readOptions(
                                new SectionReader(new KubernetesAppSchema().keys(), fields, "kubernetes", findings),
                                false))
                .isEmpty();
        assertThat(findings.report().pretty()).contains("allowed only in the settings file");
    }

    private JsonNode pod(App app) throws LaunchException {
        var submission = PodSessions.submission(
                LauncherContract.newId(),
                app,
                Optional.of(new AccountId("_user@example.org~0")),
                List.of("a$$b $(HOME)"));
        return new SessionManifests(sessions.settings(), "node", submission).pod();
    }
}
