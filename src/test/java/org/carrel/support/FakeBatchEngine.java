package org.carrel.support;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.ValueType;
import org.carrel.config.AppKeys;
import org.carrel.config.EngineSchema;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher;
import org.carrel.launch.engine.Engine;
import org.carrel.launch.engine.EngineChoices;
import org.carrel.launch.engine.Submission;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.main.Features;
import org.carrel.server.EngineProvider;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;

/// A feature with the engine `batch`, whose jobs wait forever. The queue `short` allows no GPUs, and is closed to all
/// users but Ada. The queue `closed` allows nothing.
public final class FakeBatchEngine implements Feature, EngineProvider, EngineSchema, Engine, EngineChoices {
    private static final Setting<Void> BATCH =
            Setting.of("batch", ValueType.section()).help("The job.");
    private static final Setting<String> QUEUE =
            BATCH.declare("queue", ValueType.text()).help("The queue.");
    private static final Setting<ObjectNode> EXTRA =
            BATCH.declare("extra", ValueType.json()).help("Other fields.");

    public final Map<SessionId, Submission> jobs = new ConcurrentHashMap<>();

    /// Returns the features of the program, and this one.
    public FeatureSet features() {
        List<Feature> all = new ArrayList<>(List.of(this));
        Features.ALL.forEach(all::add);
        return new FeatureSet(all.toArray(Feature[]::new));
    }

    @Override
    public Optional<EngineProvider> engine() {
        return Optional.of(this);
    }

    @Override
    public Startup open(NodeContext node) {
        return _ -> {};
    }

    @Override
    public Engine open(Settings settings, String installation, ProcessLauncher processes) {
        return this;
    }

    @Override
    public EngineSchema schema() {
        return this;
    }

    @Override
    public Report check(Settings settings, List<App> apps) {
        return new Report(
                List.of("the scheduler responds"),
                List.of("the quota is low"),
                apps.stream()
                        .filter(app -> queue(app).equals("closed"))
                        .map(app -> "the queue of " + app.id() + " is closed")
                        .toList());
    }

    @Override
    public Setting<Void> keys() {
        return BATCH;
    }

    @Override
    public String name() {
        return BATCH.key();
    }

    @Override
    public boolean acceptsImageFiles() {
        return true;
    }

    @Override
    public Map<String, String> readOptions(SectionReader section, boolean isTrusted) {
        Map<String, String> values = new HashMap<>();
        section.find(QUEUE).ifPresent(queue -> values.put("queue", queue));
        section.find(EXTRA).map(ObjectNode::toString).ifPresent(json -> values.put("extra", json));
        if (!isTrusted) section.forbid(List.of(EXTRA), "is only for administrators");
        return values;
    }

    @Override
    public void validate(App app, SectionReader section) {
        section.forbid(List.of(AppKeys.SEATS), "is not supported");
    }

    @Override
    public Optional<Message> refusal(UserId user, App app) {
        boolean isRefused = queue(app).equals("closed")
                || queue(app).equals("short")
                        && (app.demand().gpus() > 0 || !user.value().equals("ada"));
        return isRefused ? Optional.of(Message.plain("not allowed")) : Optional.empty();
    }

    private static String queue(App app) {
        return app.launching().engine().orElseThrow().values().getOrDefault("queue", "");
    }

    @Override
    public Optional<String> problem(App app) {
        return Optional.empty();
    }

    @Override
    public String directory(SessionId id) {
        return "/job";
    }

    @Override
    public Duration queueTimeout() {
        return Duration.ofHours(1);
    }

    @Override
    public void submit(Submission submission) {
        jobs.put(submission.spec().id(), submission);
    }

    @Override
    public void track(SessionId id, Owner user, Instant submittedAt) {}

    @Override
    public Optional<Launcher.WorkloadStatus> status(SessionId id) {
        return Optional.of(new Launcher.WorkloadStatus.Waiting(QueueStatus.of(Message.plain("the machines are busy"))));
    }

    @Override
    public Set<SessionId> list() {
        return Set.copyOf(jobs.keySet());
    }

    @Override
    public void remove(SessionId id) {
        jobs.remove(id);
    }

    @Override
    public List<Alert> activeAlerts() {
        return List.of();
    }

    @Override
    public void close() {}
}
