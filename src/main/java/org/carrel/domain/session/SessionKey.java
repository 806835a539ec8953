package org.carrel.domain.session;

import java.util.regex.Pattern;
import org.carrel.domain.Require;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// The combination of owner, app and session name. Each key has at most one live session. The parts are never joined
/// into one string, so different keys cannot collide.
/// @param name the name that the user chose, 1 to 40 characters from `a-z A-Z 0-9 _ . -`, or `default`
public record SessionKey(Owner owner, AppId app, String name) {
    public static final String DEFAULT_NAME = "default";
    private static final Pattern PATTERN = Pattern.compile("[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,39}");

    public SessionKey {
        Require.matching(PATTERN, name, "a session name");
    }
}
