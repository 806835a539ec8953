package org.carrel.feature.slurm;

import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.text.Message;

/// The steps of `job.sh` that can fail before `carrel inside` connects. The job's exit status names the step.
/// The statuses are below 128, because sacct subtracts 128 from higher ones.
enum SlurmJobSetupFailure {
    DIRECTORY(81, Message.of("slurm.no-directory", "the job could not write its temporary files on the compute node")),
    MODULE(82, Message.of("slurm.no-module", "an environment module could not be loaded")),
    CARREL(83, Message.of("slurm.no-carrel", "Carrel could not run on the compute node")),
    APPTAINER(84, Message.of("slurm.no-apptainer", "Apptainer is not available on the compute node")),
    NETWORK(
            85,
            Message.of("slurm.no-network", "the app needs a private network, which the compute node does not allow"));

    private static final String COMMENT_PREFIX = "carrel: ";

    final int status;
    private final Message message;

    SlurmJobSetupFailure(int status, Message message) {
        this.status = status;
        this.message = message;
    }

    static Optional<Message> explain(int status, String comment) {
        String detail = comment.startsWith(COMMENT_PREFIX) ? comment.substring(COMMENT_PREFIX.length()) : "";
        return Stream.of(values())
                .filter(failure -> failure.status == status)
                .findFirst()
                .map(failure -> SlurmMessages.withDetail(failure.message, detail));
    }
}
