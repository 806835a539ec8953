package org.carrel.launch.protocol;

import static org.carrel.domain.Require.require;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The Slurm commands that the privileged starter runs for a user. The starter builds these records from each request,
/// so their checks also protect the starter. No value can add an option or select another program.
public sealed interface SlurmCommand {
    /// Matches the name of a partition, an account, a QoS or a type of GPU.
    Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@+-]{0,63}");

    /// The starter can cancel only jobs with such a name. The groups are the session and the installation.
    Pattern JOB_NAME = Pattern.compile("carrel-([a-z2-7]{16})-([0-9a-f]{12})");

    /// @param user the name of the system account that runs the command
    List<String> argv(String user);

    default String input() {
        return "";
    }

    default Map<String, String> environment() {
        return Map.of();
    }

    /// The resources of a job. An empty name selects Slurm's default.
    /// @param memoryMib zero to leave the amount to Slurm
    record Allocation(
            String partition,
            String account,
            String qos,
            int minutes,
            int cpus,
            long memoryMib,
            String gpuType,
            int gpus) {
        public Allocation {
            for (String name : List.of(partition, account, qos, gpuType))
                if (!name.isEmpty()) Require.matching(NAME, name, "a name in Slurm");
            // To Slurm, zero means unlimited time.
            require(minutes > 0 && cpus > 0, "a job needs time and a CPU");
            require(memoryMib >= 0 && gpus >= 0, "a job's memory and GPUs must not be negative");
        }

        public Allocation withoutMemory() {
            return new Allocation(partition, account, qos, minutes, cpus, 0, gpuType, gpus);
        }
    }

    /// @param script commands for a bash login shell. They contain the session's secret
    record Submit(String jobName, Allocation allocation, String script) implements SlurmCommand {
        public static final int MAX_SCRIPT_BYTES = 900 * 1024;

        public Submit {
            Require.matching(JOB_NAME, jobName, "a job name");
            require(
                    script.getBytes(StandardCharsets.UTF_8).length <= MAX_SCRIPT_BYTES,
                    "the startup files and environment variables are too large for a job script");
            require(script.indexOf('\0') < 0, "a job script must not contain a NUL byte");
        }

        @Override
        public List<String> argv(String user) {
            List<String> argv = new ArrayList<>(List.of(
                    "sbatch",
                    "--parsable",
                    "--no-requeue",
                    "--export=NONE",
                    "--propagate=NONE",
                    "--ignore-pbs",
                    "--nodes=1",
                    "--ntasks=1",
                    "--chdir=/",
                    "--output=/dev/null",
                    "--job-name=" + jobName,
                    "--time=" + allocation.minutes,
                    "--cpus-per-task=" + allocation.cpus));
            // `--mem=0` would request all of a node's memory.
            if (allocation.memoryMib > 0) argv.add("--mem=" + allocation.memoryMib + "M");
            if (!allocation.partition.isEmpty()) argv.add("--partition=" + allocation.partition);
            if (!allocation.account.isEmpty()) argv.add("--account=" + allocation.account);
            if (!allocation.qos.isEmpty()) argv.add("--qos=" + allocation.qos);
            String type = allocation.gpuType.isEmpty() ? "" : allocation.gpuType + ":";
            if (allocation.gpus > 0) argv.add("--gres=gpu:" + type + allocation.gpus);
            return argv;
        }

        /// sbatch stops reading `#SBATCH` options at the first command, so the script cannot add options either.
        @Override
        public String input() {
            return "#!/bin/bash -l\nset +eu\n" + script;
        }

        @Override
        public String toString() {
            return "Submit[" + jobName + "]";
        }
    }

    /// Cancels a job by name, because its number is unknown if the answer of sbatch was lost.
    record Cancel(String jobName) implements SlurmCommand {
        public Cancel {
            Require.matching(JOB_NAME, jobName, "a job name");
        }

        @Override
        public List<String> argv(String user) {
            return List.of("scancel", "--user=" + user, "--name=" + jobName);
        }
    }

    /// Lists jobs by priority, including those that ended in the last few minutes.
    /// @param marker a random word that becomes the second column. Any user can put line breaks into a job's name
    ///     or comment, so only lines with this word are rows
    record ListJobs(boolean isOwnOnly, String marker) implements SlurmCommand {
        public ListJobs {
            Require.matching(NAME, marker, "a row marker");
        }

        @Override
        public List<String> argv(String user) {
            List<String> argv =
                    new ArrayList<>(List.of("squeue", "--noheader", "--all", "--states=all", "--sort=-p,i"));
            if (isOwnOnly) argv.add("--user=" + user);
            return argv;
        }

        /// This variable replaces `--Format`, because other users of this machine could read the marker in an argument.
        @Override
        public Map<String, String> environment() {
            return Map.of(
                    "SQUEUE_FORMAT2",
                    "JobID:0|" + marker + "|,UserName:0|,State:0|,Partition:0|,StartTime:0|,EndTime:0|,"
                            + "exit_code:0|,Reason:0|,Name:0|,Comment:0");
        }
    }

    /// Asks the accounting database about a job that the controller has forgotten.
    /// @param hours how far back to search
    record History(String jobName, int hours) implements SlurmCommand {
        public History {
            Require.matching(JOB_NAME, jobName, "a job name");
            require(hours > 0, "the search period must be at least one hour");
        }

        @Override
        public List<String> argv(String user) {
            return List.of(
                    "sacct",
                    "--noheader",
                    "--parsable2",
                    "--allocations",
                    "--user=" + user,
                    "--name=" + jobName,
                    "--starttime=now-" + hours + "hours",
                    "--format=State,ExitCode");
        }
    }

    /// The queries about what the cluster offers.
    enum Query implements SlurmCommand {
        CONFIGURATION,
        PARTITIONS,
        /// Omits hidden partitions, and partitions that are reserved for other Unix groups.
        NODES,
        ASSOCIATIONS,
        ACCOUNTS,
        QOS;

        @Override
        public List<String> argv(String user) {
            return switch (this) {
                case CONFIGURATION -> List.of("scontrol", "show", "config");
                case PARTITIONS -> List.of("scontrol", "--all", "--oneliner", "show", "partition");
                case NODES -> List.of("sinfo", "--noheader", "--exact", "--format=%R|%c|%m|%G");
                case ASSOCIATIONS ->
                    List.of(
                            "sacctmgr",
                            "-nP",
                            "show",
                            "assoc",
                            "user=" + user,
                            "format=Cluster,Account,Partition,QOS,MaxWall,MaxTRES");
                case ACCOUNTS ->
                    List.of("sacctmgr", "-nP", "show", "assoc", "user=", "format=Cluster,Account,ParentName");
                case QOS -> List.of("sacctmgr", "-nP", "show", "qos", "format=Name,Flags,MaxWall,MaxTRES,MaxTRESPU");
            };
        }
    }
}
