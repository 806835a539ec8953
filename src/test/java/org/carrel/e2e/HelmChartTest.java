package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.carrel.support.engines.KubernetesCluster;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/// Checks the objects that Helm renders from the chart.
@LongScenario("kubernetes")
class HelmChartTest {
    @TempDir
    private Path temp;

    @Test
    void sessions_accept_no_connections_and_may_not_reach_link_local_addresses() throws Exception {
        JsonNode policy =
                render("").get("NetworkPolicy lab-sessions/lab-sessions").get("spec");
        assertThat(policy.get("policyTypes")).map(JsonNode::asText).containsExactly("Ingress", "Egress");
        assertThat(policy.has("ingress")).isFalse();
        assertThat(policy.at("/podSelector/matchLabels")).map(JsonNode::asText).containsExactly("lab", "session");
        assertThat(policy.findValue("except"))
                .map(JsonNode::asText)
                .contains("169.254.0.0/16", "168.63.129.16/32", "10.0.0.0/8");
    }

    @Test
    void the_autoscaler_and_drains_cannot_remove_the_portal() throws Exception {
        Map<String, JsonNode> objects = render("");
        JsonNode pod = objects.get("StatefulSet portal/lab").at("/spec/template/metadata");
        JsonNode budget = objects.get("PodDisruptionBudget portal/lab").get("spec");
        assertThat(pod.findValuesAsText("cluster-autoscaler.kubernetes.io/safe-to-evict"))
                .containsExactly("false");
        assertThat(pod.findValuesAsText("karpenter.sh/do-not-disrupt")).containsExactly("true");
        assertThat(budget.get("maxUnavailable").asInt()).isOne();
        assertThat(budget.at("/selector/matchLabels")).isEqualTo(pod.get("labels"));
    }

    @Test
    void carrel_has_rights_only_in_the_namespace_of_sessions_and_on_its_own_claims() throws Exception {
        Map<String, JsonNode> objects = render("");
        assertThat(objects.get("Role portal/lab-state").get("rules")).isEqualTo(parse("""
            - apiGroups: [""]
              resources: [persistentvolumeclaims]
              verbs: [get, patch]
              resourceNames: [state-lab-0, state-lab-1]
            """));
        assertThat(objects.keySet())
                .filteredOn(name -> name.contains("Role"))
                .containsExactlyInAnyOrder(
                        "Role lab-sessions/lab",
                        "RoleBinding lab-sessions/lab",
                        "Role portal/lab-state",
                        "RoleBinding portal/lab-state");
    }

    @Test
    void existing_secrets_replace_the_generated_key_and_the_empty_users_file() throws Exception {
        Map<String, JsonNode> objects = render("secrets: {clusterKey: our-key, users: our-users}");
        assertThat(objects.keySet()).noneMatch(name -> name.startsWith("Secret"));
        assertThat(objects.get("ConfigMap portal/lab").get("data").has("users")).isFalse();
        assertThat(objects.get("StatefulSet portal/lab").findValue("volumes").toString())
                .contains("our-key", "our-users");
    }

    @Test
    void apps_keep_their_engine_and_the_order_of_their_options() throws Exception {
        String settings =
                render("""
            settings:
              apps:
                elsewhere: {engine: slurm}
                ordered: |
                  choices: {size: {options: {small: {}, large: {}}}}
            """).get("ConfigMap portal/lab").at("/data/carrel.yaml").asText();
        JsonNode apps = parse(settings).get("apps");
        assertThat(apps.findValuesAsText("engine")).containsExactly("slurm", "kubernetes");
        assertThat(apps.findValue("options").fieldNames()).toIterable().containsExactly("small", "large");
    }

    @Test
    void the_pull_secrets_of_apps_do_not_replace_those_of_the_sidecar() throws Exception {
        Map<String, JsonNode> objects = render("""
            image: {pullSecrets: [for-carrel]}
            settings: {kubernetes: {pod: {spec: {imagePullSecrets: [{name: for-apps}]}}}}
            """);
        assertThat(objects.get("ConfigMap portal/lab").toString()).contains("for-carrel", "for-apps");
    }

    @Test
    void java_options_are_added_to_those_of_the_chart() throws Exception {
        JsonNode variables = render("extraEnv: [{name: CARREL_JAVA_OPTIONS, value: -Xmx1g}, {name: TZ, value: UTC}]")
                .get("StatefulSet portal/lab")
                .findValue("env");
        assertThat(variables.findValuesAsText("name")).containsOnlyOnce("CARREL_JAVA_OPTIONS", "TZ");
        assertThat(variables.findValuesAsText("value")).contains("-Dsun.net.inetaddr.ttl=2 -Xmx1g");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        backend-config  | Service portal/lab                      | cloud.google.com/backend-config
        safe-to-evict   | ConfigMap portal/lab                    | safe-to-evict: null
        target-type     | Ingress portal/lab                      | healthcheck-path":"/health/ready"
        createNamespace | ConfigMap portal/lab                    | uid: 1000680000
        createNamespace | StatefulSet portal/lab                  | {"fsGroupChangePolicy":"OnRootMismatch"}
        createNamespace | NetworkPolicy lab-sessions/lab-sessions | {"port":5353,"protocol":"UDP"}
        nodeSelector    | ConfigMap lab-sessions/lab-copy-homes   | kubernetes.io/arch: amd64
        """)
    void the_values_for_platforms_take_effect(String phrase, String object, String expected) throws Exception {
        String values = HelmGuide.block("helm-platforms.md", phrase);
        if (values.contains("trustedProxies")) values += "host: carrel.example.org\nsessionDomain: none";
        assertThat(render(values).get(object).toString()).contains(expected);
    }

    @Test
    void own_annotations_are_added_to_those_that_lift_the_upload_limit() throws Exception {
        Map<String, JsonNode> objects = render("""
            {host: a.example, sessionDomain: none, trustedProxies: [10.0.0.1],
             ingress: {annotations: {ours: kept}}, service: {type: NodePort}}
            """);
        assertThat(objects.get("Ingress portal/lab").toString()).contains("proxy-body-size\":\"0\"", "kept");
        assertThat(objects.get("Service portal/lab").at("/spec/type").asText()).isEqualTo("NodePort");
    }

    @Test
    void the_ingress_lists_the_content_host() throws Exception {
        Map<String, JsonNode> objects = render("""
            {host: a.example, sessionDomain: none, trustedProxies: [10.0.0.1],
             settings: {sessions: {content-host: b.example}}}
            """);
        assertThat(objects.get("Ingress portal/lab").findValuesAsText("host")).contains("a.example", "b.example");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sessions: {namespace: portal}                                    | could mount the cluster key
        settings: {kubernetes: {namespace: portal}}                      | must not change these settings
        settings: {apps: {a: {choices: {c: {options: {y: {}, x: {}}}}}}} | write the app as text
        settings: {apps: {a: "{kind: web}"}}                             | one setting on each line
        host: carrel.example.org                                         | set trustedProxies
        {host: carrel.example.org, trustedProxies: [10.0.0.1]}           | set sessionDomain
        replicaCount: 3                                                  | replicaCount
        """)
    void unusable_values_are_refused(String values, String message) {
        assertThatThrownBy(() -> render(values)).hasMessageContaining(message);
    }

    private static JsonNode parse(String yaml) {
        return new ObjectMapper().valueToTree(new Yaml().load(yaml));
    }

    /// Returns the objects by `KIND NAMESPACE/NAME`.
    private Map<String, JsonNode> render(String values) throws Exception {
        String rendered = KubernetesCluster.get()
                .helm(
                        "template",
                        "lab",
                        "src/build/chart",
                        "--namespace=portal",
                        "--set=image.repository=registry.example.org/carrel",
                        "--values=" + Files.writeString(temp.resolve("values.yaml"), values));
        Map<String, JsonNode> objects = new HashMap<>();
        for (Object document : new Yaml().loadAll(rendered)) {
            JsonNode object = new ObjectMapper().valueToTree(document);
            objects.put(
                    object.path("kind").asText() + " "
                            + object.at("/metadata/namespace").asText() + "/"
                            + object.at("/metadata/name").asText(),
                    object);
        }
        return objects;
    }
}
