package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.feature.backup.age.AgeKey;
import org.carrel.support.Await;
import org.carrel.support.SmtpServer;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Follows problems from their cause to the administrator's mailbox, with the real program and its default timing. A
/// busy test machine raises alerts of its own, so each test counts only the emails about its problem.
@LongScenario("alert-mail")
class AlertMailTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(9);
    private static final String BAD_LINE = "users:4: ";
    private static final String BACKUP = "could not write a backup";

    private final SmtpServer server = new SmtpServer(Optional.empty());
    private final String settings = """
            mail: {server: "smtp://127.0.0.1:%d", from: carrel@lab.example}
            notify: {mail: [root@lab.example]}
            """.formatted(server.port());

    AlertMailTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void a_failed_backup_sends_one_email_and_one_more_when_it_works_again() throws Exception {
        String backup = "backup: {to: backups, recipient: " + AgeKey.generate().publicText() + "}";
        try (RunningCarrel carrel = RunningCarrel.up(settings + backup)) {
            Path backups = carrel.state().resolve("backups");
            Files.setPosixFilePermissions(
                    Files.createDirectories(backups), PosixFilePermissions.fromString("r-x------"));
            server.refuseOnce("DATA", "432 too many connections");
            awaitMails(BACKUP, 1);
            assertThat(metrics(carrel))
                    .contains(
                            "carrel_alerts{kind=\"backup.failed\",severity=\"error\"} 1",
                            "carrel_backup_age_seconds +Inf");

            Files.setPosixFilePermissions(backups, PosixFilePermissions.fromString("rwx------"));
            awaitMails(BACKUP, 2);
            assertRaisedAndResolvedOnce(BACKUP);
            assertThat(metrics(carrel))
                    .doesNotContain("backup.failed")
                    .containsPattern("carrel_backup_age_seconds \\d");
        }
    }

    @Test
    void a_problem_on_three_nodes_is_sent_once_even_if_the_sender_is_killed() throws Exception {
        try (LocalCluster cluster = new LocalCluster("127.0.95.", 3, _ -> "", settings)) {
            writeUsers(cluster, RunningCarrel.USERS + "zoe:not-a-hash:\n");
            awaitMails(BAD_LINE, 1);
            RunningCarrel sender = cluster.nodes().getFirst();
            Path record = sender.state().resolve("n/store/alert-notifications.jsonl");
            Await.until(
                    "the email is recorded",
                    () -> Files.exists(record) && Files.readString(record).contains(BAD_LINE));
            sender.kill9();
            sender.startAgain();
            cluster.awaitUp();
            assertThat(metrics(sender)).contains("carrel_replica_age_seconds");

            // The second problem shows that the restarted node has had the time to repeat the first.
            Files.writeString(sender.state().resolve("carrel.yaml"), "misspelled: 1\n", StandardOpenOption.APPEND);
            awaitMails("misspelled", 1);
            writeUsers(cluster, RunningCarrel.USERS);
            awaitMails(BAD_LINE, 2);
            assertRaisedAndResolvedOnce(BAD_LINE);
        }
    }

    @Test
    void a_class_list_is_mailed_in_full_despite_the_rate_limit_and_a_temporary_refusal() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up(settings)) {
            String lines = IntStream.range(0, 16)
                    .mapToObj(i -> "student" + i + "@lab.example\n")
                    .collect(Collectors.joining());
            Path list = Files.writeString(carrel.state().resolve("class.csv"), "email\n" + lines);
            server.refuseOnce("DATA", "432 too many connections");
            String output = carrel.command("user", "import", list.toString(), "--group", "stats", "--mail", "--yes")
                    .output();
            assertThat(mails("Subject: Your account")).as(output).hasSize(16);
        }
    }

    private static void writeUsers(LocalCluster cluster, String text) throws IOException {
        for (RunningCarrel node : cluster.nodes())
            Files.writeString(node.state().resolve("users"), text);
    }

    private static String metrics(RunningCarrel carrel) throws Exception {
        return carrel.send("admin", "GET", "/metrics", "").body();
    }

    private List<String> mails(String problem) {
        // Quoted-printable encoding breaks long lines.
        return server.mails().stream()
                .map(it -> it.replace("=\r\n", ""))
                .filter(it -> it.contains(problem))
                .toList();
    }

    private void awaitMails(String problem, int count) throws Exception {
        Await.until(
                count + " emails contain: " + problem,
                TIMEOUT,
                () -> mails(problem).size() >= count);
        System.out.println(mails(problem).getLast());
    }

    private void assertRaisedAndResolvedOnce(String problem) {
        assertThat(mails(problem))
                .satisfiesExactly(
                        first -> assertThat(first).containsPattern("(Error|Warning) on .*" + problem),
                        second -> assertThat(second).containsPattern("Resolved on .*" + problem));
    }
}
