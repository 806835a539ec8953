package org.carrel.session.access;

import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// Decides whether an app may be served to a user from the portal's origin (docs/adr/0004). It is called on event
/// loops, so it must not block.
@FunctionalInterface
public interface PathModeRule {
    PathModeRule ALL = (app, user) -> true;

    boolean allows(AppId app, Owner user);
}
