package org.carrel.tools.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.auth.file.PasswordHash;
import org.carrel.base.BackgroundTask;
import org.carrel.base.Threads;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.Settings;
import org.carrel.domain.session.End;
import org.carrel.domain.text.Message;
import org.carrel.server.Server;
import org.carrel.server.lifecycle.ServerProcess;

/// The demo's lifecycle hooks. They write the users file before startup, print the address and the accounts after
/// startup, and stop all sessions at shutdown.
/// @param hotRestart whether this is a hot restart, which keeps the existing passwords so that users stay signed in
/// @param uids the path of the UID assignments, which all nodes share because they run on one machine
/// @param log the log file, or empty if the log is written to the terminal
record DemoLifecycle(
        DemoSettings demo,
        DemoNode me,
        DemoRserve rserve,
        BackgroundTask<PasswordHash> hash,
        boolean hotRestart,
        DemoNodes others,
        Path uids,
        Optional<Path> log,
        Optional<DemoSamples> samples,
        Optional<DemoCard> card)
        implements ServerProcess.Lifecycle {
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(20);
    /// How long the address is held back while the nodes form a cluster and the homes are placed.
    private static final Duration MAX_SUMMARY_DELAY = Duration.ofSeconds(30);

    @Override
    public Path uids(Settings settings) {
        return uids;
    }

    @Override
    public void opening() throws IOException, InterruptedException {
        if (!me.isFirst()) return;
        if (!hotRestart || !Files.exists(demo.settings().signIn().usersFile()))
            DemoUsers.write(demo, hash.result(), card.isPresent() ? DemoUsers.STUDENTS : List.of());
        Path key = demo.settings().cluster().key();
        if (me.nodeCount() > 1 && !Files.exists(key)) ClusterKey.create(key, new ClusterName("demo"), Instant.now());
        others.start();
    }

    @Override
    public void opened(Server server) {
        if (!me.isFirst()) {
            System.out.println("Node " + me.name() + " is at " + server.portalAddress());
            DemoNodes.exitWithFirstNode(me, server.port());
            return;
        }
        if (card.isPresent()) Threads.start("demo-samples", () -> addSamples(server, card.get()));
        else printSummary(server);
    }

    /// The homes come first, because ada's first session or the course would create them on any node.
    private void addSamples(Server server, DemoCard shown) throws InterruptedException {
        Thread placing = Threads.start("demo-homes", shown::placeHomes);
        placing.join(MAX_SUMMARY_DELAY);
        if (shown.isCanceled()) return;
        printSummary(server);
        placing.join();
        if (samples.isPresent())
            samples.get().addTo(new ServerAddress.Web(false, "localhost", server.port()), demo.password());
    }

    private void printSummary(Server server) {
        System.out.println(String.join("\n", summary(server)));
    }

    /// Returns the lines to print when the demo is ready. The address and the accounts matter most to a new user, so
    /// they appear at the bottom, where they are easiest to see.
    private List<String> summary(Server server) {
        List<String> lines =
                new ArrayList<>(List.of("carrel: the demo is ready. Press Ctrl-C to stop it and its sessions.", ""));
        log.ifPresent(file -> lines.add("  Log            " + file));
        List<String> nodes = others.summaryLines();
        for (int i = 0; i < nodes.size(); i++)
            lines.add((i == 0 ? "  Other nodes    " : " ".repeat(17)) + nodes.get(i));
        if (!nodes.isEmpty() && card.isEmpty())
            lines.add("  Test failover  kill one of these processes with kill -9 and watch " + server.portalAddress()
                    + "cluster");
        if (demo.rserve().isPresent()) rserve.summaryLines(me.nodeCount()).forEach(line -> lines.add("  " + line));
        samples.ifPresent(it -> lines.add("  Samples        " + it.summary()));
        lines.add("  Add an app     copy a directory that contains an app.R into "
                + demo.settings().storage().appsDirectory());
        if (card.isPresent()) lines.add("  Things to try  sign in as ada, and follow the card at the top of Home");
        lines.add("");
        lines.add("  Carrel is at   " + server.portalAddress());
        lines.add("  Sign in as     "
                + demo.accounts().stream()
                        .map(account -> account.user().toString())
                        .collect(Collectors.joining(", ")));
        lines.add("  Password       " + demo.password());
        return lines;
    }

    @Override
    public void closing(Server server) throws InterruptedException {
        System.out.println("carrel: stopping the demo's sessions");
        card.ifPresent(DemoCard::cancelActions);
        int left = server.agent()
                .stopAll(new End.Stopped(Message.of("end.demo", "stopped by the end of the demo")), SHUTDOWN_TIMEOUT);
        others.stop();
        if (left > 0)
            System.out.println("carrel: " + left + " sessions are still running after " + SHUTDOWN_TIMEOUT.toSeconds()
                    + " seconds. Carrel will resume managing these sessions the next time the demo starts");
    }
}
