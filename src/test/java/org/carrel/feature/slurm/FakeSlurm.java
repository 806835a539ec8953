package org.carrel.feature.slurm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmCommand.Allocation;
import org.carrel.launch.protocol.SlurmCommand.Query;
import org.carrel.launch.protocol.SlurmRunner;

/// Answers as Slurm 22.05 does in the cluster of `src/test/engines`, but runs no script. `SlurmContract` tests both.
final class FakeSlurm implements SlurmRunner {
    private static final Map<String, List<String>> ACCOUNTS = Map.of(
            "user1",
            List.of("lab", "course"),
            "user2",
            List.of("lab"),
            "user3",
            List.of("lab"),
            "user4",
            List.of("course"));

    enum Controller {
        UP,
        DOWN,
        PAUSED
    }

    static final class Job {
        final String user;
        final String name;
        final Allocation allocation;
        String state = "PENDING";
        String reason = "None";
        int waitStatus;
        Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        boolean isForgotten;

        Job(String user, String name, Allocation allocation) {
            this.user = user;
            this.name = name;
            this.allocation = allocation;
        }

        String partition() {
            return allocation.partition().isEmpty() ? "short" : allocation.partition();
        }

        boolean isActive() {
            return state.equals("PENDING") || state.equals("RUNNING");
        }
    }

    final List<SlurmCommand> commands = Collections.synchronizedList(new ArrayList<>());
    final Map<Query, String> overrides = new ConcurrentHashMap<>();
    volatile Controller controller = Controller.UP;
    volatile boolean hidesJobs;
    volatile int nodeMemoryMib = 4000;
    private final List<Job> jobs = new ArrayList<>();

    @Override
    public Output run(SlurmCommand command) throws IOException {
        return runAs(new UserId("carrel"), command);
    }

    @Override
    public synchronized Output runAs(UserId owner, SlurmCommand command) throws IOException {
        commands.add(command);
        String user = owner.value();
        Controller state = controller;
        if (state != Controller.UP) {
            String error = state == Controller.DOWN
                    ? "Unable to contact slurm controller (connect failure)"
                    : "Socket timed out on send/recv operation";
            if (!(command instanceof SlurmCommand.Submit submit))
                return new Output(1, "", "slurm_load_jobs error: " + error + "\n");
            if (state == Controller.PAUSED) submit(user, submit);
            return refused(error);
        }
        return switch (command) {
            case SlurmCommand.Submit submit -> submit(user, submit);
            case SlurmCommand.Cancel(var name) -> {
                named(name)
                        .filter(job -> job.user.equals(user) && job.isActive())
                        .forEach(job -> job.state = "CANCELLED");
                yield new Output(0, "", "");
            }
            case SlurmCommand.ListJobs(var isOwnOnly, var marker) ->
                lines(jobs.stream()
                        .filter(job -> !job.isForgotten && (job.user.equals(user) || !(isOwnOnly || hidesJobs)))
                        .map(job -> row(job, marker)));
            case SlurmCommand.History(var name, var _) ->
                lines(named(name)
                        .filter(job -> job.user.equals(user))
                        .map(job -> job.state.replace("CANCELLED", "CANCELLED by 0") + "|" + (job.waitStatus >> 8) + ":"
                                + (job.waitStatus & 0x7f)));
            case Query query ->
                lines(overrides.getOrDefault(query, answer(user, query)).lines());
        };
    }

    private Output submit(String user, SlurmCommand.Submit submit) {
        Allocation wanted = submit.allocation();
        Job job = new Job(user, submit.jobName(), wanted);
        List<String> accounts = ACCOUNTS.getOrDefault(user, List.of());
        if (!Set.of("short", "long", "closed").contains(job.partition()))
            return refused("Invalid partition name specified");
        if (accounts.isEmpty() || !(wanted.account().isEmpty() || accounts.contains(wanted.account())))
            return refused("Invalid account or account/partition combination specified");
        if (!qos(user).contains(wanted.qos())) return refused("Invalid qos specification");
        if (wanted.memoryMib() > nodeMemoryMib
                || wanted.gpus() > 2
                || !wanted.gpuType().isEmpty()) return refused("Requested node configuration is not available");
        if (wanted.qos().equals("single") && activeInSingle() >= 2)
            return new Output(
                    1,
                    "",
                    "sbatch: error: QOSMaxSubmitJobPerUserLimit\n"
                            + refused(
                                            "Job violates accounting/QOS policy (job submit limit, user's size and/or time limits)")
                                    .errors());
        job.reason = reason(job, wanted.account().isEmpty() ? accounts.getFirst() : wanted.account());
        if (job.reason.equals("None")) job.state = "RUNNING";
        if (job.reason.matches("Resources|Priority")) job.start = job.start.plusSeconds(3600);
        jobs.add(job);
        return new Output(0, jobs.size() + "\n", "");
    }

    private String reason(Job job, String account) {
        Allocation wanted = job.allocation;
        if (job.partition().equals("closed")) return "PartitionDown";
        if (job.partition().equals("long") && !account.equals("lab"))
            return "Job's account not permitted to use this partition (long allows lab not " + account + ")";
        if (wanted.minutes() > (job.partition().equals("short") ? 120 : 2880)) return "PartitionTimeLimit";
        if (wanted.cpus() > 4) return "PartitionConfig";
        if (wanted.qos().equals("single") && wanted.minutes() > 30) return "QOSMaxWallDurationPerJobLimit";
        if (wanted.qos().equals("single") && activeInSingle() > 0) return "QOSMaxJobsPerUserLimit";
        List<Job> others = jobs.stream()
                .filter(it -> it.isActive() && it.partition().equals(job.partition()))
                .toList();
        if (others.stream().anyMatch(it -> it.reason.equals("Resources"))) return "Priority";
        int used = others.stream()
                .filter(it -> it.state.equals("RUNNING"))
                .mapToInt(it -> it.allocation.cpus())
                .sum();
        return used + wanted.cpus() > (job.partition().equals("short") ? 8 : 4) ? "Resources" : "None";
    }

    private long activeInSingle() {
        return jobs.stream()
                .filter(job -> job.isActive() && job.allocation.qos().equals("single"))
                .count();
    }

    private String row(Job job, String marker) {
        boolean hasTimes = !job.state.equals("PENDING") || job.reason.matches("Resources|Priority");
        String times = hasTimes
                ? (job.start + "|" + job.start.plusSeconds(job.allocation.minutes() * 60L)).replace("Z", "")
                : "N/A|N/A";
        return "%d|%s|%s|%s|%s|%s|%d|%s|%s|(null)"
                .formatted(
                        jobs.indexOf(job) + 1,
                        marker,
                        job.user,
                        job.state,
                        job.partition(),
                        times,
                        job.waitStatus,
                        job.reason,
                        job.name);
    }

    private String answer(String user, Query query) throws IOException {
        return switch (query) {
            case CONFIGURATION -> """
                AccountingStorageEnforce = associations,limits,qos
                ClusterName             = test
                JobSubmitPlugins        = (null)
                PrivateData             = %s
                SLURM_VERSION           = 22.05.8""".formatted(hidesJobs ? "jobs" : "none");
            case PARTITIONS -> Files.readString(Path.of("src/test/resources/feature/slurm/partitions.txt"));
            case NODES -> """
                short|4|%1$d|(null)
                short|4|%1$d|gpu:2
                long|4|%1$d|gpu:2
                closed|4|%1$d|(null)
                closed|4|%1$d|gpu:2""".formatted(nodeMemoryMib);
            case ASSOCIATIONS ->
                lines(ACCOUNTS.getOrDefault(user, List.of()).stream()
                                .map(account -> "test|" + account + "||" + qos(user) + "||"))
                        .text();
            case ACCOUNTS -> "test|root|\ntest|course|root\ntest|lab|root";
            case QOS -> "normal||||\nsingle||00:30:00||";
        };
    }

    synchronized void change(String name, Consumer<Job> change) {
        named(name).forEach(change);
    }

    void set(String name, String state, String reason, int waitStatus) {
        change(name, job -> {
            job.state = state;
            job.reason = reason;
            job.waitStatus = waitStatus;
        });
    }

    synchronized long activeJobs(SessionId id) {
        return jobs.stream()
                .filter(job -> job.isActive() && job.name.contains(id.value()))
                .count();
    }

    private Stream<Job> named(String name) {
        return jobs.stream().filter(job -> job.name.equals(name));
    }

    private static String qos(String user) {
        return user.equals("user1") ? "normal,single" : "normal";
    }

    private static Output lines(Stream<String> lines) {
        return new Output(0, lines.map(line -> line + "\n").collect(Collectors.joining()), "");
    }

    private static Output refused(String error) {
        return new Output(1, "", "sbatch: error: Batch job submission failed: " + error + "\n");
    }
}
