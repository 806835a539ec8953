package org.carrel.session.sharing;

import org.carrel.domain.session.Session;

/// What came of a wish to change who may use a session.
public sealed interface SharingAnswer {
    String NOT_IN_AUDIENCE = "you do not have access to this app; ask the app's owners for access";

    /// @param session as it now is
    record Done(Session session) implements SharingAnswer {}

    /// Nothing was changed.
    /// @param why a sentence with the next step
    record Refused(String why) implements SharingAnswer {}
}
