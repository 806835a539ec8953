package org.carrel.feature.branches;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.Closer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.NodeName;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.session.agent.source.BranchCommits;
import org.carrel.session.agent.source.CheckoutStatus;
import org.carrel.session.agent.source.DownloadingAppCatalog;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.Needs;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Tests how often a gateway asks the nodes about a commit, and what it logs.
class BranchFollowerTest {
    private static final NodeName NODE = new NodeName("n1");
    private static final String COMMIT = "a".repeat(40);
    private static final App APP = FakeAgent.app("followed-app", "Followed", Audience.EVERYBODY)
            .withSource(
                    new Source("/a.git", "", List.of(), "", Optional.of(new Source.Branch("main", Optional.empty()))));

    private final TestClock clock = new TestClock();
    private final BranchStore store = new BranchStore(Stores.map(BranchRecord.TYPE));
    private CheckoutStatus status = new CheckoutStatus(true, Optional.empty(), Set.of(), Map.of(COMMIT, "failed"));
    private final Closer closer = new Closer();
    private BranchFollower follower;
    private int polls;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        ProcessLauncher launcher = closer.add(
                ProcessLauncher.ofOneUid(Directories.below(directory.resolve("state"), directory.resolve("r"))));
        DownloadingAppCatalog sources = closer.add(DownloadingAppCatalog.open(
                () -> List.of(new AppCatalog.Entry(APP, Optional.empty())),
                launcher,
                _ -> Optional.empty(),
                Map.of(),
                Optional.empty(),
                directory,
                new BackgroundQueue()));
        follower = closer.add(
                new BranchFollower(new LocalBranches(NODE, true, sources, store), this::report, _ -> {}, clock));
    }

    @AfterEach
    void close() {
        closer.close();
    }

    @Test
    void a_failed_commit_is_polled_rarely_and_becomes_live_after_a_successful_retry() throws Exception {
        push(COMMIT);
        assertThat(countPolls(600)).isBetween(10, 15);
        push("b".repeat(40));
        assertThat(countPolls(10)).as("while a new commit is being prepared").isEqualTo(10);

        push(COMMIT);
        countPolls(600);
        status = new CheckoutStatus(true, Optional.empty(), Set.of(COMMIT), Map.of());
        countPolls(60);
        assertThat(store.get(APP).live().value()).contains(COMMIT);
    }

    @Test
    @Needs(Needs.Thing.GIT)
    void a_lookup_that_fails_again_logs_nothing_even_with_another_error() throws Exception {
        var failed = new BranchRecord.Lookup(NODE.value(), clock.instant(), 0, Optional.of("another error"));
        store.change(APP, record -> record.withLookup(failed, Optional.empty(), store.writer()));
        clock.advance(Duration.ofMinutes(1));
        Logger logger = (Logger) LoggerFactory.getLogger("org.carrel");
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.INFO);
        try {
            follower.advance();
            Await.until(
                    "the lookup has ended", () -> !store.get(APP).lookupError().equals(failed.error()));
        } finally {
            logger.setLevel(before);
            logger.detachAppender(appender);
        }
        assertThat(store.get(APP).lookupError().orElseThrow()).contains("/a.git");
        assertThat(List.copyOf(appender.list))
                .noneMatch(it -> it.getFormattedMessage().contains(APP.id().value()));
    }

    private void push(String commit) throws Exception {
        var lookup = new BranchRecord.Lookup(NODE.value(), clock.instant(), 0, Optional.empty());
        store.change(APP, record -> record.withLookup(lookup, Optional.of(commit), store.writer()));
    }

    private int countPolls(int seconds) throws Exception {
        polls = 0;
        for (int i = 0; i < seconds; i++) {
            follower.advance();
            clock.advance(Duration.ofSeconds(1));
        }
        return polls;
    }

    private ClusterReport report() {
        polls++;
        String key = BranchCommits.key(APP);
        return new ClusterReport(
                Map.of(NODE, new BranchReports.Report(Set.of(key), Map.of(key, status))), List.of(NODE));
    }
}
