package org.carrel.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.api.NodeInfo;
import org.carrel.base.json.Json;

/// An Ansible inventory of the cluster's nodes. The group `carrel` contains all nodes, and groups such as `carrel_up`
/// contain the nodes in one state. Sources: Ansible, "Developing dynamic inventory" and "Organizing host and group
/// variables".
///
/// Ansible evaluates braces in a variable as a template on the administrator's machine. Values that nodes report are
/// therefore restricted to safe characters.
final class AnsibleInventory {
    static final String ALL = "carrel";

    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
    private static final Pattern UNSAFE_CHARACTER = Pattern.compile("[^A-Za-z0-9._:%@,+ \\[\\]-]");
    private static final int MAX_VALUE_LENGTH = 256;

    private final Map<String, Map<String, Object>> hosts = new TreeMap<>();
    private final Map<String, List<String>> groups = new TreeMap<>();

    /// @param isLocal whether the inventory is used on the machine that provided the node list
    /// @throws IllegalArgumentException if a node name is invalid or occurs twice
    AnsibleInventory(List<NodeInfo> nodes, boolean isLocal) {
        groups.put(ALL, new ArrayList<>());
        nodes.stream()
                .map(node -> hostEntry(node, isLocal))
                .sorted(Map.Entry.comparingByKey())
                .forEach(host -> {
                    if (hosts.put(host.getKey(), host.getValue()) != null)
                        throw new IllegalArgumentException("two nodes have the name " + host.getKey());
                    String state = String.valueOf(host.getValue().get("carrel_state"));
                    groups.get(ALL).add(host.getKey());
                    groups.computeIfAbsent(group(state), _ -> new ArrayList<>()).add(host.getKey());
                });
    }

    /// Returns the output of a dynamic inventory for `--list`.
    Map<String, Object> list() {
        Map<String, Object> list = new LinkedHashMap<>();
        groups.forEach((group, members) -> list.put(group, Map.of("hosts", members)));
        list.put("_meta", Map.of("hostvars", hosts));
        return list;
    }

    /// Returns the output of a dynamic inventory for `--host NAME`, or empty if there is no such node.
    Optional<Map<String, Object>> host(String name) {
        return Optional.ofNullable(hosts.get(name));
    }

    /// Returns a static inventory. Names are quoted, because YAML would not read names such as `007` or `no` as
    /// strings. Values are written as JSON, which is a subset of YAML.
    String yaml() {
        StringBuilder yaml = new StringBuilder("all:\n  children:\n");
        groups.forEach((group, members) -> {
            yaml.append("    ").append(group).append(":\n      hosts:");
            yaml.append(members.isEmpty() ? " {}\n" : "\n");
            for (String member : members) {
                yaml.append("        \"").append(member).append("\":\n");
                if (!group.equals(ALL)) continue;
                hosts.getOrDefault(member, Map.of())
                        .forEach((key, value) -> yaml.append("          " + key + ": " + Json.text(value) + "\n"));
            }
        });
        return yaml.toString();
    }

    private static Map.Entry<String, Map<String, Object>> hostEntry(NodeInfo node, boolean isLocal) {
        if (!NAME.matcher(node.name()).matches())
            throw new IllegalArgumentException("\"" + Formatting.clean(node.name()) + "\" is not a valid node name");
        return Map.entry(node.name(), variables(node, isLocal));
    }

    /// Returns the host variables. A node that has not reported its details yet has only an address and a state.
    private static Map<String, Object> variables(NodeInfo node, boolean isLocal) {
        Map<String, Object> variables = new LinkedHashMap<>();
        String address = node.address();
        if (address != null) variables.put("ansible_host", sanitize(hostOf(address)));
        else if (isLocal) variables.put("ansible_connection", "local");
        variables.put("carrel_state", sanitize(node.state()));
        if (address != null) variables.put("carrel_member_address", sanitize(address));
        if (node.version().isEmpty()) return variables;
        variables.put("carrel_version", sanitize(node.version()));
        variables.put("carrel_since", node.since().toString());
        variables.put("carrel_sessions", node.sessions());
        variables.put("carrel_max_sessions", node.maxSessions());
        variables.put("carrel_capacity_memory_bytes", node.capacityMemoryBytes());
        variables.put("carrel_capacity_cpu_millis", node.capacityCpuMillis());
        variables.put("carrel_memory_total_bytes", node.memoryTotalBytes());
        variables.put("carrel_isolation", sanitize(node.isolation()));
        return variables;
    }

    /// Extracts the host from `host:port`, and removes the brackets around an IPv6 address.
    private static String hostOf(String address) {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /// Returns the Ansible group name for a node state, such as `carrel_up`. Ansible allows only letters, digits
    /// and `_`. Other characters, which a future state may contain, become `_`.
    private static String group(String state) {
        return ALL + "_" + state.replaceAll("[^A-Za-z0-9_]", "_");
    }

    private static String sanitize(String text) {
        String clean = UNSAFE_CHARACTER.matcher(text).replaceAll("_");
        return clean.substring(0, Math.min(MAX_VALUE_LENGTH, clean.length()));
    }
}
