package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.RandomBytes;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.engine.Submission;
import org.carrel.server.EngineProvider;
import org.carrel.support.Await;

/// Runs sessions on a [KubernetesEngine], with settings and apps that are read from YAML.
final class PodSessions implements AutoCloseable {
    static final String IMAGE = "registry.test:5000/tiny:1";
    static final String SLEEP = "echo started; exec sleep 900";
    static final Map<String, String> FILES = Map.of("start.R", "library(shiny)\n", "access-token", "");

    final String node = RandomBytes.hex(6);
    final String namespace;
    /// More lines of the `kubernetes` section. Set them before the engine is first used.
    String moreSettings = "";
    PollIntervals intervals = new PollIntervals(Duration.ofMillis(10), Duration.ofHours(1));
    Duration timeout = Duration.ofSeconds(20);
    private final Path kubeconfig;
    private KubernetesEngine engine;

    /// @param kubeconfig a file in a directory of the test, where the settings are written too
    PodSessions(Path kubeconfig, String namespace) {
        this.kubeconfig = kubeconfig;
        this.namespace = namespace;
    }

    /// @param appSettings lines of an app's section, which may override the image and the resources
    SettingsFixture settingsFile(String appSettings) {
        String defaults = Stream.of("image: " + IMAGE, "memory: 64M", "cpu: 0.01")
                .filter(line -> appSettings.lines().noneMatch(it -> it.startsWith(line.split(" ")[0])))
                .collect(Collectors.joining("\n", "", "\n"));
        return new SettingsFixture(kubeconfig.getParent()).file("""
        node: {engine: kubernetes}
        kubernetes:
          namespace: %s
          kubeconfig: %s
          inside-image: %s
        %s
        apps:
          test:
            kind: web
            engine: kubernetes
        %s
        """.formatted(
                        namespace, kubeconfig, IMAGE, moreSettings.indent(2), (defaults + appSettings).indent(4)));
    }

    /// Returns the app setting that adds the fields to the pod's `spec`.
    static String podSpec(String fields) {
        return "kubernetes: {pod: {spec: {" + fields + "}}}";
    }

    KubernetesSettings settings() {
        return settingsFile("").settings().of(KubernetesSettings.SECTION);
    }

    App app(String settings) {
        return settingsFile(settings).settings().catalog().apps().getFirst();
    }

    KubernetesEngine engine() throws IOException {
        if (engine == null) engine = new KubernetesEngine(settings(), node, intervals);
        return engine;
    }

    /// @param account the owner, whose home is mounted, or empty for a warm session
    static Submission submission(SessionId id, App app, Optional<AccountId> account, List<String> command) {
        var request = new EngineRequest(app, account, Purpose.INTERACTIVE);
        Owner user = account.<Owner>map(AccountId::originalName).orElse(new Visitor(id.value()));
        var spec = new LaunchSpec(
                id,
                user,
                new LaunchSpec.Program(command, app.environment(), "", FILES),
                new Endpoint.Unix("/carrel/run/s"),
                app.limits(),
                new LaunchSpec.Options(
                        Optional.empty(),
                        OptionalInt.empty(),
                        app.launching().container(),
                        Map.of(),
                        List.of(),
                        Optional.of(request)),
                new LaunchSpec.Storage(true, List.of()));
        return new Submission(spec, request, "/carrel", "the session's secret");
    }

    SessionId submit(String appSettings, String script) throws Exception {
        return submit(Optional.empty(), appSettings, script);
    }

    SessionId submitAs(String account, String appSettings, String script) throws Exception {
        return submit(Optional.of(new AccountId(account)), appSettings, script);
    }

    private SessionId submit(Optional<AccountId> account, String appSettings, String script) throws Exception {
        SessionId id = LauncherContract.newId();
        engine().submit(submission(id, app(appSettings), account, List.of("/bin/sh", "-c", script)));
        return id;
    }

    EngineProvider.Report check(String appSettings) throws Exception {
        return KubernetesCheck.run(settings(), List.of(app(appSettings)));
    }

    void awaitRunning(SessionId id) throws Exception {
        assertThat(await(id, WorkloadStatus.Alive.class::isInstance)).isEqualTo(new WorkloadStatus.Alive());
    }

    void awaitWaiting(SessionId id, String reason) throws Exception {
        assertThat(await(
                        id,
                        it -> it instanceof WorkloadStatus.Waiting(var queue)
                                && queue.reason().text().contains(reason)))
                .isInstanceOf(WorkloadStatus.Waiting.class);
    }

    WorkloadStatus awaitEnd(SessionId id) throws Exception {
        return await(id, _ -> false);
    }

    void awaitTermination(SessionId id, Cause cause, String detail) throws Exception {
        assertThat(awaitEnd(id)).isInstanceOfSatisfying(WorkloadStatus.Terminated.class, end -> {
            assertThat(end.termination().cause()).as("%s", end).isEqualTo(cause);
            assertThat(end.termination().detail()).contains(detail);
        });
    }

    /// Waits until the script has succeeded, and returns its output.
    List<String> awaitOutput(SessionId id) throws Exception {
        assertThat(awaitEnd(id)).as(() -> output(id).toString()).isEqualTo(new WorkloadStatus.Exited(0));
        return output(id);
    }

    List<String> output(SessionId id) {
        return engine.output(id, 100);
    }

    /// Returns the first status that is either expected or an end.
    private WorkloadStatus await(SessionId id, Predicate<WorkloadStatus> isExpected) throws Exception {
        var isFinal =
                isExpected.or(it -> !(it instanceof WorkloadStatus.Alive || it instanceof WorkloadStatus.Waiting));
        try {
            Await.until(
                    "the expected status",
                    timeout,
                    () -> engine.status(id).filter(isFinal).isPresent());
        } catch (AssertionError e) {
            throw new AssertionError("the status is still " + engine.status(id) + ": " + output(id), e);
        }
        return engine.status(id).orElseThrow();
    }

    /// Closes the engine. The next use opens a new one, as after a restart of Carrel.
    @Override
    public void close() {
        if (engine != null) engine.close();
        engine = null;
    }
}
