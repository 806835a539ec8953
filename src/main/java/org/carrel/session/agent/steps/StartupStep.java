package org.carrel.session.agent.steps;

import java.io.IOException;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;

/// One thing that a session needs at its launch, such as its home, its packages or its secrets (docs/adr/0161).
/// A feature contributes a step by providing it in `Feature.open`.
///
/// A launch has three rounds. Each round calls one of the methods below on all steps, in the order of their stages.
/// A method may block, and an exception fails the launch.
public interface StartupStep {
    /// A later step wraps the command of the earlier steps, so its script runs before theirs.
    enum Stage {
        HOME,
        DISK_QUOTA,
        PACKAGES,
        EDITOR,
        VARIABLES,
        LIMITS,
        FOLDERS,
        USER_NAMES,
        /// This stage is last, because it must know all other variables.
        SECRETS
    }

    Stage stage();

    /// Waits for what must exist before the command can be planned.
    default void prepare(Launch launch) throws LaunchException, InterruptedException {}

    /// Changes the planned command. The session is not in the journal yet, so this method must store nothing.
    default Plan plan(Launch launch, Site site, Plan plan) throws InterruptedException {
        return plan;
    }

    /// Changes what the launcher receives. The session is now in the journal.
    default LaunchSpec complete(Launch launch, Site site, LaunchSpec spec)
            throws LaunchException, IOException, InterruptedException {
        return spec;
    }
}
