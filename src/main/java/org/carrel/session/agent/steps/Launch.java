package org.carrel.session.agent.steps;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.Launcher;
import org.carrel.launch.UserHomes;
import org.carrel.session.kind.KindDriver;

/// A session that is being launched, as a [StartupStep] sees it.
/// @param app the app with the selected options applied
public record Launch(Session session, App app, KindDriver driver, Launcher launcher, SecretsRecorder secrets) {
    /// Records that a session has its owner's secrets, which limits who may join it and read its log.
    @FunctionalInterface
    public interface SecretsRecorder {
        void recordSecrets(SessionId id) throws IOException;
    }

    /// Returns the account that the session runs as. If the app has a storage account, all its sessions use that
    /// account. Otherwise, the driver chooses the account, except in two cases that get a single-use account:
    ///
    /// - Visitors' sessions, warm sessions and shared sessions. Their leftover files must never reach another user.
    /// - Sessions of published apps. A publisher's code must never run as the user who opens the app.
    public Owner account() {
        Owner owner = driver.runsAs(app, session.owner());
        boolean isSingleUse = app.launching().published().isPresent()
                || owner instanceof Visitor
                || owner.is(Role.WARM)
                || owner.is(Role.SHARED);
        return app.storage().orElse(isSingleUse ? new Visitor(session.id().value()) : owner);
    }

    /// Returns whether the session runs under its owner's personal system account. The result is false for warm,
    /// shared and forked sessions and for published apps, which all use other accounts. It is also false for
    /// attached apps, whose servers have their own rules.
    public boolean runsAsOwner() {
        return session.owner() instanceof UserId
                && app.attachment().isEmpty()
                && app.storage().isEmpty()
                && app.launching().published().isEmpty()
                && driver.runsAs(app, session.owner()).equals(session.owner());
    }

    /// Returns the homes, if the session runs where Carrel stores them.
    public Optional<UserHomes> homes() {
        return launcher.capability(UserHomes.class);
    }
}
