package org.carrel.feature.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand.Allocation;
import org.carrel.launch.protocol.SlurmCommand.Query;

/// A Slurm partition, as one user sees it.
/// @param fields the output of `scontrol show partition`, because sinfo does not show the permitted accounts
/// @param nodes the types of node that sinfo lists for the user
record Partition(String name, Map<String, String> fields, List<NodeType> nodes) {
    /// @param gres the generic resources, such as `gpu:a100:4(S:0-1),shard:8`
    record NodeType(SlurmJobLimits size, String gres) {
        private static final Pattern GPUS =
                Pattern.compile("(?:^|,)gpu:(?:([^:,(]+):)?(?:no_consume:)?(\\d{1,6})(?=$|[,(])");

        /// sinfo prints zeros for a partition whose nodes are hidden or not yet created, as cloud nodes can be.
        boolean isKnown() {
            return size.values().getOrDefault("cpu", 0L) > 0;
        }

        /// `RealMemory` is 1 MB unless the site sets it (slurm.conf(5)).
        boolean hasUnsetMemory() {
            return size.values().getOrDefault("mem", 0L) == 1;
        }

        boolean fits(Allocation job) {
            if (!isKnown()) return true;
            int gpus = GPUS.matcher(gres)
                    .results()
                    .filter(gpu -> job.gpuType().isEmpty() || job.gpuType().equalsIgnoreCase(gpu.group(1)))
                    .mapToInt(gpu -> Integer.parseInt(gpu.group(2)))
                    .sum();
            return size.refusal(job).isEmpty() && job.gpus() <= gpus;
        }
    }

    static List<Partition> readAll(SlurmQueries slurm) throws IOException, LaunchException, InterruptedException {
        Map<String, List<NodeType>> nodes = new HashMap<>();
        for (List<String> row : slurm.table(Query.NODES, 4))
            nodes.computeIfAbsent(row.get(0), _ -> new ArrayList<>())
                    .add(new NodeType(SlurmJobLimits.parse("", "cpu=" + row.get(1), "mem=" + row.get(2)), row.get(3)));
        List<Partition> partitions = new ArrayList<>();
        for (String line : slurm.text(Query.PARTITIONS).lines().toList()) {
            Map<String, String> fields = SlurmQueries.pairs(line, " ");
            String name = fields.get("PartitionName");
            if (name != null) partitions.add(new Partition(name, fields, nodes.getOrDefault(name, List.of())));
        }
        return partitions;
    }

    String field(String key) {
        return fields.getOrDefault(key, "");
    }

    /// sinfo omits a partition that is reserved for other Unix groups, but it also omits a hidden one.
    boolean isReservedForOthers() {
        return nodes.isEmpty()
                && field("Hidden").equals("NO")
                && !field("AllowGroups").equals("ALL");
    }

    boolean mayFit(Allocation job) {
        return nodes.isEmpty() || nodes.stream().anyMatch(node -> node.fits(job));
    }

    /// In newer versions of Slurm, permitting an account also permits its subaccounts.
    /// @param lineage the account and its ancestors, which end with `root` unless some are hidden
    boolean permitsAccount(List<String> lineage) {
        List<String> allowed = names("AllowAccounts");
        if (allowed.isEmpty()) return !names("DenyAccounts").contains(lineage.getFirst());
        return !lineage.contains("root") || !Collections.disjoint(allowed, lineage);
    }

    boolean permitsQos(String qos) {
        return names("AllowQos").isEmpty()
                ? !names("DenyQos").contains(qos)
                : names("AllowQos").contains(qos);
    }

    private List<String> names(String key) {
        return field(key).equals("ALL")
                ? List.of()
                : SlurmQueries.list(field(key).toLowerCase(Locale.ROOT));
    }
}
