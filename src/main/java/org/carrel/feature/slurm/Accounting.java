package org.carrel.feature.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.domain.text.Message;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand.Allocation;
import org.carrel.launch.protocol.SlurmCommand.Query;

/// What Slurm's accounting database grants one user. It contains only the rules that the cluster enforces.
record Accounting(List<Association> associations, Map<String, Qos> qos) {
    private static final int MAX_ACCOUNT_DEPTH = 32;

    /// The user's membership in an account.
    /// @param lineage the account, followed by those of its ancestors that the user can see
    /// @param partition empty if the association applies to all partitions
    record Association(List<String> lineage, String partition, List<String> qos, SlurmJobLimits limits) {}

    /// A quality of service.
    record Qos(List<String> flags, SlurmJobLimits limits) {
        static final Qos UNLIMITED = new Qos(List.of(), SlurmJobLimits.NONE);

        static Qos parse(List<String> row, boolean hasLimits) {
            List<String> flags = SlurmQueries.list(row.get(1));
            SlurmJobLimits limits =
                    hasLimits ? SlurmJobLimits.parse(row.get(2), row.get(3), row.get(4)) : SlurmJobLimits.NONE;
            // Since Slurm 23.11, this flag turns the amounts into percentages of the cluster. Slurm then decides.
            return new Qos(flags, flags.contains("Relative") ? limits.withUnlimitedAmounts() : limits);
        }
    }

    /// Returns empty if the cluster accepts jobs without an association.
    static Optional<Accounting> read(SlurmQueries slurm, Map<String, String> configuration)
            throws IOException, LaunchException, InterruptedException {
        List<String> enforced = SlurmQueries.list(configuration.getOrDefault("AccountingStorageEnforce", ""));
        if (!enforced.contains("associations")) return Optional.empty();
        boolean hasLimits = enforced.contains("limits");
        String cluster = configuration.getOrDefault("ClusterName", "");
        Map<String, Qos> qos = new TreeMap<>();
        for (List<String> row : slurm.table(Query.QOS, 5)) qos.put(row.get(0), Qos.parse(row, hasLimits));
        Map<String, String> parents = new HashMap<>();
        for (List<String> row : slurm.table(Query.ACCOUNTS, 3))
            if (row.get(0).equals(cluster) && !row.get(2).isEmpty()) parents.put(row.get(1), row.get(2));
        List<Association> associations = new ArrayList<>();
        for (List<String> row : slurm.table(Query.ASSOCIATIONS, 6))
            if (row.get(0).equals(cluster))
                associations.add(new Association(
                        lineage(row.get(1), parents),
                        row.get(2),
                        enforced.contains("qos") && !row.get(3).isEmpty()
                                ? SlurmQueries.list(row.get(3))
                                : List.copyOf(qos.keySet()),
                        hasLimits ? SlurmJobLimits.parse(row.get(4), row.get(5)) : SlurmJobLimits.NONE));
        return Optional.of(new Accounting(associations, qos));
    }

    private static List<String> lineage(String account, Map<String, String> parents) {
        return Stream.iterate(account, name -> !name.isEmpty(), name -> parents.getOrDefault(name, ""))
                .limit(MAX_ACCOUNT_DEPTH)
                .toList();
    }

    Optional<Message> refusal(Allocation job, Partition partition) {
        return SlurmPolicy.unlessAnyAllows(
                SlurmMessages.NO_ACCOUNT,
                associations.stream()
                        .filter(it -> matches(job.account(), it.lineage.getFirst())
                                && matches(it.partition, partition.name()))
                        .map(it -> refusal(job, partition, it)));
    }

    private Optional<Message> refusal(Allocation job, Partition partition, Association association) {
        if (!partition.permitsAccount(association.lineage)) return Optional.of(SlurmMessages.ACCOUNT_EXCLUDED);
        return SlurmPolicy.unlessAnyAllows(
                SlurmMessages.NO_QOS,
                association.qos.stream()
                        .filter(name -> matches(job.qos(), name) && partition.permitsQos(name))
                        .map(name -> refusal(job, partition, association, qos.getOrDefault(name, Qos.UNLIMITED))));
    }

    /// The first limit that is set applies. Source: the Slurm manual, "Resource Limits", "Hierarchy".
    private Optional<Message> refusal(Allocation job, Partition partition, Association association, Qos jobQos) {
        Qos partitionQos = qos.getOrDefault(partition.field("QoS"), Qos.UNLIMITED);
        SlurmJobLimits limits = jobQos.flags.contains("OverPartQOS")
                ? jobQos.limits.orElse(partitionQos.limits)
                : partitionQos.limits.orElse(jobQos.limits);
        SlurmJobLimits maxTime = jobQos.flags.contains("PartitionTimeLimit")
                ? SlurmJobLimits.NONE
                : SlurmJobLimits.parse(partition.field("MaxTime"));
        return limits.orElse(association.limits).refusal(job).or(() -> maxTime.refusal(job));
    }

    private static boolean matches(String wanted, String name) {
        return wanted.isEmpty() || wanted.equalsIgnoreCase(name);
    }
}
