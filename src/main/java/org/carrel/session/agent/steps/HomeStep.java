package org.carrel.session.agent.steps;

import java.util.Optional;
import org.carrel.domain.user.Owner;
import org.carrel.launch.LaunchException;
import org.carrel.launch.UserHomes;

/// Waits for the home of a session that keeps files.
record HomeStep(SlowFileWaiter files) implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.HOME;
    }

    @Override
    public void prepare(Launch launch) throws LaunchException, InterruptedException {
        Optional<UserHomes> homes = launch.homes();
        if (homes.isEmpty() || !launch.driver().keepsFiles(launch.app())) return;
        Owner user = launch.account();
        files.await(launch.session().id(), () -> {
            homes.get().awaitHome(user);
            return user;
        });
    }
}
