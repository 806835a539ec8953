package org.carrel.tools.importers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.carrel.base.yaml.JsonConverter;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.cli.conversion.ImportResult;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShinyProxyKubernetesTest {
    @TempDir
    Path directory;

    private ImportResult imported(String proxy) throws Exception {
        Path file = Files.writeString(
                directory.resolve("application.yml"), "proxy:\n  container-backend: kubernetes\n" + proxy.indent(2));
        ImportResult result = ShinyProxyImporter.read(file, Set.of());
        SettingsFixture written = new SettingsFixture(directory).file(result.settings());
        assertThat(written.findings()).singleElement().asString().contains("inside-image", "placeholder");
        assertThat(written.settings().catalog().apps()).hasSize(1);
        return result;
    }

    private ImportResult patched(String patches) throws Exception {
        return imported("specs:\n- id: a\n  container-image: x\n  kubernetes-pod-patches: |\n" + patches.indent(4));
    }

    private static JsonNode parse(String yaml) {
        return JsonConverter.convert(
                (SettingsTree.Fields) YamlTreeParser.document(yaml, "test", new SettingsReport.Collector())
                        .orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(strings = {"kind: Secret\n---\n", "kind: List\nitems:\n- kind: Secret\n-\n"})
    void imports_the_resource_of_the_operator(String before) throws Exception {
        Path file = Files.writeString(directory.resolve("shinyproxy.yaml"), before + """
                apiVersion: openanalytics.eu/v1
                kind: ShinyProxy
                metadata: {namespace: lab}
                spec:
                  fqdn: apps.lab.example
                  additionalFqdns: [old.lab.example]
                  kubernetesIngressPatches: "[]"
                  proxy: {containerBackend: kubernetes, specs: [{id: tides, containerImage: "tides:1"}]}
                """.indent(2));
        ImportResult result = ShinyProxyImporter.read(file, Set.of());
        Settings settings =
                new SettingsFixture(directory).file(result.settings()).settings();
        assertThat(settings.catalog().apps()).hasSize(1);
        assertThat(settings.http().hosts()).containsExactly("apps.lab.example", "old.lab.example");
        assertThat(result.notes().toString())
                .contains("this resource was not imported", "Carrel's ingress", "metadata.namespace");
    }

    @Test
    void converts_the_backend_and_its_apps() throws Exception {
        ImportResult result = imported("""
                kubernetes:
                  namespace: apps
                  url: https://api.example.org
                  cert-path: /etc/certificates
                  internal-networking: true
                  image-pull-policy: Always
                  image-pull-secret: one
                  image-pull-secrets: [one, two]
                  node-selector: example.org/pool=apps,fast=true
                  pod-wait-time: 600000
                specs:
                - id: a
                  container-image: x
                  container-cmd: [serve, 80]
                  container-memory-request: 512Mi
                  container-memory-limit: 2Gi
                  container-cpu-request: 500m
                  container-cpu-limit: 2
                  container-network: apps
                  container-volumes: ["/data:/data"]
                  container-env: {PASSWORD: "secretKeyRef:database:password"}
                  labels: {year: 2026, "[app.kubernetes.io/component]": mine}
                  kubernetes-additional-manifests: ["kind: Secret"]
                """);
        JsonNode settings = parse(result.settings());
        assertThat(settings.path("node")).isEqualTo(parse("engine: kubernetes"));
        assertThat(settings.path("kubernetes")).isEqualTo(parse("""
                namespace: apps
                inside-image: to-be-completed.invalid/carrel
                queue-timeout: 10m
                pod:
                  spec:
                    imagePullSecrets: [{name: one}, {name: two}]
                    nodeSelector: {example.org/pool: apps, fast: "true"}
                """));
        assertThat(settings.at("/apps/a")).isEqualTo(parse("""
                image: x
                engine: kubernetes
                container: {pull: always}
                visitors: true
                memory: 512M
                memory-limit: 2G
                cpu: 0.5
                cpu-limit: 2
                kubernetes:
                  pod:
                    metadata: {labels: {year: "2026"}}
                    spec:
                      containers:
                      - name: app
                        command: [serve, "80"]
                        env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: database, key: password}}}]
                """));
        assertThat(result.notes().toString())
                .contains(
                        "url was not",
                        "cert-path was not",
                        "kubernetes.kubeconfig",
                        "hostPath",
                        "kubectl apply",
                        "app.kubernetes.io/component")
                .doesNotContain("internal-networking");
    }

    @Test
    void patches_become_a_fragment_without_secrets_and_per_user_volumes() throws Exception {
        ImportResult result = patched("""
                - op: add
                  path: /spec/volumes
                  value:
                  - {name: data, secret: {secretName: data, defaultMode: 0440}}
                  - name: personal
                    persistentVolumeClaim:
                      claimName: #{proxy.userId}
                - op: add
                  path: /spec/containers/0/volumeMounts
                  value: [{name: data, mountPath: /data, readOnly: true}, {name: personal, mountPath: /work}]
                - {op: add, path: /spec/containers/0/env/-, value: {name: DB_PASSWORD, value: hunter2}}
                - {op: add, path: /spec/containers/0/resources/limits/nvidia.com~1gpu, value: 1}
                - {op: add, path: /spec/containers/1, value: {name: cache, image: y}}
                """);
        assertThat(parse(result.settings()).at("/apps/a/kubernetes/pod/spec")).isEqualTo(parse("""
                volumes: [{name: data, secret: {secretName: data, defaultMode: 288}}]
                containers:
                - name: app
                  volumeMounts: [{name: data, mountPath: /data, readOnly: true}]
                  resources: {limits: {nvidia.com/gpu: 1}}
                - {name: cache, image: y}
                """));
        assertThat(result.notes().toString())
                .contains("`files: true`", "the mount at /work", "Kubernetes Secret")
                .doesNotContain("hunter2");
    }

    @Test
    void a_volume_is_not_mounted_without_the_patch_that_restricts_it() throws Exception {
        ImportResult result = patched("""
                - {op: add, path: /spec/volumes/-, value: {name: all, persistentVolumeClaim: {claimName: all}}}
                - {op: add, path: /spec/containers/0/volumeMounts/-, value: {name: all, mountPath: /work}}
                - {op: add, path: /spec/containers/0/volumeMounts/0/subPath, value: "#{proxy.userId}"}
                """);
        assertThat(result.settings()).doesNotContain("/work");
        assertThat(result.notes().toString()).contains("the mount at /work was not imported");
    }

    @Test
    void a_patch_that_cannot_be_converted_is_reported_and_changes_nothing() throws Exception {
        for (String patch : List.of(
                "- {op: replace, path: /metadata/namespace, value: other}",
                "- {op: add, path: /spec/hostNetwork, value: true}",
                "- {op: remove, path: /spec/hostname}",
                "- {op: replace, path: /spec/containers/0/env/2/value, value: x}",
                "- {op: add, path: /spec/containers/7/image, value: x}",
                "- {op: add, path: nonsense, value: x}",
                "- [unclosed")) {
            ImportResult result = patched(patch);
            assertThat(parse(result.settings()).at("/apps/a").has("kubernetes"))
                    .as(patch)
                    .isFalse();
            assertThat(result.notes().toString()).as(patch).containsPattern("patch(es| for \\S+) was not imported");
        }
    }

    @Test
    void invalid_values_are_reported() throws Exception {
        assertThat(imported("""
                kubernetes: {namespace: Not_Valid, pod-wait-time: soon, node-selector: {pool: apps}}
                specs: [{id: a, container-image: x}]
                """).notes().toString())
                .contains("namespace was not", "pod-wait-time was not", "node-selector was not");
    }
}
