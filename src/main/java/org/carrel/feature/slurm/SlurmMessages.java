package org.carrel.feature.slurm;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.domain.text.Message;

/// Explains Slurm's reason codes and errors to users. Source: the Slurm manual, "Job Reason Codes".
final class SlurmMessages {
    static final Message SUBMITTED = Message.of("slurm.submitted", "Slurm is scheduling your job");
    static final Message PREPARING = Message.of("slurm.preparing", "Slurm is preparing a compute node");
    static final Message UNANSWERED =
            Message.of("slurm.unanswered", "Slurm is not responding, so Carrel will keep checking your job");
    static final Message NOT_ACCEPTED = Message.of("slurm.not-accepted", "Slurm did not accept the job");
    static final Message LAUNCH_FAILED =
            Message.of("slurm.launch-failed", "Slurm could not launch the job on the compute node");
    static final Message NO_PARTITION =
            Message.of("slurm.no-partition", "the partition does not exist or is not open to you");
    static final Message NO_ACCOUNT =
            Message.of("slurm.no-account", "you are not a member of a Slurm account that allows this job");
    static final Message ACCOUNT_EXCLUDED =
            Message.of("slurm.account-excluded", "the Slurm account may not use this partition");
    static final Message NO_QOS = Message.of("slurm.no-qos", "the QoS is not available to you in this partition");
    static final Message TOO_LONG = Message.of("slurm.too-long", "the job requests more time than Slurm allows");
    static final Message TOO_LARGE =
            Message.of("slurm.too-large", "no compute node in the partition has the requested cores, memory and GPUs");
    static final Message OUTSIDE_PARTITION =
            Message.of("slurm.outside-partition", "the partition does not allow a job of this size, length or account");
    static final Message OVER_LIMIT =
            Message.of("slurm.over-limit", "the requested cores, memory or GPUs are outside your limits in Slurm");
    private static final Message PARTITION_CLOSED =
            Message.of("slurm.partition-closed", "the partition is closed at the moment");

    private static final int MAX_DETAIL_LENGTH = 400;

    /// Slurm accepts a job with one of these reasons, but never runs it. `InvalidAccount` is not listed, because it can
    /// be temporary.
    private static final List<Rule> PERMANENT = List.of(
            new Rule("PartitionTimeLimit|MaxWallDurationPerJob", TOO_LONG),
            new Rule("PartitionConfig|PartitionNodeLimit", OUTSIDE_PARTITION),
            new Rule("BadConstraints", TOO_LARGE),
            new Rule("AccountNotAllowed|account not permitted", ACCOUNT_EXCLUDED),
            new Rule("QOSNotAllowed|QOS not permitted", NO_QOS),
            new Rule("(QOS|Assoc)Max\\w+Per(Job|Node)|QOSMin|MaxMemPerLimit", OVER_LIMIT),
            new Rule("requeued.held|JobHoldMaxRequeue", LAUNCH_FAILED));

    private static final List<Rule> WAITING = List.of(
            new Rule("^(None|SchedDefer|BeginTime)$", SUBMITTED),
            new Rule("^(Prolog|Cleaning)$", PREPARING),
            new Rule("^Resources$", Message.of("slurm.busy", "all suitable compute nodes are busy")),
            new Rule("^Priority$", Message.of("slurm.priority", "other jobs have a higher priority")),
            new Rule("^Partition(Down|Inactive)", PARTITION_CLOSED),
            new Rule(
                    "Reserved for maintenance",
                    Message.of("slurm.maintenance", "the job would not finish before planned maintenance")),
            new Rule(
                    "^(ReqNodeNotAvail|NodeDown|Nodes required for job|Reservation$)",
                    Message.of("slurm.nodes-unavailable", "the suitable compute nodes are unavailable or reserved")),
            new Rule("^JobHeld", Message.of("slurm.held", "the job is on hold")),
            new Rule(
                    "MaxJobsPerUser|AssocMaxJobs",
                    Message.of("slurm.running-limit", "you are already running as many jobs as Slurm allows")),
            new Rule(
                    "^QOSMax\\w+PerUser",
                    Message.of(
                            "slurm.resource-limit", "your other jobs are using the resources that Slurm allows you")),
            new Rule(
                    "^(Assoc|QOS)Grp|^Max\\w+PerAccount",
                    Message.of("slurm.shared-limit", "your Slurm account or QoS has reached a shared limit")));

    /// These errors of sbatch prove that no job was created. After any other error, the job may exist.
    private static final List<Rule> REFUSALS = List.of(
            new Rule("Invalid account or account/partition", NO_ACCOUNT),
            new Rule("Invalid partition name|No partition specified|group not permitted", NO_PARTITION),
            new Rule("Invalid qos specification", NO_QOS),
            new Rule(
                    "Requested node configuration is not|Invalid generic resource|More processors requested",
                    TOO_LARGE),
            new Rule("Requested time limit is invalid|MaxWallDurationPerJob", TOO_LONG),
            new Rule(
                    "(Max|Grp)SubmitJob",
                    Message.of("slurm.submit-limit", "you have already submitted as many jobs as Slurm allows")),
            new Rule("Required partition not available", PARTITION_CLOSED),
            new Rule(
                    "\\(connect failure\\)",
                    Message.of("slurm.unreachable", "Slurm is not reachable; try again later")));

    /// These errors also prove it, but the explanation is in the text, which often comes from a plugin of the site.
    private static final Pattern OTHER_REFUSAL = Pattern.compile(
            "violates accounting/QOS policy|Unspecified error|Access/permission denied|failed to execute");

    private SlurmMessages() {}

    static Optional<Message> permanentReason(String reason) {
        return find(PERMANENT, reason);
    }

    static Message waitingReason(String reason) {
        return find(WAITING, reason)
                .orElseGet(() -> withDetail(Message.of("slurm.pending", "Slurm has not started the job yet"), reason));
    }

    static Optional<Message> refusal(String errors) {
        return find(REFUSALS, errors)
                .or(() -> OTHER_REFUSAL.matcher(errors).find()
                        ? Optional.of(withDetail(NOT_ACCEPTED, errors))
                        : Optional.empty());
    }

    /// Pages translate the part before the semicolon, and show the rest as it is.
    static Message withDetail(Message message, String detail) {
        String line = detail.replace("sbatch: error: ", "")
                .replaceAll("[\\p{Cc}\\s]+", " ")
                .strip();
        return line.isEmpty()
                ? message
                : message.then(Message.plain(line.substring(0, Math.min(line.length(), MAX_DETAIL_LENGTH))));
    }

    private static Optional<Message> find(List<Rule> rules, String text) {
        return rules.stream()
                .filter(rule -> rule.pattern.matcher(text).find())
                .map(Rule::message)
                .findFirst();
    }

    private record Rule(Pattern pattern, Message message) {
        Rule(String pattern, Message message) {
            this(Pattern.compile(pattern), message);
        }
    }
}
