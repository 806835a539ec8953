package org.carrel.domain.user;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// A user's permanent ID at an identity provider, such as the OpenID Connect `sub` claim, objectGUID or entryUUID. It
/// is never a name or email address, because those can change or be reassigned.
/// @param id 1 to 300 visible ASCII characters
public record Subject(ProviderId provider, String id) {
    public static final int MAX_ID_LENGTH = 300;
    private static final Pattern SHAPE = Pattern.compile("[!-~]{1," + MAX_ID_LENGTH + "}");

    public Subject {
        Require.matching(SHAPE, id, "a user ID from provider " + provider);
    }
}
