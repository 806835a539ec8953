package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner.Role;

/// The keys of warm sessions and of the parents that sessions are forked from. The app owns them, and their names say
/// what they have loaded: so whoever sees one knows whether it is still of use, also after any restart, and nothing
/// else has to be remembered.
public final class LoadedKeys {
    private static final String BETWEEN = ".";
    /// as many as a shared session has seats at most
    private static final int NUMBER_MOST = 1000;

    private LoadedKeys() {}

    /// @param loaded 1 to 32 hex digits that change with what is loaded, and with the node
    /// @param number tells those apart that have loaded the same
    public static SessionKey of(Role role, AppId app, String loaded, int number) {
        return new SessionKey(role.of(app.value()), app, name(loaded, number));
    }

    static String name(String loaded, int number) {
        require(loaded.matches("[0-9a-f]{1,32}"), "invalid digest: " + loaded);
        require(
                number >= 0 && number <= NUMBER_MOST,
                "the session number must be between 0 and " + NUMBER_MOST + ", not " + number);
        return loaded + BETWEEN + number;
    }

    public static boolean match(Role role, SessionKey key, String loaded) {
        return key.owner().is(role) && key.name().startsWith(loaded + BETWEEN);
    }
}
