package org.carrel.feature.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.Closer;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.base.mail.Mailer;
import org.carrel.base.mail.TemporaryMailException;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.Selection;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.ManySessions;
import org.carrel.support.MergeLaws;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobNotifierTest {
    private static final End FAILED = new End.Exited(3, List.of("private output"));

    private final TestClock clock = new TestClock();
    private final Closer closer = new Closer();
    private final List<Mail> sent = new CopyOnWriteArrayList<>();
    private UserStatus status = new UserStatus.Active(Set.of());
    private final JobMail mail = new JobMail(
            URI.create("https://lab.example/"),
            new UserStatuses(Accounts.BY_NAME, _ -> status, () -> 0),
            user -> Optional.of(new MailAddress(user + "@lab.example")));
    private ReplicatedMap<MailClaim> claims;

    @BeforeEach
    void openStore(@TempDir Path directory) throws IOException {
        claims = closer.add(ReplicatedStore.open(directory, clock)).map(MailClaim.TYPE);
    }

    @AfterEach
    void close() {
        closer.close();
    }

    @Test
    void the_email_has_the_status_and_a_link_but_no_arguments_or_output() {
        Mail written = mailAbout(job(1, FAILED)).orElseThrow();
        assertThat(written.subject()).isEqualTo("Job failed: fit.R");
        assertThat(written.text())
                .contains("Exit status: 3", "https://lab.example/jobs?job=" + ManySessions.id(1))
                .doesNotContain("private");
    }

    @Test
    void the_email_links_to_a_duplicate_of_the_job() {
        assertThat(mail.about(job(1, FAILED), List.of(ManySessions.id(2)))
                        .orElseThrow()
                        .text())
                .contains("also started another job", "jobs?job=" + ManySessions.id(2));
    }

    @Test
    void owners_get_no_email_about_their_own_stop() {
        assertThat(mailAbout(job(1, new End.Stopped("ada")))).isEmpty();
        assertThat(mailAbout(job(1, new End.Stopped("root"))))
                .map(Mail::subject)
                .contains("Job stopped: fit.R");
    }

    @Test
    void a_disabled_user_and_a_new_user_of_the_same_name_get_no_email() {
        assertThat(mailAbout(job(1, FAILED).boundTo(Optional.of(AccountId.derived(new UserId("ben"), 0)))))
                .isEmpty();
        status = new UserStatus.Disabled();
        assertThat(mailAbout(job(1, FAILED))).isEmpty();
    }

    @Test
    void an_email_survives_a_restart_and_is_not_repeated_after_the_next_one() throws Exception {
        AtomicBoolean wasTried = new AtomicBoolean();
        Mailer down = _ -> {
            wasTried.set(true);
            throw new TemporaryMailException("down");
        };
        try (var _ = start(down, job(1, FAILED))) {
            Await.until("an attempt", wasTried::get);
        }
        try (var _ = start(sent::add, job(1, FAILED))) {
            awaitDone(1);
        }
        try (var _ = start(sent::add, job(1, FAILED), job(2, FAILED))) {
            awaitDone(2);
        }
        assertThat(sent).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void takes_over_the_email_of_a_gateway_that_is_gone() throws Exception {
        claims.update(ManySessions.id(1).value(), _ -> new MailClaim(1, "n2", clock.instant(), false));
        closer.add(start(sent::add, job(1, FAILED)));
        awaitDone(1);
        assertThat(sent).hasSize(1);
    }

    @Test
    void claims_converge() {
        MergeLaws.check(
                new MailClaim(1, "n1", Instant.EPOCH, false),
                MailClaim.TYPE.merge(),
                (claim, writer, random) -> claim.isDone() || random.nextInt(5) == 0
                        ? claim.done()
                        : new MailClaim(claim.number() + 1, writer, claim.endedAt(), false));
    }

    private Optional<Mail> mailAbout(Session job) {
        return mail.about(job, List.of());
    }

    private void awaitDone(int job) throws Exception {
        Await.until(
                "the email",
                () -> claims.get(ManySessions.id(job).value())
                        .filter(MailClaim::isDone)
                        .isPresent());
    }

    private Closer start(Mailer server, Session... history) {
        Closer process = new Closer();
        MailQueue queue = process.add(new MailQueue(server, 6000, InstantSource.system()));
        var gateways = new Gateways(FakeAgent.NODE, () -> true, new FakeAgent(1));
        process.add(new JobNotifier(
                new JobNotifier.Parts(gateways, _ -> List.of(history), claims, queue, mail, () -> {}, clock)));
        return process;
    }

    private Session job(int number, End end) {
        Job job = new Job(List.of("Rscript", "thesis/fit.R", "--password=private"), "", Duration.ofHours(1));
        Session base = ManySessions.live(number, "ada", "n1");
        return new Session(
                base.id(),
                base.key(),
                new SessionSpec(
                        job, Job.KIND, base.demand(), Selection.NONE, List.of(), Optional.empty(), Optional.empty()),
                base.node(),
                clock.instant(),
                new SessionState.Ended(end, clock.instant()),
                base.sharing(),
                Optional.empty());
    }
}
