package org.carrel.auth.pam;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.carrel.auth.Authenticator.Bar;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.AuthenticatorContract;
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.ProviderCheck.Told;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.support.Await;
import org.carrel.support.MachineAccount;
import org.carrel.support.Needs;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With an account of this machine and its own PAM; services are in a directory of the test's.
@Needs(Needs.Thing.ROOT)
class PamProviderTest extends AuthenticatorContract {
    private static final String ACCOUNT = "carrel-t-pam";
    private static final ProviderId MACHINE = new ProviderId("machine");
    private static final String USUAL = """
            auth required pam_unix.so nodelay
            account required pam_unix.so
            """;
    private static final String PERMIT = """
            auth required pam_permit.so
            account required pam_permit.so
            """;

    @TempDir
    private static Path directory;

    private static MachineAccount account;
    private static PamProcess process;

    private final TestClock clock = new TestClock();

    @BeforeAll
    static void open() throws Exception {
        account = MachineAccount.open(ACCOUNT, PASSWORD, directory);
        process = PamProcess.open(service("carrel", USUAL));
    }

    @AfterAll
    static void close() throws Exception {
        if (process != null) process.close();
        if (account != null) account.close();
    }

    private static PamService service(String name, String lines) throws IOException {
        Files.writeString(directory.resolve(name), lines);
        return new PamService(name, Optional.of(directory));
    }

    @Override
    protected PasswordProvider authenticator() {
        return by(process);
    }

    private PasswordProvider by(PamProcess asked) {
        return new PamProvider(MACHINE, asked, clock);
    }

    @Override
    protected String name() {
        return ACCOUNT;
    }

    @Override
    protected String group() {
        return account.group();
    }

    private Status status(String name) throws Exception {
        return authenticator().find(new Subject(MACHINE, name), Optional.empty());
    }

    @Test
    void the_machine_spells_the_name() throws Exception {
        Credentials typed = new Credentials("Carrel-T-Pam", PASSWORD);
        assertThat(authenticator().authenticate(typed)).isInstanceOfSatisfying(Verdict.Vouched.class, vouched -> {
            assertThat(vouched.claims().username()).isEqualTo(ACCOUNT);
            assertThat(vouched.claims().subject()).isEqualTo(new Subject(MACHINE, ACCOUNT));
        });
        assertThat(authenticator().tell("Carrel-T-Pam")).isInstanceOf(Told.Somebody.class);
    }

    @Test
    void a_closed_account_lets_nobody_in_and_those_out_who_are() throws Exception {
        account.change("usermod", "--expiredate", "1970-01-02");
        try {
            assertThat(authenticator().authenticate(new Credentials(ACCOUNT, PASSWORD)))
                    .isInstanceOfSatisfying(
                            Verdict.Barred.class,
                            barred -> assertThat(barred.bar()).isEqualTo(Bar.ACCOUNT));
            assertThat(authenticator().authenticate(new Credentials(ACCOUNT, "wrong")))
                    .isInstanceOf(Verdict.Challenge.class);
            assertThat(status(ACCOUNT)).isInstanceOf(Status.Disabled.class);
        } finally {
            account.change("usermod", "--expiredate", "");
        }
        assertThat(status(ACCOUNT)).isInstanceOf(Status.Active.class);
    }

    @Test
    void an_expired_password_lets_nobody_in_and_leaves_those_who_are() throws Exception {
        account.change("chage", "--lastday", "0");
        try {
            assertThat(authenticator().authenticate(new Credentials(ACCOUNT, PASSWORD)))
                    .isInstanceOfSatisfying(
                            Verdict.Barred.class,
                            barred -> assertThat(barred.bar()).isEqualTo(Bar.PASSWORD));
            assertThat(status(ACCOUNT)).isInstanceOf(Status.Active.class);
        } finally {
            account.change("chage", "--lastday", "-1");
        }
    }

    /// A directory's accounts are gone for a moment when the service that brings them begins anew.
    @Test
    void an_account_is_deleted_when_it_stays_away() throws Exception {
        PasswordProvider provider = authenticator();
        Subject gone = new Subject(MACHINE, "carrel-t-gone");
        assertThat(provider.find(gone, Optional.empty())).isInstanceOf(Status.Unreachable.class);
        clock.advance(Duration.ofMinutes(11));
        assertThat(provider.find(gone, Optional.empty())).isInstanceOf(Status.Disabled.class);
    }

    @Test
    void passwords_of_the_system_are_not_asked_for() throws Exception {
        try (PamProcess permitting = PamProcess.open(service("open", PERMIT))) {
            PasswordProvider open = by(permitting);
            assertThat(open.authenticate(new Credentials("root", "any"))).isInstanceOf(Verdict.NotMine.class);
            assertThat(open.tell("root"))
                    .isInstanceOfSatisfying(
                            Told.Untold.class,
                            untold -> assertThat(untold.why()).contains("the account root has the UID 0"));
            assertThat(open.authenticate(new Credentials("Known-To-PAM-only", "any")))
                    .isInstanceOfSatisfying(Verdict.Vouched.class, vouched -> {
                        assertThat(vouched.claims().username()).isEqualTo("known-to-pam-only");
                        assertThat(vouched.claims().groups()).isEmpty();
                    });
        }
    }

    @Test
    void a_service_that_asks_for_codes_is_no_use() throws Exception {
        service("common-auth", "# auth required pam_oath.so\nauth required pam_google_authenticator.so nullok\n");
        try (PamProcess asking = PamProcess.open(service("codes", "@include common-auth\n" + PERMIT))) {
            assertThat(by(asking).faults())
                    .singleElement()
                    .asString()
                    .startsWith("pam_google_authenticator.so asks for a one-time code");
            service("common-auth", "auth required pam_google_authenticator.so forward_pass\n");
            assertThat(by(asking).faults()).isEmpty();
        }
    }

    @Test
    void a_service_without_a_file_is_not_any_other() throws Exception {
        service("other", PERMIT);
        try (PamProcess without = PamProcess.open(new PamService("unwritten", Optional.of(directory)))) {
            assertThat(by(without).authenticate(new Credentials(ACCOUNT, "any")))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            it -> assertThat(it.why())
                                    .startsWith("the PAM service file " + directory.resolve("unwritten")
                                            + " does not exist"));
        }
    }

    /// More of them than are asked about at once.
    @Test
    void the_wait_after_a_wrong_password_holds_up_nobody_else() throws Exception {
        List<Thread> guessers = List.of();
        try (PamProcess waiting =
                PamProcess.open(service("slow", "auth optional pam_faildelay.so delay=80000000\n" + USUAL))) {
            PasswordProvider slow = by(waiting);
            guessers = IntStream.range(0, 8)
                    .mapToObj(_ -> Thread.ofVirtual().start(() -> guess(slow)))
                    .toList();
            List<Thread> all = guessers;
            Await.until(
                    "all of them wait",
                    () -> all.stream().allMatch(guesser -> guesser.getState() == Thread.State.TIMED_WAITING));
            assertThat(slow.authenticate(new Credentials(ACCOUNT, PASSWORD))).isInstanceOf(Verdict.Vouched.class);
            assertThat(guessers).allMatch(Thread::isAlive);
        } finally {
            guessers.forEach(Thread::interrupt);
        }
    }

    private static void guess(PasswordProvider provider) {
        try {
            provider.authenticate(new Credentials(ACCOUNT, "wrong"));
        } catch (InterruptedException ended) {
            // by the test
        }
    }

    @Test
    void a_module_that_crashes_ends_one_question() throws Exception {
        Path script = Files.writeString(directory.resolve("crash"), """
                read -r password
                [ "$password" != crash ] || kill -9 $PPID
                """);
        PamService service = service(
                "crashing",
                "auth required pam_exec.so quiet expose_authtok /bin/sh " + script
                        + "\naccount required pam_permit.so\n");
        try (PamProcess crashing = PamProcess.open(service)) {
            assertThat(by(crashing).authenticate(new Credentials(ACCOUNT, "crash")))
                    .isInstanceOf(Verdict.Unreachable.class);
            assertThat(by(crashing).authenticate(new Credentials(ACCOUNT, PASSWORD)))
                    .isInstanceOf(Verdict.Vouched.class);
        }
    }

    @Test
    void a_module_that_hangs_is_given_up() throws Exception {
        Path script = Files.writeString(directory.resolve("hang"), "while kill -0 $PPID; do sleep 0.2; done\n");
        PamService service = service("hanging", "auth required pam_exec.so quiet /bin/sh " + script + "\n");
        try (PamProcess hanging = PamProcess.open(service, Duration.ofSeconds(1))) {
            for (int time = 0; time < 2; time++)
                assertThat(by(hanging).authenticate(new Credentials(ACCOUNT, PASSWORD)))
                        .isInstanceOfSatisfying(
                                Verdict.Unreachable.class,
                                it -> assertThat(it.why()).contains("process exited"));
        }
    }
}
