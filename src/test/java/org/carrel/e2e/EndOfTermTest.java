package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ends a term on two nodes, one of which is down at first.
@LongScenario("end-of-term")
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
class EndOfTermTest {
    private static final String NOTES = "Übung 1\n" + "x".repeat(120);

    @TempDir
    Path archives;

    private RunningCarrel n1;
    private RunningCarrel n2;

    @Test
    void files_are_deleted_on_all_nodes_but_only_after_they_were_archived() throws Exception {
        String settings =
                "  desk: " + StubApp.settings("files: true, ") + "homes: {replicas: {every: 2s, free-percent: 0}}\n";
        try (LocalCluster cluster = new LocalCluster("127.0.168.", 2, _ -> "", settings)) {
            n1 = cluster.nodes().getFirst();
            n2 = cluster.nodes().getLast();
            addUser(n1, "invited", "stats");
            addUser(n1, "boss", "stats", "admin");
            addUserWithFiles(n1, "cleo", "stats");
            addUserWithFiles(n2, "dora", "stats");
            addUserWithFiles(n1, "emil", "stats", "lab");
            addUserWithFiles(n2, "finn", "old");
            // Only a change after the first copy makes a snapshot.
            RunningCarrel.await("a replica", () -> Files.exists(homes(n2).resolve(".replica.cleo/files")));
            Files.delete(Files.createFile(homes(n1).resolve("cleo/change")));
            RunningCarrel.await(
                    "snapshots",
                    () -> Files.exists(homes(n2).resolve(".replica.cleo/snapshots"))
                            && Files.exists(homes(n1).resolve(".replica.finn/files")));

            assertThat(endTerm(0, "stats")).contains("is an administrator", "is also in lab", "Nothing was changed");
            assertThat(endTerm(2, "stats", "--delete")).contains("add --yes");
            n2.kill9();
            try {
                endTermWithoutSecondNode();
            } finally {
                n2.startAgain();
            }
            cluster.awaitUp();
            awaitErased(n2, "cleo");
            awaitErased(n2, "finn");

            Path locked = homes(n2).resolve("dora").resolve(NOTES);
            Files.setPosixFilePermissions(locked, Set.of());
            assertThat(archive(1)).contains("Could not remove dora");
            Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("rw-------"));
            assertThat(archive(0)).contains("Removed 1 of 1");
            assertArchived(archives, "dora");
            awaitErased(n1, "dora");
            awaitErased(n2, "dora");
            assertThat(homes(n1).resolve("emil").resolve(NOTES)).hasContent("emil");
            assertThat(n1.get("admin", "/api/v1/users").findValuesAsText("user"))
                    .containsExactly("ada", "admin", "ben", "boss", "emil");
        }
    }

    private void endTermWithoutSecondNode() throws Exception {
        RunningCarrel.await("n2 is down", () -> !"up".equals(n1.nodeStates().get("n2")));
        assertThat(archive(1))
                .contains("Removed 1 of 3", "Could not remove invited", "Could not remove dora: n2 is not responding");
        assertArchived(archives, "cleo");
        endTerm(0, "old", "--delete", "--yes");
        awaitErased(n1, "cleo");
        awaitErased(n1, "finn");
    }

    private String archive(int status) throws Exception {
        return endTerm(status, "stats", "--archive", archives.toString(), "--yes");
    }

    private String endTerm(int status, String... arguments) throws Exception {
        RunningCarrel.CommandResult result = n1.command(
                Stream.concat(Stream.of("end-term"), Stream.of(arguments)).toArray(String[]::new));
        System.out.println(result.output());
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }

    static void assertArchived(Path archives, String user) throws Exception {
        Path unpacked = Files.createDirectory(archives.resolve(user));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(archives, user + "-*.tar.gz")) {
            ThreeMachines.run("tar", "-xzf", files.iterator().next(), "-C", unpacked);
        }
        assertThat(unpacked.resolve(NOTES)).hasContent(user);
        assertThat(Files.readSymbolicLink(unpacked.resolve("link"))).hasToString(NOTES);
    }

    static void awaitErased(RunningCarrel node, String user) throws Exception {
        Await.until("the files of " + user + " are deleted", Duration.ofMinutes(1), () -> {
            try (Stream<Path> all = Files.list(homes(node))) {
                return all.noneMatch(it -> it.getFileName().toString().contains(user));
            }
        });
    }

    private void addUserWithFiles(RunningCarrel node, String user, String... groups) throws Exception {
        addUser(n1, user, groups);
        n1.startAt(node == n1 ? "n1" : "n2", user, "desk", "default");
        writeFiles(node, user);
    }

    /// Writes the files that `assertArchived` expects into an existing home.
    static void writeFiles(RunningCarrel node, String user) throws IOException {
        Path home = homes(node).resolve(user);
        Files.setOwner(Files.writeString(home.resolve(NOTES), user), Files.getOwner(home));
        Files.createSymbolicLink(home.resolve("link"), Path.of(NOTES));
    }

    static void addUser(RunningCarrel gateway, String user, String... groups) throws IOException {
        ApiClient.withPassword(ServerAddress.parse(gateway.portal()), "admin", RunningCarrel.PASSWORD.toCharArray())
                .post(
                        ApiProtocol.USERS,
                        Map.of("user", user, "password", RunningCarrel.PASSWORD, "groups", List.of(groups)));
    }

    private static Path homes(RunningCarrel node) {
        return node.state().resolve("n/homes");
    }
}
