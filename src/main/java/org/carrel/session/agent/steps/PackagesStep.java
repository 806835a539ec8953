package org.carrel.session.agent.steps;

import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.session.kind.SessionPackages;

/// Gives a session the packages of its user and of its app's environment.
record PackagesStep() implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.PACKAGES;
    }

    @Override
    public Plan plan(Launch launch, Site site, Plan plan) {
        return SessionPackages.wrap(plan, launch.driver(), launch.app(), site);
    }
}
