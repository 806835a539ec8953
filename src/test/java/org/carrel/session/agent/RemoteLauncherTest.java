package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkloadLog;
import org.carrel.session.SessionExtras;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteLauncherTest {
    private static final Endpoint APP_ENDPOINT = new Endpoint.Unix("/elsewhere/s");

    @Test
    void a_launcher_without_capabilities_runs_a_session_whose_paths_are_not_on_this_machine(@TempDir Path root)
            throws Exception {
        try (AgentFixture fixture = new AgentFixture(root).app("editor", "answers")) {
            RemoteLauncher remote = new RemoteLauncher(fixture.machine, new AtomicReference<>());
            fixture.launcher = remote;
            fixture.extras = (_, _, _) -> new SessionExtras.Pieces(Map.of(), Map.of(), true);
            try (Agent agent = fixture.open()) {
                SessionId id =
                        fixture.startAndAwaitReady(agent, "ada", "editor").id();
                LaunchSpec spec = remote.launched().get();
                assertThat(spec.endpoint()).isEqualTo(APP_ENDPOINT);
                assertThat(spec.program().environment())
                        .containsEntry("CARREL_OIDC_ACCESS_TOKEN_FILE", "/elsewhere/access-token");
                assertThat(agent.log(id, 10)).containsExactly("remote output");

                agent.stop(id, new End.Stopped("ada"));
                AgentFixture.await(agent, id, "ended");
                assertThat(fixture.machine.alive(id)).isZero();
            }
        }
    }

    /// Gives the app paths that do not exist here, and offers the node a socket that leads to the app.
    private record RemoteLauncher(FakeMachine machine, AtomicReference<LaunchSpec> launched)
            implements Launcher, WorkloadLog {
        @Override
        public String name() {
            return machine.name();
        }

        @Override
        public boolean supports(App app) {
            return true;
        }

        @Override
        public Location locate(SessionId id, App app, EndpointType type) {
            return new Location("/elsewhere", APP_ENDPOINT, machine.socket(id));
        }

        @Override
        public Handle launch(LaunchSpec spec) throws LaunchException {
            launched.set(spec);
            return machine.launch(new LaunchSpec(
                    spec.id(),
                    spec.user(),
                    spec.program().argv(),
                    Map.of(),
                    "",
                    machine.socket(spec.id()),
                    Map.of(),
                    spec.limits()));
        }

        @Override
        public WorkloadStatus status(Handle handle) {
            return machine.status(handle);
        }

        @Override
        public List<Found> scan() {
            return machine.scan();
        }

        @Override
        public void signal(Handle handle, Signal signal) {
            machine.signal(handle, signal);
        }

        @Override
        public Usage usage(Handle handle) {
            return machine.usage(handle);
        }

        @Override
        public WorkloadLog output(SessionId id) {
            return this;
        }

        @Override
        public long size() {
            return 14;
        }

        @Override
        public List<String> tail(int lines) {
            return List.of("remote output");
        }

        @Override
        public void clean(SessionId id, Handle handle) throws IOException {
            machine.clean(id, handle);
        }

        @Override
        public void forget(SessionId id) throws IOException {
            machine.forget(id);
        }
    }
}
