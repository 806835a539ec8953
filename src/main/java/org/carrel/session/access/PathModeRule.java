package org.carrel.session.access;

import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// Decides whether a user may open an app in path mode, where the app shares the portal's web origin (docs/adr/0004).
/// The rule runs on event loops, so it must not block.
@FunctionalInterface
public interface PathModeRule {
    PathModeRule ALL = (app, user) -> true;

    boolean allows(AppId app, Owner user);
}
