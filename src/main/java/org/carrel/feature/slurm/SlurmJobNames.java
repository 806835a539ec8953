package org.carrel.feature.slurm;

import java.util.Optional;
import java.util.regex.Matcher;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.protocol.SlurmCommand;

/// Maps sessions to jobs and back. Anyone can choose a job's name, so a job is identified by its name and its owner.
record SlurmJobNames(String installation, SystemAccountMapping accounts) {
    String of(SessionId id) {
        return "carrel-" + id + "-" + installation;
    }

    /// Returns the session, if the job has a name of this installation.
    Optional<SessionId> session(String jobName) {
        Matcher name = SlurmCommand.JOB_NAME.matcher(jobName);
        return name.matches() && name.group(2).equals(installation)
                ? Optional.of(new SessionId(name.group(1)))
                : Optional.empty();
    }

    boolean isAccountOf(UserId user, String account) {
        return accounts.assigns(user, account);
    }

    /// Returns a user for whom the starter would run commands with this system account.
    Optional<UserId> userOf(String account) {
        return accounts.userOf(account);
    }
}
