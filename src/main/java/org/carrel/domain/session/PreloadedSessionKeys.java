package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner.Role;

/// Builds the session keys for warm sessions and for the parent processes of forked sessions. The owner in such a key
/// is the app.
///
/// The session name contains a digest of the app version that the session loaded. The key alone therefore shows whether
/// the session is outdated, even after Carrel restarts.
public final class PreloadedSessionKeys {
    private static final String SEPARATOR = ".";
    /// The highest numeric suffix in a session name. Shared sessions use their seat count as the suffix, so this
    /// equals the maximum seat count.
    private static final int MAX_NUMBER = 1000;

    private PreloadedSessionKeys() {}

    /// @param loaded a digest of the app version and the node, as 1 to 32 hex digits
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
