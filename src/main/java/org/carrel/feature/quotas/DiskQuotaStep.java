package org.carrel.feature.quotas;

import org.carrel.domain.user.UserId;
import org.carrel.session.LaunchObserver;
import org.carrel.session.agent.steps.Launch;
import org.carrel.session.agent.steps.StartupStep;

/// Records the quota baseline of a user's home before a session can write to it.
record DiskQuotaStep(LaunchObserver quotas) implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.DISK_QUOTA;
    }

    @Override
    public void prepare(Launch launch) throws InterruptedException {
        if (launch.homes().isPresent() && launch.account() instanceof UserId user)
            quotas.beforeLaunch(launch.session().id(), user);
    }
}
