package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.base.mail.Mailer;
import org.carrel.base.mail.TemporaryMailException;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.metadata.ReportEmail;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.outputs.ReportOutbox.Unsent;
import org.carrel.feature.publishing.runs.ReportLinks;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunListener;
import org.carrel.feature.publishing.service.PerAppRecords;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.web.PublishedPages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the emails about runs in the background. Each recipient's access is checked just before the email is sent.
/// Carrel's own emails contain only the title and links, because anything that a run has printed could contain a
/// secret.
public final class ReportMail implements RunListener {
    private static final int MAX_RECORDS = 50_000;
    /// Slightly less than a day, so that each failure of a daily report is reported.
    private static final Duration FAILURE_INTERVAL = Duration.ofHours(20);
    private static final Logger log = LoggerFactory.getLogger(ReportMail.class);
    /// The records are keyed by `GUID/ACCOUNT`.
    public static final RecordType<FailureNotice> TYPE = RecordType.of(
            "report-failure-notices",
            FailureNotice.class,
            BinaryOperator.maxBy(Comparator.comparing(FailureNotice::at)),
            MAX_RECORDS);

    private final Parts parts;
    private final ReportOutbox outbox;

    /// @param at when an owner was last sent an email about a failure
    public record FailureNotice(Instant at) {}

    public record Parts(
            MailQueue queue,
            Path outbox,
            URI portal,
            Reports reports,
            Subscriptions subscriptions,
            UserAddresses addresses,
            PerAppRecords<FailureNotice> notices,
            UserStatuses users,

            InstantSource time) {}

    public ReportMail(Parts parts) {
        this.parts = parts;
        outbox = new ReportOutbox(parts.outbox());
    }

    @Override
    public void finished(PublishedApp app, Run run) {
        var users = run.succeeded() ? parts.subscriptions().of(app.guid()) : app.owners();
        if (users.isEmpty()) return;
        topicOf(app, run).ifPresent(topic -> {
            // The queue drops emails when it is full, and their files must not pile up.
            if (topic.equals(run.id())) retain(email -> !email.isOfRun() || isRecorded(email));
            for (UserId user : users) add(new Unsent(app.guid(), run.version(), topic, user));
        });
    }

    /// A report's own email belongs to its run, so that a later run does not replace an alert that is still waiting.
    ///
    /// @return empty if the report suppresses the email
    private Optional<String> topicOf(PublishedApp app, Run run) {
        if (!run.succeeded()) return Optional.of(Unsent.FAILED);
        try {
            return emailOf(app, run.id()).map(it -> it.equals(ReportEmail.STANDARD) ? Unsent.UPDATED : run.id());
        } catch (TemporaryMailException _) {
            // The output is read again when the email is due.
            return Optional.of(run.id());
        }
    }

    /// @return empty if the email is suppressed, or if the output was deleted
    private Optional<ReportEmail> emailOf(PublishedApp app, String run) throws TemporaryMailException {
        OutputFiles files = parts.reports().files();
        Optional<Output> output =
                files.of(app).stream().filter(it -> it.run().equals(run)).findFirst();
        if (output.isEmpty()) return Optional.empty();
        try {
            return Optional.of(files.emailOf(output.get())).filter(it -> !it.isSuppressed());
        } catch (PublishRefusal | IOException failed) {
            throw new TemporaryMailException("could not read the report's output: " + failed.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new TemporaryMailException("reading the report's output was interrupted");
        }
    }

    private boolean isRecorded(Unsent email) {
        return parts.reports().runs().of(email.guid()).find(email.topic()).isPresent();
    }

    /// Queues the emails that were still waiting when this node stopped.
    public void resume() {
        retain(_ -> true).forEach(this::submit);
    }

    private List<Unsent> retain(Predicate<Unsent> isWanted) {
        try {
            return outbox.retainSince(parts.time().instant().minus(MailQueue.MAX_AGE), isWanted);
        } catch (IOException failed) {
            log.warn("could not read the unsent emails cause={}", failed.toString());
            return List.of();
        }
    }

    private void add(Unsent email) {
        outbox.add(email, parts.time().instant());
        submit(email);
    }

    private void submit(Unsent email) {
        MailQueue.Priority priority =
                email.topic().equals(Unsent.FAILED) ? MailQueue.Priority.NORMAL : MailQueue.Priority.BULK;
        String key = "app=%s version=%s topic=%s user=%s"
                .formatted(email.guid(), email.version(), email.topic(), email.user());
        parts.queue().submit(priority, key, mailer -> {
            send(mailer, email);
            outbox.remove(email);
        });
    }

    private void send(Mailer mailer, Unsent email) throws IOException {
        UserId user = email.user();
        // The result of a version that was replaced in the meantime is of no interest.
        Optional<PublishedApp> app = parts.reports()
                .apps()
                .find(email.guid())
                .filter(it -> it.history().live().map(AppVersion::id).equals(Optional.of(email.version())));
        Optional<MailAddress> address = parts.addresses().of(user);
        if (app.isEmpty() || address.isEmpty()) return;
        if (email.topic().equals(Unsent.FAILED)) sendFailure(mailer, app.get(), user, address.get());
        // Newer outputs have replaced this one while the email was waiting.
        else if (email.isOfRun() && !isRecorded(email))
            add(new Unsent(email.guid(), email.version(), Unsent.UPDATED, user));
        else sendOutput(mailer, app.get(), email, address.get());
    }

    private void sendOutput(Mailer mailer, PublishedApp app, Unsent email, MailAddress to) throws IOException {
        Optional<ReportEmail> content =
                email.isOfRun() ? emailOf(app, email.topic()) : Optional.of(ReportEmail.STANDARD);
        // Access is checked last, because downloading the output can take a while.
        if (content.isPresent() && isSubscribedReader(email))
            mailer.send(content.get().compose(to, new ReportLinks(parts.portal(), app)));
    }

    private boolean isSubscribedReader(Unsent email) {
        Reports reports = parts.reports();
        return parts.subscriptions().has(email.guid(), email.user())
                && reports.apps()
                        .find(email.guid())
                        .filter(app -> mayReceive(email.user(), app.audience(reports.pathMode())))
                        .isPresent();
    }

    private void sendFailure(Mailer mailer, PublishedApp app, UserId owner, MailAddress to) throws IOException {
        String key = app.guid() + "/" + parts.users().accounts().idOf(owner).value();
        Instant now = parts.time().instant();
        boolean isInformed = parts.notices()
                .get(key)
                .filter(last -> now.isBefore(last.at().plus(FAILURE_INTERVAL)))
                .isPresent();
        if (isInformed || !mayReceive(owner, Audience.only(app.owners(), Set.of()))) return;
        mailer.send(new Mail(to, "Run failed: " + app.names().displayName(), """
    A run of a report that you own has failed. Viewers still see the last good output.

    To read the error and the log, open:
    %s

    Further failures of this report in the next %d hours are shown only on that page.
    """.formatted(
                        link(PublishedPages.pathOf(app.guid())), FAILURE_INTERVAL.toHours())));
        parts.notices().map().enforce(key, _ -> new FailureNotice(now));
    }

    private boolean mayReceive(UserId user, Audience audience) {
        return AccessPolicy.mayReceiveMail(user, parts.users().of(user, Optional.empty()), audience);
    }

    private String link(String path) {
        return parts.portal().resolve(path).toString();
    }
}
