package org.carrel.auth.pam.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Restriction;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.AuthenticatorContract;
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.ProviderCheck.UserLookup;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.auth.pam.PamService;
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

/// Tests PAM sign-in with a real system account and the system's PAM library. The PAM service files are in a temporary
/// directory.
@Needs(Needs.Thing.ROOT)
class PamProviderTest extends AuthenticatorContract {
    private static final String ACCOUNT = "carrel-t-pam";
    private static final ProviderId MACHINE = new ProviderId("machine");
    private static final String UNIX_RULES = """
            auth required pam_unix.so nodelay
            account required pam_unix.so
            """;
    private static final String PERMIT_RULES = """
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
        process = PamProcess.open(service("carrel", UNIX_RULES));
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
        return providerFor(process);
    }

    private PasswordProvider providerFor(PamProcess asked) {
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
    void uses_the_system_spelling_of_the_user_name() throws Exception {
        Credentials typed = new Credentials("Carrel-T-Pam", PASSWORD);
        assertThat(authenticator().authenticate(typed))
                .isInstanceOfSatisfying(Verdict.ExternallyAuthenticated.class, vouched -> {
                    assertThat(vouched.claims().username()).isEqualTo(ACCOUNT);
                    assertThat(vouched.claims().subject()).isEqualTo(new Subject(MACHINE, ACCOUNT));
                });
        assertThat(authenticator().lookUpUser("Carrel-T-Pam")).isInstanceOf(UserLookup.Found.class);
    }

    @Test
    void an_expired_account_cannot_sign_in_and_is_signed_out() throws Exception {
        account.change("usermod", "--expiredate", "1970-01-02");
        try {
            assertThat(authenticator().authenticate(new Credentials(ACCOUNT, PASSWORD)))
                    .isInstanceOfSatisfying(
                            Verdict.Blocked.class,
                            barred -> assertThat(barred.restriction()).isEqualTo(Restriction.ACCOUNT));
            assertThat(authenticator().authenticate(new Credentials(ACCOUNT, "wrong")))
                    .isInstanceOf(Verdict.Rejected.class);
            assertThat(status(ACCOUNT)).isInstanceOf(Status.Disabled.class);
        } finally {
            account.change("usermod", "--expiredate", "");
        }
        assertThat(status(ACCOUNT)).isInstanceOf(Status.Active.class);
    }

    @Test
    void an_expired_password_blocks_new_sign_ins_but_not_existing_ones() throws Exception {
        account.change("chage", "--lastday", "0");
        try {
            assertThat(authenticator().authenticate(new Credentials(ACCOUNT, PASSWORD)))
                    .isInstanceOfSatisfying(
                            Verdict.Blocked.class,
                            barred -> assertThat(barred.restriction()).isEqualTo(Restriction.PASSWORD));
            assertThat(status(ACCOUNT)).isInstanceOf(Status.Active.class);
        } finally {
            account.change("chage", "--lastday", "-1");
        }
    }

    /// Accounts from a directory disappear briefly while the service that provides them restarts.
    @Test
    void an_account_counts_as_deleted_only_if_it_stays_missing() throws Exception {
        PasswordProvider provider = authenticator();
        Subject gone = new Subject(MACHINE, "carrel-t-gone");
        assertThat(provider.find(gone, Optional.empty())).isInstanceOf(Status.Unreachable.class);
        clock.advance(Duration.ofMinutes(11));
        assertThat(provider.find(gone, Optional.empty())).isInstanceOf(Status.Disabled.class);
    }

    @Test
    void does_not_check_passwords_of_system_accounts() throws Exception {
        try (PamProcess permitting = PamProcess.open(service("open", PERMIT_RULES))) {
            PasswordProvider open = providerFor(permitting);
            assertThat(open.authenticate(new Credentials("root", "any"))).isInstanceOf(Verdict.UnknownUser.class);
            assertThat(open.lookUpUser("root"))
                    .isInstanceOfSatisfying(
                            UserLookup.Unavailable.class,
                            failure -> assertThat(failure.reason()).contains("the account root has the UID 0"));
            assertThat(open.authenticate(new Credentials("Known-To-PAM-only", "any")))
                    .isInstanceOfSatisfying(Verdict.ExternallyAuthenticated.class, vouched -> {
                        assertThat(vouched.claims().username()).isEqualTo("known-to-pam-only");
                        assertThat(vouched.claims().groups()).isEmpty();
                    });
        }
    }

    @Test
    void reports_a_service_that_prompts_for_a_one_time_code() throws Exception {
        service("common-auth", "# auth required pam_oath.so\nauth required pam_google_authenticator.so nullok\n");
        try (PamProcess asking = PamProcess.open(service("codes", "@include common-auth\n" + PERMIT_RULES))) {
            assertThat(providerFor(asking).findProblems())
                    .singleElement()
                    .asString()
                    .startsWith("pam_google_authenticator.so asks for a one-time code");
            service("common-auth", "auth required pam_google_authenticator.so forward_pass\n");
            assertThat(providerFor(asking).findProblems()).isEmpty();
        }
    }

    @Test
    void a_missing_service_file_does_not_fall_back_to_the_default_service() throws Exception {
        service("other", PERMIT_RULES);
        try (PamProcess without = PamProcess.open(new PamService("unwritten", Optional.of(directory)))) {
            assertThat(providerFor(without).authenticate(new Credentials(ACCOUNT, "any")))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            it -> assertThat(it.reason())
                                    .startsWith("the PAM service file " + directory.resolve("unwritten")
                                            + " does not exist"));
        }
    }

    /// The test makes more failed attempts than the PAM process checks concurrently.
    @Test
    void the_delay_after_a_wrong_password_does_not_block_other_sign_ins() throws Exception {
        List<Thread> guessers = List.of();
        try (PamProcess waiting =
                PamProcess.open(service("slow", "auth optional pam_faildelay.so delay=80000000\n" + UNIX_RULES))) {
            PasswordProvider slow = providerFor(waiting);
            guessers = IntStream.range(0, 8)
                    .mapToObj(_ -> Thread.ofVirtual().start(() -> guess(slow)))
                    .toList();
            List<Thread> all = guessers;
            Await.until(
                    "all of them wait",
                    () -> all.stream().allMatch(guesser -> guesser.getState() == Thread.State.TIMED_WAITING));
            assertThat(slow.authenticate(new Credentials(ACCOUNT, PASSWORD)))
                    .isInstanceOf(Verdict.ExternallyAuthenticated.class);
            assertThat(guessers).allMatch(Thread::isAlive);
        } finally {
            guessers.forEach(Thread::interrupt);
        }
    }

    private static void guess(PasswordProvider provider) {
        try {
            provider.authenticate(new Credentials(ACCOUNT, "wrong"));
        } catch (InterruptedException ended) {
            // The test interrupts this thread when it ends.
        }
    }

    @Test
    void a_crashing_module_fails_only_one_request() throws Exception {
        Path script = Files.writeString(directory.resolve("crash"), """
                read -r password
                [ "$password" != crash ] || kill -9 $PPID
                """);
        PamService service = service(
                "crashing",
                "auth required pam_exec.so quiet expose_authtok /bin/sh " + script
                        + "\naccount required pam_permit.so\n");
        try (PamProcess crashing = PamProcess.open(service)) {
            assertThat(providerFor(crashing).authenticate(new Credentials(ACCOUNT, "crash")))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            it -> assertThat(it.mayHaveChecked()).isTrue());
            assertThat(providerFor(crashing).authenticate(new Credentials(ACCOUNT, PASSWORD)))
                    .isInstanceOf(Verdict.ExternallyAuthenticated.class);
        }
    }

    @Test
    void a_hanging_module_times_out() throws Exception {
        Path script = Files.writeString(directory.resolve("hang"), "while kill -0 $PPID; do sleep 0.2; done\n");
        PamService service = service("hanging", "auth required pam_exec.so quiet /bin/sh " + script + "\n");
        try (PamProcess hanging = PamProcess.open(service, Duration.ofSeconds(1))) {
            for (int time = 0; time < 2; time++)
                assertThat(providerFor(hanging).authenticate(new Credentials(ACCOUNT, PASSWORD)))
                        .isInstanceOfSatisfying(
                                Verdict.Unreachable.class,
                                it -> assertThat(it.reason()).contains("process exited"));
        }
    }

    @Test
    void the_helper_has_no_library_on_its_class_path() throws Exception {
        Path command = directory.resolve("command");
        Path script = Files.writeString(directory.resolve("report"), "/bin/cat /proc/$PPID/cmdline >" + command);
        PamService service = service("reporting", "auth required pam_exec.so quiet /bin/sh " + script + "\n");
        try (PamProcess reporting = PamProcess.open(service)) {
            providerFor(reporting).authenticate(new Credentials(ACCOUNT, PASSWORD));
        }
        assertThat(Files.readString(command).split("\0"))
                .containsSequence("-cp", Path.of("target/classes").toRealPath().toString());
    }
}
