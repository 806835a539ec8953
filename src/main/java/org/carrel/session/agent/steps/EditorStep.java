package org.carrel.session.agent.steps;

import org.carrel.domain.user.Author;
import org.carrel.domain.user.UserId;
import org.carrel.session.Authors;
import org.carrel.session.kind.EditorEnvironment;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.session.kind.SafeStart;

/// Gives an editor its user's shell and Git identity, and a safe start if the normal start fails.
record EditorStep(Authors authors) implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.EDITOR;
    }

    @Override
    public Plan plan(Launch launch, Site site, Plan plan) throws InterruptedException {
        if (!EditorEnvironment.appliesTo(plan, launch.driver(), launch.app())) return plan;
        Author author = launch.session().owner() instanceof UserId user ? authors.of(user) : Author.UNKNOWN;
        Plan editor = EditorEnvironment.wrap(plan, site, author);
        if (launch.session().purpose().runsAtMostOnce()) return editor;
        boolean isRequested = launch.app().choices().made().safe();
        return SafeStart.wrap(editor, site, launch.driver().startupFiles(), isRequested);
    }
}
