package org.carrel.domain.user;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// Who somebody is at their provider, for ever: `sub` of OpenID Connect, objectGUID, entryUUID. Never
/// a name or an e-mail, which may change, and may be somebody else's later.
/// @param id 1 to 300 visible ASCII characters
public record Subject(ProviderId provider, String id) {
    public static final int ID_MOST = 300;
    private static final Pattern SHAPE = Pattern.compile("[!-~]{1," + ID_MOST + "}");

    public Subject {
        Require.matching(SHAPE, id, "a user ID from provider " + provider);
    }
}
