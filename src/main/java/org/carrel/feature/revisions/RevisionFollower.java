package org.carrel.feature.revisions;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.api.RevisionStatus;
import org.carrel.base.archive.ArchiveRefusal;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.content.ContentUser;
import org.carrel.cluster.view.Views;
import org.carrel.config.OutdatedSettings;
import org.carrel.config.Revision;
import org.carrel.domain.Digest;
import org.carrel.domain.Excerpts;
import org.carrel.domain.content.RetryPace;
import org.carrel.feature.revisions.ContentStore.Part;
import org.carrel.server.ClusterServices;
import org.carrel.server.NodeContext;
import org.carrel.server.host.StateDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Switches this node to the current revision, and reports the result.
final class RevisionFollower implements ContentUser {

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
    private final ContentStore store;
    private final ClusterServices cluster;
    private final Views agent;
    private String targetId = "";
    private Instant targetSince = Instant.MIN;
    private Instant nextAttempt = Instant.MIN;

    RevisionFollower(
            NodeContext node, RevisionRecords records, ContentStore store, ClusterServices cluster, Views agent) {
        this.node = node;
        this.records = records;
        this.store = store;
        this.cluster = cluster;
        this.agent = agent;
    }

    void start() {
        Runnable refresh = store.of(Part.SHARED).add("revisions", RetryPace.URGENT, this);
        records.subscribe(refresh);
        records.subscribe(store.of(Part.GATEWAYS).add("revision-settings", RetryPace.URGENT, new ContentUser() {
            @Override
            public List<Digest> needed() {
                return records.history().contents().stream()
                        .map(Content::gateways)
                        .toList();
            }

            @Override
            public List<Digest> wanted() {
                return currentContent().map(RevisionFollower.this::gatewayFiles).orElse(List.of());
            }

            @Override
            public Optional<String> origin() {
                return RevisionFollower.this.origin();
            }

            @Override
            public boolean install() {
                refresh.run();
                return true;
            }
        }));
    }

    @Override
    public Set<Digest> needed() throws IOException {
        return store.needed(records.history().contents());
    }

    @Override
    public List<Digest> wanted() {
        Optional<Content> content = currentContent();
        try {
            return content.isPresent() ? store.sharedFiles(content.get()) : List.of();
        } catch (IOException _) {
            // `install` reports the damaged index.
            return List.of();
        }
    }

    @Override
    public Optional<String> origin() {
        return records.history().current().map(it -> it.manifest().author());
    }

    private Optional<Content> currentContent() {
        return records.history().current().flatMap(it -> it.manifest().content());
    }

    private List<Digest> gatewayFiles(Content content) {
        return cluster.isGateway() ? List.of(content.gateways()) : List.of();
    }

    private boolean isDownloaded(Optional<Content> content) throws IOException {
        return content.isEmpty()
                || (store.of(Part.SHARED).isReady(store.sharedFiles(content.get()))
                        && store.of(Part.GATEWAYS).isReady(gatewayFiles(content.get())));
    }

    @Override
    public boolean install() throws IOException, InterruptedException {
        Optional<SignedManifest> current = records.history().current();
        if (current.isEmpty()) return true;
        SignedManifest target = current.get();
        Instant now = node.time.instant();
        if (!target.id().equals(targetId)) {
            targetId = target.id();
            targetSince = now;
            nextAttempt = now;
        }
        if (now.isBefore(nextAttempt)) return false;

        Optional<Revision> before = node.revisions.active();
        Optional<String> problem;
        try {
            if (!isDownloaded(target.manifest().content())) return false;
            problem = firstError(switchTo(target));
        } catch (ArchiveRefusal refused) {
            problem = Optional.of(String.valueOf(refused.getMessage()));
        } catch (IOException failed) {
            if (now.isAfter(targetSince.plus(GRACE_PERIOD)))
                report(target, RevisionStatus.PENDING, Optional.of(String.valueOf(failed.getMessage())));
            return false;
        }
        // The apps must be open again when `carrel apply` sees the report.
        if (problem.isEmpty()) node.apps.configured.setOutdated(OutdatedSettings.NONE);
        report(target, problem.isEmpty() ? RevisionStatus.ACTIVE : RevisionStatus.REFUSED, problem);
        prune(before);
        return problem.isEmpty();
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
        Revision revision = store.prepare(target, content.get(), cluster.isGateway());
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
            store.prune(records.history().contents(), inUse, Instant.now());
        } catch (IOException failed) {
            log.warn("could not delete the files of old revisions reason=\"{}\"", failed.toString());
        }
    }

    private static Set<Digest> indexes(Stream<Revision> revisions) {
        return revisions.map(AppIndex::digestOf).collect(Collectors.toSet());
    }
}
