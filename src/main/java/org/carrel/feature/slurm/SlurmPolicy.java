package org.carrel.feature.slurm;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.text.Message;
import org.carrel.feature.slurm.Partition.NodeType;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand.Allocation;

/// Decides whether a user's job could ever run. Slurm accepts many jobs that cannot, even with `--test-only`.
///
/// In doubt, a job is allowed. Its reason in the queue then ends the session within seconds, whereas a wrong refusal
/// would leave the user no way to run it.
/// @param hasSubmitPlugin whether the site may move a job that names no partition out of the default partition
record SlurmPolicy(List<Partition> partitions, boolean hasSubmitPlugin, Optional<Accounting> accounting) {
    static SlurmPolicy read(SlurmQueries slurm) throws IOException, LaunchException, InterruptedException {
        Map<String, String> configuration = slurm.configuration();
        return new SlurmPolicy(
                Partition.readAll(slurm),
                configuration.containsKey("JobSubmitPlugins"),
                Accounting.read(slurm, configuration));
    }

    /// Returns the resources to request. Slurm refuses a request for memory if the job can run only on nodes whose
    /// memory is not configured. The nodes of a hidden partition are assumed to be like the visible nodes.
    Allocation request(Allocation wanted) {
        List<NodeType> own = knownNodes(candidates(wanted));
        List<NodeType> nodes = own.isEmpty()
                ? knownNodes(partitions.stream())
                : own.stream().filter(node -> node.fits(wanted.withoutMemory())).toList();
        return !nodes.isEmpty() && nodes.stream().allMatch(NodeType::hasUnsetMemory) ? wanted.withoutMemory() : wanted;
    }

    private static List<NodeType> knownNodes(Stream<Partition> partitions) {
        return partitions
                .flatMap(it -> it.nodes().stream())
                .filter(NodeType::isKnown)
                .toList();
    }

    Optional<Message> refusal(Allocation wanted) {
        if (partitions.isEmpty()) return Optional.empty();
        Allocation job = request(wanted);
        return unlessAnyAllows(
                SlurmMessages.NO_PARTITION,
                candidates(job)
                        .filter(partition -> !partition.isReservedForOthers())
                        .map(partition -> refusal(job, partition)));
    }

    Stream<Partition> candidates(Allocation job) {
        return partitions.stream()
                .filter(partition -> job.partition().isEmpty()
                        ? hasSubmitPlugin || partition.field("Default").equals("YES")
                        : partition.name().equals(job.partition()));
    }

    Optional<Message> refusal(Allocation job, Partition partition) {
        if (!partition.mayFit(job)) return Optional.of(SlurmMessages.TOO_LARGE);
        return accounting.isPresent()
                ? accounting.get().refusal(job, partition)
                : SlurmJobLimits.parse(partition.field("MaxTime")).refusal(job);
    }

    /// Returns the first refusal, unless one of the alternatives has none.
    /// @param ifNone the refusal if there are no alternatives
    static Optional<Message> unlessAnyAllows(Message ifNone, Stream<Optional<Message>> refusals) {
        return refusals.reduce((first, next) -> next.isEmpty() ? next : first).orElse(Optional.of(ifNone));
    }
}
