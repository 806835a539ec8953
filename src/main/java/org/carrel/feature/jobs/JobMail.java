package org.carrel.feature.jobs;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.mail.Mail;
import org.carrel.cli.Formatting;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.user.UserId;

/// Writes the email about an ended job. It has neither the output nor the whole command, because both may contain
/// secrets.
record JobMail(URI portal, UserStatuses users, UserAddresses addresses) {
    private static final Pattern SCRIPT = Pattern.compile("(?i)[^=:;\n]{1,200}\\.(r|py|sh|jl|ipynb|rmd|qmd)");

    /// @param duplicates see `Session.duplicatesAmong`
    /// @return empty if the owner has stopped the job, has no address, or can no longer sign in
    Optional<Mail> about(Session job, List<SessionId> duplicates) {
        if (!(job.owner() instanceof UserId owner) || !(job.state() instanceof Ended(End end, Instant at)))
            return Optional.empty();
        if (end instanceof End.Stopped stopped && stopped.who().equals(owner.value())) return Optional.empty();
        if (!AccessPolicy.mayReceiveMail(owner, users.of(owner, job.account()), Audience.EVERYBODY))
            return Optional.empty();
        String outcome = end.isFault() ? "failed" : end instanceof End.Exited ? "finished" : "stopped";
        String text = """
                Your job has ended: %s

                Exit status: %s
                App: %s
                Time since submission: %s

                To read the log, open:

                %s
                """.formatted(
                        end.sentence(),
                        end instanceof End.Exited exited ? exited.status() : "none",
                        job.app(),
                        Formatting.duration(Duration.between(job.since(), at)),
                        portal.resolve(JobsFeature.PAGE + "?job=" + job.id()));
        String warning = duplicates.stream().map(this::describeDuplicate).collect(Collectors.joining());
        return addresses.of(owner).map(to -> new Mail(to, "Job " + outcome + ": " + titleOf(job), text + warning));
    }

    private String describeDuplicate(SessionId duplicate) {
        return "\nBecause of a network failure, the same request also started another job. Check its results too:\n\n"
                + portal.resolve(JobsFeature.PAGE + "?job=" + duplicate) + "\n";
    }

    private static String titleOf(Session job) {
        return job.job().stream()
                .flatMap(it -> it.command().stream())
                .filter(SCRIPT.asMatchPredicate())
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .findFirst()
                .orElse(job.id().value());
    }
}
