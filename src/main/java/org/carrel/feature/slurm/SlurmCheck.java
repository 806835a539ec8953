package org.carrel.feature.slurm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand.Allocation;
import org.carrel.launch.protocol.SlurmCommand.Query;
import org.carrel.server.EngineProvider;

/// Tries Slurm for `carrel check`. It submits no job, so it cannot check what is installed on the compute nodes.
final class SlurmCheck {
    private final List<String> summary = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> errors = new LinkedHashSet<>();

    private SlurmCheck() {}

    static Optional<String> accountsProblem(SystemAccountMapping accounts) {
        return accounts.isEmpty()
                ? Optional.of("Slurm jobs run under the users' own Linux accounts; set `sessions.accounts`")
                : Optional.empty();
    }

    static EngineProvider.Report run(
            SlurmSettings settings, SystemAccountMapping accounts, List<App> apps, SlurmQueries slurm)
            throws InterruptedException {
        SlurmCheck check = new SlurmCheck();
        accountsProblem(accounts).ifPresent(check.errors::add);
        if (!Files.isExecutable(Path.of(settings.carrel())))
            check.warnings.add("slurm.carrel is " + settings.carrel()
                    + ", which is not a program on this machine; make sure that the compute nodes have it");
        try {
            check.checkCluster(
                    slurm, apps.stream().flatMap(SlurmCheck::withEachOption).toList());
        } catch (IOException | LaunchException failed) {
            check.errors.add("could not query Slurm: " + failed.getMessage()
                    + "; check that Slurm is running, and that its commands are in /usr/bin or /usr/local/bin");
        }
        return new EngineProvider.Report(check.summary, List.copyOf(check.warnings), List.copyOf(check.errors));
    }

    private static Stream<App> withEachOption(App app) {
        if (app.choices().offered().isEmpty()) return Stream.of(app);
        return app.choices().offered().stream()
                .flatMap(choice -> choice.options().stream()
                        .map(option -> app.withSelection(new Selection(Map.of(choice.name(), option.name())))));
    }

    private void checkCluster(SlurmQueries slurm, List<App> apps)
            throws IOException, LaunchException, InterruptedException {
        Map<String, String> configuration = slurm.configuration();
        SlurmPolicy policy = new SlurmPolicy(
                Partition.readAll(slurm), configuration.containsKey("JobSubmitPlugins"), Optional.empty());
        summary.add("Slurm " + configuration.get("SLURM_VERSION") + ", cluster " + configuration.get("ClusterName")
                + ", partitions: "
                + policy.partitions().stream().map(Partition::name).collect(Collectors.joining(", ")));
        if (configuration.getOrDefault("PrivateData", "").contains("jobs"))
            warnings.add("Slurm hides other users' jobs (PrivateData=jobs), so Carrel runs squeue once for each user"
                    + " and cannot show the place in the queue");
        if (configuration.getOrDefault("AccountingStoreFlags", "").contains("job_script"))
            warnings.add("Slurm stores job scripts (AccountingStoreFlags=job_script), which contain the secrets of"
                    + " sessions; restrict access to the accounting database");
        for (App app : apps) checkPartition(app, policy);
        if (!configuration.getOrDefault("AccountingStorageEnforce", "").contains("associations")) return;
        checkNames(
                apps,
                "QoS",
                Allocation::qos,
                slurm.table(Query.QOS, 5).stream().map(List::getFirst).toList());
        checkNames(
                apps,
                "account",
                Allocation::account,
                slurm.table(Query.ACCOUNTS, 3).stream().map(row -> row.get(1)).toList());
    }

    private void checkPartition(App app, SlurmPolicy policy) {
        Allocation job = policy.request(SlurmOptions.allocation(app, Purpose.INTERACTIVE));
        List<Partition> candidates = policy.candidates(job).toList();
        if (candidates.isEmpty()) {
            errors.add("app " + app.id() + ": Slurm has no "
                    + (job.partition().isEmpty() ? "default partition" : "partition " + job.partition())
                    + "; set `slurm.partition` to a partition that `sinfo` lists");
            return;
        }
        String name = candidates.getFirst().name();
        if (job.memoryMib() == 0)
            warnings.add("Slurm does not know the memory of the nodes in the partition " + name
                    + ", so jobs request no memory; to reserve and limit it, set RealMemory in slurm.conf");
        if (candidates.stream().noneMatch(partition -> partition.field("State").equals("UP")))
            warnings.add("app " + app.id() + ": the partition " + name + " is not up, so its jobs cannot start now");
        // This is only a warning, because another option or a user's QoS may make the job possible.
        SlurmPolicy.unlessAnyAllows(
                        SlurmMessages.NO_PARTITION,
                        candidates.stream().map(partition -> policy.refusal(job, partition)))
                .ifPresent(reason -> warnings.add("app " + app.id() + ", partition " + name + ": " + reason
                        + "; request less, or use another partition"));
    }

    /// @param known empty if `PrivateData` hides the names
    private void checkNames(List<App> apps, String what, Function<Allocation, String> nameOf, List<String> known) {
        for (App app : apps) {
            String name = nameOf.apply(SlurmOptions.allocation(app, Purpose.INTERACTIVE));
            if (!name.isEmpty() && !known.isEmpty() && known.stream().noneMatch(name::equalsIgnoreCase))
                errors.add("app " + app.id() + ": Slurm has no " + what + " " + name
                        + "; use a name that `sacctmgr` lists");
        }
    }
}
