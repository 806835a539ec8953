package org.carrel.session.agent;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.http.Header;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.launch.Signal;
import org.carrel.session.kind.EditorTerminal;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.StateFiles;

/// The driver for the apps that [FakeMachine] runs. An app listens on a TCP port if its last argument is "port".
public final class FakeKind implements KindDriver {
    public static final KindId ID = new KindId("fake");
    volatile boolean working;
    final AtomicInteger busyProbes = new AtomicInteger();
    volatile Set<KindTrait> traits = Set.of();
    /// The account under which sessions run, or empty to use the owner's account.
    volatile Optional<Owner> account = Optional.empty();
    volatile Map<String, String> environmentForSleep = Map.of();
    volatile boolean showsPages = true;
    /// The path prefix that was passed to the latest call of `plan`.
    volatile String prefix = "none yet";

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public ProxyRules rules() {
        return ProxyRules.PLAIN;
    }

    @Override
    public Owner runsAs(App app, Owner owner) {
        return account.orElse(owner);
    }

    @Override
    public EndpointType endpointType(App app) {
        return app.command().getLast().equals("port") ? EndpointType.PORT : EndpointType.SOCKET;
    }

    @Override
    public Plan plan(App app, Site site) {
        prefix = site.prefix();
        if (app.command().getFirst().equals("wrong-directory"))
            throw new IllegalArgumentException("there is no app.R in /srv/nowhere");
        return new Plan(
                app.command(),
                app.environment(),
                "",
                Map.of("token", site.secret().value()),
                List.of(new Header("X-Token", site.secret().value())),
                new Probe.Get("/", 200, 399));
    }

    @Override
    public Optional<EditorTerminal> terminal(App app) {
        return Optional.of(new EditorTerminal(List.of(), app.command(), app.environment()));
    }

    @Override
    public Map<String, String> environmentForSleep() {
        return environmentForSleep;
    }

    @Override
    public Optional<String> startProblem(App app) {
        return Optional.empty();
    }

    @Override
    public boolean supportsViewers(RunningSession served) {
        return showsPages;
    }

    @Override
    public boolean isWorking(RunningSession served, StateFiles files) {
        busyProbes.incrementAndGet();
        return working;
    }

    @Override
    public Set<KindTrait> traits() {
        return traits;
    }

    @Override
    public List<StopStep> stopSteps(RunningSession served) {
        return List.of(
                new StopStep.Send(Signal.INT, Duration.ofMillis(100)),
                new StopStep.Send(Signal.TERM, Duration.ofMillis(100)));
    }
}
