package org.carrel.domain.session;

import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// Names the sessions that try out a new version of an app before users get that version.
public final class TrialSessionKeys {
    private static final String PREFIX = "trial-";

    private TrialSessionKeys() {}

    /// @param deployment the ID of the deployment, 16 hexadecimal digits
    public static SessionKey of(Owner publisher, AppId app, String deployment) {
        return new SessionKey(publisher, app, PREFIX + deployment);
    }

    public static boolean isTrial(SessionKey key) {
        return key.name().matches(PREFIX + "[0-9a-f]{16}");
    }
}
