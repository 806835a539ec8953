package org.carrel.feature.slurm;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.base.RandomBytes;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.app.Launching;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.engine.Submission;
import org.carrel.launch.inside.InsideCredentials;

/// Builds the submission of one session.
final class TestSlurmJob {
    static final SystemAccountMapping ACCOUNTS = new SystemAccountMapping(Map.of("*", "*"));

    final SessionId id = LauncherContract.newId();
    final UserId user;
    App app;
    Purpose purpose = Purpose.INTERACTIVE;
    final String secret = RandomBytes.hex(32);
    String script = "exec sleep 900";
    Map<String, String> files = Map.of();
    Map<String, String> environment = Map.of();
    OptionalInt port = OptionalInt.empty();
    Optional<Container> container = Optional.empty();

    /// @param options such as `qos=single cpu=2 mib=100 gpus=1`
    TestSlurmJob(String user, String options) {
        this.user = new UserId(user);
        Map<String, String> values = SlurmQueries.pairs(options + " cpu=1 mib=100 gpus=0", " ");
        var demand = new Resources(
                Integer.parseInt(values.remove("cpu")) * 1000,
                Long.parseLong(values.remove("mib")) << 20,
                Integer.parseInt(values.remove("gpus")));
        app = new App(
                        new AppId("job"),
                        new KindId("web"),
                        "Job",
                        "",
                        Optional.empty(),
                        List.of(),
                        Map.of(),
                        demand,
                        Audience.EVERYBODY,
                        IdlePolicy.NEVER,
                        App.DEFAULT_START_TIMEOUT)
                .withLaunching(Launching.ORDINARY.with(new EngineOptions("slurm", values)));
    }

    TestSlurmJob running(String other) {
        script = other;
        return this;
    }

    LaunchSpec spec(SessionId session, String directory, List<String> command) {
        return new LaunchSpec(
                session,
                user,
                new LaunchSpec.Program(command, environment, "", files),
                new Endpoint.Unix(directory + "/run/s"),
                app.limits(),
                new LaunchSpec.Options(
                        Optional.empty(),
                        port,
                        container,
                        Map.of(),
                        List.of(),
                        Optional.of(new EngineRequest(app, Optional.empty(), purpose))),
                new LaunchSpec.Storage(false, List.of()));
    }

    /// No node answers at the address, which is the loopback interface of a test cluster's compute node.
    Submission submission(String directory) {
        LaunchSpec spec = spec(id, directory, List.of("/bin/sh", "-c", script));
        var credentials = new InsideCredentials(
                "127.0.0.1", 8790, "00".repeat(32), id.value(), secret, Duration.ofMinutes(15), Duration.ZERO);
        return new Submission(spec, spec.options().engine().orElseThrow(), directory, credentials.format());
    }
}
