package org.carrel.session.access;

import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// Whose pages may share the portal's origin (docs/adr/0004). Asked on event loops, so it never blocks.
@FunctionalInterface
public interface PathModeRule {
    PathModeRule ALL = (app, user) -> true;

    boolean allows(AppId app, Owner user);
}
