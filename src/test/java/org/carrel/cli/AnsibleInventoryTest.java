package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.api.NodeInfo;
import org.carrel.base.json.Json;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

class AnsibleInventoryTest {
    @Test
    void the_yaml_and_json_inventories_are_equivalent() throws IOException {
        AnsibleInventory ansibleInventory = new AnsibleInventory(
                List.of(node("n2", "up", "10.0.0.2:7444", "0.10"), node("007", "suspect", "10.0.0.7:7444", "1")),
                false);
        Map<String, Object> all = new Yaml().load(ansibleInventory.yaml());
        Map<String, Object> children = asMap(asMap(all.get("all")).get("children"));
        assertThat(children).containsOnlyKeys("carrel", "carrel_up", "carrel_suspect");
        Map<String, Object> hosts = asMap(asMap(children.get("carrel")).get("hosts"));
        assertThat(Json.readTree(Json.bytes(hosts)))
                .isEqualTo(Json.readTree(Json.bytes(ansibleInventory.list())).at("/_meta/hostvars"));
        assertThat(asMap(hosts.get("n2"))).containsEntry("carrel_version", "0.10");
        assertThat(asMap(asMap(children.get("carrel_suspect")).get("hosts"))).containsOnlyKeys("007");
    }

    @Test
    void an_empty_cluster_is_an_empty_group() {
        Map<String, Object> all = new Yaml().load(new AnsibleInventory(List.of(), false).yaml());
        assertThat(all).isEqualTo(Map.of("all", Map.of("children", Map.of("carrel", Map.of("hosts", Map.of())))));
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.7:7444,10.0.0.7", "[fd00::7]:7444,fd00::7", "n7.lab.example:7444,n7.lab.example"})
    void the_address_is_without_port_and_brackets(String address, String host) {
        assertThat(hostVariables(node("n7", "up", address, "1"))).containsEntry("ansible_host", host);
    }

    @Test
    void a_node_that_has_not_reported_has_only_address_and_state() {
        assertThat(hostVariables(node("n7", "joining", "10.0.0.7:7444", "")))
                .containsOnlyKeys("ansible_host", "carrel_state", "carrel_member_address");
    }

    @Test
    void values_reported_by_a_node_cannot_inject_templates() {
        Map<String, Object> variables =
                hostVariables(node("n7", "up", "10.0.0.7:7444", "{{ lookup('pipe', 'id') }}\n  ansible_host: evil"));
        assertThat(String.valueOf(variables.get("carrel_version"))).doesNotContain("{", "}", "'", "\n");
        assertThat(hostVariables(node("n7", "u{p", "10.0.0.7:7444", "1"))).containsEntry("carrel_state", "u_p");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n 7", "n7\nevil", "n7:", "N7", "{{x}}", "-n7", "[carrel]"})
    void rejects_an_invalid_node_name(String name) {
        List<NodeInfo> nodes = List.of(node(name, "up", "10.0.0.7:7444", "1"));
        assertThatThrownBy(() -> new AnsibleInventory(nodes, false))
                .hasMessageContaining("is not a valid node name")
                .hasMessageNotContaining("\n");
    }

    @Test
    void rejects_duplicate_node_names() {
        List<NodeInfo> nodes = List.of(node("n7", "up", "10.0.0.7:7444", "1"), node("n7", "up", "10.0.0.8:7444", "1"));
        assertThatThrownBy(() -> new AnsibleInventory(nodes, false)).hasMessageContaining("two nodes have the name n7");
    }

    private static Map<String, Object> hostVariables(NodeInfo node) {
        return new AnsibleInventory(List.of(node), false).host(node.name()).orElseThrow();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> asMap(@Nullable Object map) {
        return (Map<String, Object>) map;
    }

    private static NodeInfo node(String name, String state, String address, String version) {
        return new NodeInfo(
                name,
                version,
                state,
                Instant.EPOCH,
                1,
                40,
                0,
                0,
                1,
                2,
                3,
                4,
                5,
                6,
                7,
                8,
                "",
                List.of(),
                Map.of(),
                List.of(),
                Map.of(),
                address,
                null,
                null,
                null,
                null,
                null,
                null,
                0,
                0,
                0,
                null,
                null,
                null,
                0,
                null,
                null);
    }
}
