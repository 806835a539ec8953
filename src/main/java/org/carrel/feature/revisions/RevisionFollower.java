package org.carrel.feature.revisions;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.api.RevisionStatus;
import org.carrel.base.Loop;
import org.carrel.base.archive.ArchiveRefusal;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.view.Views;
import org.carrel.config.OutdatedSettings;
import org.carrel.config.Revision;
import org.carrel.domain.Digest;
import org.carrel.domain.Excerpts;
import org.carrel.server.NodeContext;
import org.carrel.server.host.StateDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Switches this node to the current revision, and reports the result. Only one thread runs this task.
final class RevisionFollower implements Loop.Backlog {
    static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(RevisionFollower.class);
    /// A node that has just started does not know its peers yet, so a download may fail for this long before it
    /// counts as a problem.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(20);
    /// The cause of a problem may be local, such as a full disk or a missing directory, so the node keeps trying.
    private static final Duration PROBLEM_RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final int MAX_PROBLEM_LENGTH = 1000;
    private static final int MAX_RESTART_KEYS = 50;

    private final NodeContext node;
    private final RevisionRecords records;
    private final ContentFetcher fetcher;
    private final Views agent;
    private String targetId = "";
    private Instant targetSince = Instant.MIN;
    private Instant nextAttempt = Instant.MIN;

    RevisionFollower(NodeContext node, RevisionRecords records, ContentFetcher fetcher, Views agent) {
        this.node = node;
        this.records = records;
        this.fetcher = fetcher;
        this.agent = agent;
    }

    @Override
    public boolean run() throws IOException, InterruptedException {
        Optional<SignedManifest> current = records.history().current();
        if (current.isEmpty()) return false;
        SignedManifest target = current.get();
        Instant now = node.time.instant();
        if (!target.id().equals(targetId)) {
            targetId = target.id();
            targetSince = now;
            nextAttempt = now;
        }
        if (now.isBefore(nextAttempt)) return true;

        Optional<Revision> before = node.revisions.active();
        Optional<String> problem;
        try {
            problem = firstError(switchTo(target));
        } catch (ArchiveRefusal refused) {
            problem = Optional.of(String.valueOf(refused.getMessage()));
        } catch (IOException failed) {
            if (now.isAfter(targetSince.plus(GRACE_PERIOD)))
                report(target, RevisionStatus.PENDING, Optional.of(String.valueOf(failed.getMessage())));
            return true;
        }
        // The apps must be open again when `carrel apply` sees the report.
        if (problem.isEmpty()) node.apps.configured.setOutdated(OutdatedSettings.NONE);
        report(target, problem.isEmpty() ? RevisionStatus.ACTIVE : RevisionStatus.REFUSED, problem);
        prune(before);
        return problem.isPresent();
    }

    static Optional<String> firstError(SettingsReport report) {
        return report.findings().stream()
                .filter(it -> it.severity() == SettingsReport.Severity.ERROR)
                .map(Object::toString)
                .findFirst();
    }

    private SettingsReport switchTo(SignedManifest target) throws IOException, InterruptedException {
        Optional<Content> content = target.manifest().content();
        if (content.isEmpty())
            return node.revisions.active().isEmpty() ? SettingsReport.CLEAN : node.revisions.deactivate();
        Revision revision = fetcher.prepare(target, content.get());
        return node.revisions.active().equals(Optional.of(revision))
                ? SettingsReport.CLEAN
                : node.revisions.activate(revision);
    }

    private void report(SignedManifest target, String state, Optional<String> problem) throws IOException {
        RevisionStatus status = new RevisionStatus(
                node.settings.node().name().value(),
                state,
                node.revisions.active().map(it -> Math.toIntExact(it.number())).orElse(null),
                problem.map(it -> Excerpts.printable(it, MAX_PROBLEM_LENGTH)).orElse(null),
                node.revisions.restartKeys().stream().limit(MAX_RESTART_KEYS).toList());
        if (problem.isPresent()) nextAttempt = node.time.instant().plus(PROBLEM_RETRY_INTERVAL);
        if (records.report(target, status) && problem.isPresent())
            log.warn("could not use the revision revision={} reason=\"{}\"", target.number(), status.problem());
    }

    private void prune(Optional<Revision> before) {
        Set<String> sessions = agent.current().sessions().values().stream()
                .filter(it -> it.state().isLive())
                .map(it -> it.id().value())
                .collect(Collectors.toSet());
        Set<Digest> recent = indexes(Stream.concat(before.stream(), node.revisions.active().stream()));
        Set<Digest> inUse = new HashSet<>(indexes(node.revisions.retained().stream()));
        try {
            inUse.addAll(SessionPins.update(
                    StateDirectory.REVISIONS.in(node.settings).resolve("sessions.json"), sessions, recent));
            fetcher.store().prune(records.history().contents(), inUse, Instant.now());
        } catch (IOException failed) {
            log.warn("could not delete the files of old revisions reason=\"{}\"", failed.toString());
        }
    }

    private static Set<Digest> indexes(Stream<Revision> revisions) {
        return revisions.map(AppIndex::digestOf).collect(Collectors.toSet());
    }
}
