package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RunningRelease.DIRECTORY;
import static org.carrel.e2e.StoredState.JSON;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.compatibility.RecordTypes;
import org.carrel.compatibility.RecordedRelease;
import org.carrel.server.host.StateDirectory;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Slapd;
import org.carrel.support.SmtpServer;
import org.carrel.support.ec2.FakeEc2;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Starts a released version, stores one of everything that it can store, and keeps its state directory, its backup
/// and the requests that show each item. The `…Samples` classes create the items.
@LongScenario("record-release")
@Needs({
    Thing.ROOT,
    Thing.PERL,
    Thing.FAKETIME,
    Thing.R,
    Thing.GIT,
    Thing.RSYNC,
    Thing.PEBBLE,
    Thing.SLAPD,
    Thing.JUPYTER
})
class StoredStateRecorder {
    /// A copy of the program, which every start makes again.
    private static final String STARTER_CODE = "n/starter-code";

    private static final int INCOMPLETE_BACKUP = 5;
    private static final String FILES = "files: true, ";
    private static final String WRITE = "echo " + StoredState.HOME_FILE_TEXT;
    private static final String SETTINGS = """
            state-directory: n
            run-directory: r
            node: {name: n1}
            homes: {disk: 1G, replicas: {every: 5s, free-percent: 0}}
            teaching: {users: [admin]}
            publishing: {visitors: true, cran: %1$s/packages, pypi: %1$s/packages}
            apps:
            """.formatted(DIRECTORY)
            + app("writer", FILES, WRITE + " | tee ~/notes.txt ~/group-folders/team/notes.txt")
            + app("reader", FILES, "cat ~/notes.txt")
            + app("reader-data", FILES, "cat ~/group-folders/data/notes.txt")
            + app(
                    "reader-storage",
                    "storage: true, ",
                    "cd $CARREL_DATA_DIR; cat notes.txt || " + WRITE + " > notes.txt")
            + app("lab", FILES, "true")
            + app("broken", "", "exit 1")
            + "  notebook: {kind: jupyter}\n"
            + app("branch", "source: " + DIRECTORY + "/repository, branch: main, ", "true");
    private static final String FOLDERS = """
            folders:
              data: {groups: [lab]}
              team: {groups: [lab], writable: true, node: n1}
            """;
    /// The recorded settings file lacks these settings. They name servers that run only during the recording, and a
    /// group folder that is deleted later.
    private static final String TEMPORARY_SETTINGS = """
              cloud: {pool: cloud}
            mail: {server: 'smtp://127.0.0.1:%d', from: carrel@lab.example}
            notify: {mail: [admins@lab.example]}
            pools:
              cloud: {image: ami-1, type: t3.large, region: eu-west-1, lag: 10s, endpoint: '%s', web: %d, agent: %d}
            sign-in:
              file: users
              providers: {lab: {kind: ldap, servers: ['%s'], insecure: true, base: '%s'}}
            """ + FOLDERS + "  retired: {groups: [lab], writable: true}\n";

    private final RunningRelease release = new RunningRelease();
    private final RunningCarrel carrel = release.carrel;

    StoredStateRecorder() throws Exception {}

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void record_a_release(@TempDir Path ldapFiles) throws Exception {
        RecordedRelease recording = RecordedRelease.toRecord();
        Path archive = recording.file(StoredState.ARCHIVE);
        assertThat(archive).doesNotExist();
        Files.createDirectories(archive.getParent());
        try (release;
                var _ = RecordingDirectory.acquire(carrel.state())) {
            try {
                assertAll(() -> storeOnSingleNode(ldapFiles), this::storeInCluster);
                assertAll(release.checks.stream().map(check -> () -> check.await(release.http)));
                keep(recording);
            } finally {
                carrel.stop();
            }
        }
    }

    private void storeOnSingleNode(Path ldapFiles) throws Exception {
        Path users = Files.move(carrel.state().resolve("users"), DIRECTORY.resolve("users"));
        Files.writeString(users, RunningCarrel.USERS.replaceFirst(":\n", ":lab\n"));
        WorkSamples.prepare();
        try (SmtpServer mail = new SmtpServer(Optional.empty());
                Slapd ldap = Slapd.open(ldapFiles);
                FakeEc2 ec2 = new FakeEc2(InstantSource.offset(InstantSource.system(), release.clockOffset))) {
            carrel.environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "AKIATEST", "AWS_SECRET_ACCESS_KEY", "secret"));
            release.start(SETTINGS
                    + TEMPORARY_SETTINGS.formatted(
                            mail.port(), ec2.endpoint(), ec2.webPort(), ec2.agentPort(), ldap.plain(), Slapd.BASE));
            assertAll(
                    AlertSamples::raise,
                    new AccountSamples(release)::store,
                    () -> new AccountSamples(release).storeProviderUser(ldap),
                    new WorkSamples(release)::store,
                    new CourseSamples(release)::store,
                    new PublishingSamples(release, PublishClient.of(carrel, "admin"), mail)::store,
                    AlertSamples::awaitNotification,
                    carrel::stop,
                    AlertSamples::removeCause);
        }
    }

    private void storeInCluster() throws Exception {
        AccountSamples.fillSignOuts();
        release.command("init", "--key", DIRECTORY.resolve("key").toString());
        release.start(SETTINGS + FOLDERS + "sign-in: {file: users}\n" + StoredState.CLUSTER_SETTINGS);
        new AccountSamples(release).storeSignOutCutoff();
        new ClusterSamples(release).store();
    }

    private void keep(RecordedRelease recording) throws Exception {
        removeMachineFingerprint();
        assertEverythingIsFilled();
        Path backup = carrel.state().resolve(StoredState.BACKUP);
        Path passphrase = StoredState.writePassphrase(carrel.state());
        // One home is on the revoked node, so that the recorded node has a replica.
        release.command(INCOMPLETE_BACKUP, "backup", backup.toString(), "--passphrase-file", passphrase.toString());
        carrel.stop();
        assertNoPathOfThisMachine();
        Files.copy(backup, recording.file(StoredState.BACKUP));
        List<String> tar = new ArrayList<>(List.of(
                "tar",
                "-czf",
                recording.file(StoredState.ARCHIVE).toString(),
                "--numeric-owner",
                "--exclude=" + STARTER_CODE));
        tar.addAll(List.of("-C", DIRECTORY.toString(), "carrel.yaml", "users", "key", "apps", "n"));
        StoredState.run(new ProcessBuilder(tar));
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(recording.file(StoredState.CHECKS).toFile(), release.checks);
    }

    private static void assertEverythingIsFilled() throws Exception {
        Path state = DIRECTORY.resolve("n");
        assertThat(RecordTypes.declared().keySet())
                .as("Every record type needs a sample in one of the …Samples classes")
                .allSatisfy(type ->
                        assertThat(state.resolve("store/" + type + ".jsonl")).isNotEmptyFile());
        // Only storage format 2 wrote to the directory of the portal.
        assertThat(EnumSet.complementOf(EnumSet.of(StateDirectory.PORTAL)))
                .as("Every state directory needs a sample in one of the …Samples classes")
                .allSatisfy(directory -> assertThat(directory.in(state)).isNotEmptyDirectory());
    }

    private void assertNoPathOfThisMachine() throws Exception {
        List<String> paths = List.of(
                System.getProperty("carrel.from"),
                System.getProperty("user.dir"),
                System.getProperty("java.home"),
                carrel.state().toString());
        try (Stream<Path> all = Files.walk(DIRECTORY.resolve("n"))) {
            for (Path file : all.filter(it -> !it.startsWith(DIRECTORY.resolve(STARTER_CODE)))
                    .toList()) {
                String content = Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
                assertThat(paths).as("paths in %s", file).noneMatch(content::contains);
            }
        }
    }

    /// Without the fingerprint, the state belongs to whichever machine opens it and does not count as a cloned disk.
    private static void removeMachineFingerprint() throws Exception {
        Path identity = DIRECTORY.resolve("n/node/id");
        Files.write(
                identity,
                Files.readAllLines(identity).stream()
                        .filter(line -> line.startsWith("node "))
                        .toList());
    }

    /// An app that runs a shell command before it serves requests.
    private static String app(String name, String settings, String script) {
        return "  " + name + ": "
                + StubApp.settings(settings)
                        .replace("command: [", "command: [sh, -c, '" + script + "; exec \"$@\"', app, ");
    }
}
