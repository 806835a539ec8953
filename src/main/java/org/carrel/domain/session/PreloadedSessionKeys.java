package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner.Role;

/// Builds the session keys of warm sessions and of the parents from which sessions are forked. The app owns these
/// sessions, and each name contains a digest of what was loaded. The key alone therefore shows whether a session is
/// still current, even after a restart.
public final class PreloadedSessionKeys {
    private static final String SEPARATOR = ".";
    /// The highest number in a name, which equals the maximum number of seats in a shared session.
    private static final int MAX_NUMBER = 1000;

    private PreloadedSessionKeys() {}

    /// @param loaded a digest of 1 to 32 hex digits that depends on the loaded content and on the node
    /// @param number distinguishes sessions with the same digest
    public static SessionKey of(Role role, AppId app, String loaded, int number) {
        return new SessionKey(role.of(app.value()), app, name(loaded, number));
    }

    static String name(String loaded, int number) {
        require(loaded.matches("[0-9a-f]{1,32}"), "invalid digest: " + loaded);
        require(
                number >= 0 && number <= MAX_NUMBER,
                "the session number must be between 0 and " + MAX_NUMBER + ", not " + number);
        return loaded + SEPARATOR + number;
    }

    public static boolean match(Role role, SessionKey key, String loaded) {
        return key.owner().is(role) && key.name().startsWith(loaded + SEPARATOR);
    }
}
