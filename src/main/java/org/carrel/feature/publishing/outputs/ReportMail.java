package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.base.mail.Mailer;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.Audience;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.outputs.ReportOutbox.Unsent;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunListener;
import org.carrel.feature.publishing.service.PerAppRecords;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.web.PublishedPages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the emails about runs in the background. Each recipient's access is checked just before the email is sent.
/// An email contains only the title and links, because anything that a run has printed could contain a secret.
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
            PublishedAppStore apps,
            Subscriptions subscriptions,
            ReportAddresses addresses,
            PerAppRecords<FailureNotice> notices,
            UserStatuses users,
            boolean pathMode,
            InstantSource time) {}

    public ReportMail(Parts parts) {
        this.parts = parts;
        outbox = new ReportOutbox(parts.outbox());
    }

    @Override
    public void finished(PublishedApp app, Run run) {
        for (UserId user : run.succeeded() ? parts.subscriptions().of(app.guid()) : app.owners()) {
            Unsent email = new Unsent(app.guid(), run.version(), run.succeeded(), user);
            outbox.add(email, parts.time().instant());
            submit(email);
        }
    }

    /// Queues the emails that were still waiting when this node stopped.
    public void resume() {
        try {
            outbox.retainSince(parts.time().instant().minus(MailQueue.MAX_AGE)).forEach(this::submit);
        } catch (IOException failed) {
            log.warn("could not read the unsent emails cause={}", failed.toString());
        }
    }

    private void submit(Unsent email) {
        MailQueue.Priority priority = email.succeeded() ? MailQueue.Priority.BULK : MailQueue.Priority.NORMAL;
        String key = "app=%s version=%s user=%s".formatted(email.guid(), email.version(), email.user());
        parts.queue().submit(priority, key, mailer -> {
            send(mailer, email);
            outbox.remove(email);
        });
    }

    private void send(Mailer mailer, Unsent email) throws IOException {
        UserId user = email.user();
        // The result of a version that was replaced in the meantime is of no interest.
        Optional<PublishedApp> app = parts.apps()
                .find(email.guid())
                .filter(it -> it.history().live().map(AppVersion::id).equals(Optional.of(email.version())));
        Optional<MailAddress> address = parts.addresses().of(user);
        if (app.isEmpty() || address.isEmpty()) return;
        if (email.succeeded()) sendOutput(mailer, app.get(), user, address.get());
        else sendFailure(mailer, app.get(), user, address.get());
    }

    private void sendOutput(Mailer mailer, PublishedApp app, UserId user, MailAddress to) throws IOException {
        if (!parts.subscriptions().has(app.guid(), user) || !mayReceive(user, app.audience(parts.pathMode()))) return;
        mailer.send(new Mail(to, "Updated: " + app.names().displayName(), """
    A report that you have subscribed to was updated:
    %s

    To see earlier outputs or to unsubscribe, open:
    %s
    """.formatted(
                        link("/content/" + app.guid() + "/"), link(ReportResources.PAGE + "/" + app.guid()))));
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

    /// Sends the link with which the user confirms an address, and waits for the mail server.
    public void sendConfirmation(UserId user, MailAddress to) throws PublishRefusal, IOException {
        String link =
                link(ReportResources.PAGE + "?confirm=" + parts.addresses().request(user, to));
        try {
            parts.queue()
                    .send(new Mail(
                            to, "Confirm your address on " + parts.portal().getAuthority(), """
    The user %s wants to receive emails about reports at this address.

    If you are this user, open the link below within one day. Otherwise, ignore this email.
    %s
    """.formatted(user, link)));
        } catch (IOException failed) {
            log.warn("could not send a confirmation email user={} cause=\"{}\"", user, failed.getMessage());
            parts.addresses().allowRetry(user);
            throw new PublishRefusal(
                    503,
                    Message.of(
                            "report.mail-failed",
                            "could not send the email; check the address, or contact an administrator"));
        }
    }

    private String link(String path) {
        return parts.portal().resolve(path).toString();
    }
}
