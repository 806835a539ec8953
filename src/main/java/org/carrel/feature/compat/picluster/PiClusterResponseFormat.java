package org.carrel.feature.compat.picluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.feature.compat.picluster.PiClusterNodes.NodeEntry;

/// The JSON response formats of the Raspberry Pi cluster compatibility API.
public enum PiClusterResponseFormat {
    /// The default format, which earlier Carrel releases also use.
    CARREL,
    /// The format that the original scripts read. Source: Serli/Cluster-PaaS-RPi, `visualisation/app/api.js`.
    ORIGINAL;

    private static final double MIB = 1024 * 1024;

    private record Services(String ip, List<String> services) {}

    /// A node's load in Carrel's format. CPU and memory usage are percentages of the whole machine.
    private record Load(
            double cpu,
            double ram,
            @JsonProperty("load_averages") List<Double> loadAverages) {
        static Load of(NodeFacts facts) {
            MachineReading machine = facts.machine();
            long totalBytes = machine.memoryTotalBytes();
            double ram = totalBytes == 0 ? 0 : 100.0 * machine.memoryUsedBytes() / totalBytes;
            return new Load(rounded(machine.cpuPercent()), rounded(ram), List.of(machine.load1()));
        }
    }

    /// A node's load in the original format. Memory is in MiB, and `cpus` is the CPU usage from 0 to 1.
    private record OriginalLoad(
            String ip,
            String name,
            int countCPUs,
            double freemem,
            double totalmem,
            double cpus,
            double loadavg1,
            double loadavg5,
            double loadavg15) {
        static OriginalLoad of(NodeEntry node) {
            NodeFacts facts = node.facts();
            MachineReading machine = facts.machine();
            // Report at least one core, because the original scripts divide by this number.
            int cores = Math.max(1, Math.ceilDiv(facts.capacity().total().cpuMillis(), 1000));
            // Nodes exchange only the one-minute load average.
            double load = machine.load1();
            return new OriginalLoad(
                    node.ip(),
                    facts.name().value(),
                    cores,
                    (machine.memoryTotalBytes() - machine.memoryUsedBytes()) / MIB,
                    machine.memoryTotalBytes() / MIB,
                    machine.cpuPercent() / 100,
                    load,
                    load,
                    load);
        }
    }

    Object alive(List<NodeEntry> nodes) {
        return switch (this) {
            case CARREL -> addresses(nodes);
            case ORIGINAL -> Map.of("alivePeers", addresses(nodes));
        };
    }

    Object monitoring(List<NodeEntry> nodes) {
        return switch (this) {
            case CARREL -> {
                Map<String, Load> byAddress = new TreeMap<>();
                nodes.forEach(node -> byAddress.put(node.ip(), Load.of(node.facts())));
                yield byAddress;
            }
            case ORIGINAL -> Map.of("res", nodes.stream().map(OriginalLoad::of).toList());
        };
    }

    Object runningService(List<NodeEntry> nodes) {
        return switch (this) {
            case CARREL ->
                nodes.stream()
                        .map(node -> new Services(node.ip(), node.services()))
                        .toList();
            case ORIGINAL -> Map.of("res", addresses(nodes));
        };
    }

    /// Returns the response to adding or removing a service.
    /// @param services all services of this node after the change
    Object changedService(String service, String ip, List<String> services) {
        return switch (this) {
            case CARREL -> new Services(ip, services);
            case ORIGINAL -> Map.of("service", service);
        };
    }

    private static List<String> addresses(List<NodeEntry> nodes) {
        return nodes.stream().map(NodeEntry::ip).toList();
    }

    private static double rounded(double percent) {
        return Math.round(percent * 10) / 10.0;
    }
}
