package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.carrel.support.GitRepositories;
import org.carrel.support.SmtpServer;
import org.carrel.support.TinyPackages;

/// The node that the tests of `FeaturePathsTest` share, with its mail server, Git repository and package repository.
/// The node is a cluster of one, because revisions need a cluster key.
record FeatureNode(LocalCluster cluster, SmtpServer mail, Path repository) implements AutoCloseable {
    /// The app `lost` names a branch that does not exist, so the node has an alert from its start.
    private static final String SETTINGS = """
              lab: {kind: jupyter, memory: 500M, command: [/usr/bin/jupyter-notebook]}
              writer: {kind: web, files: true, cpu: 0.01, memory: 256M, command: [perl, %1$s/serve.pl, "{socket}"]}
              desk: %2$s
              versioned: %3$s
              lost: %4$s
            mail: {server: "smtp://127.0.0.1:%5$d", from: carrel@lab.example}
            notify: {mail: [root@lab.example]}
            homes: {disk-by-user: {ben: 4M}, replicas: {every: 5s, free-percent: 0}}
            folders:
              data: {groups: [lab]}
              work: {groups: [lab], writable: true, node: n1}
            teaching: {users: [ada]}
            publishing: {users: [ada], visitors: 1, memory: 300M, cran: %1$s/packages, pypi: %1$s/packages}
            """;

    /// @param directory an empty directory, which becomes readable for all users
    static FeatureNode start(Path directory) throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(
                Files.copy(Path.of("src/test/resources/apps/writer/serve.pl"), directory.resolve("serve.pl")),
                PosixFilePermissions.fromString("rw-r--r--"));
        new TinyPackages(directory.resolve("packages")).add("tides").add("extra");
        Path repository = directory.resolve("repository");
        GitRepositories.commit(repository, "sha1", "app/prepare.sh", "true");
        GitRepositories.commit(repository, "sha1", "app/version", "v1");
        SmtpServer mail = new SmtpServer(Optional.empty());
        String settings = SETTINGS.formatted(
                directory,
                StubApp.settings("files: true, "),
                GitBranchesTest.app(repository, ""),
                StubApp.settings("source: " + repository + ", branch: missing, "),
                mail.port());
        return new FeatureNode(new LocalCluster("127.0.231.", 1, _ -> "", settings), mail, repository);
    }

    RunningCarrel carrel() {
        return cluster.nodes().getFirst();
    }

    /// Runs a local command, which must succeed.
    /// @return the command's output
    String run(String... arguments) throws Exception {
        RunningCarrel.CommandResult result = carrel().command(arguments);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    /// Sends a request to the REST API, which must accept it.
    /// @return the response body
    String call(String user, String method, String path, String body) throws Exception {
        var response = carrel().send(user, method, "/api/v1" + path, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return response.body();
    }

    /// Starts a session, and returns the body of its front page.
    String frontPage(String user, String app, String name) throws Exception {
        return carrel().raw(user, carrel().start(user, app, name).get("id").asText(), "GET", "/", "");
    }

    @Override
    public void close() throws Exception {
        try (mail) {
            cluster.close();
        }
    }
}
