package org.carrel.cluster;

import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;

/// The result of a request to change who may use a session.
public sealed interface SharingAnswer {
    Message NOT_IN_AUDIENCE =
            Message.of("share.no-access", "you do not have access to this app; ask the app's owners for access");
    Message NEEDS_OWN_ORIGIN = Message.of(
            "share.needs-origin",
            "At this address, the app's pages could act in the portal with your"
                    + " permissions. An administrator can prevent this by giving each session its"
                    + " own host name (sessions.domain).");

    /// @param session the updated session
    record Done(Session session) implements SharingAnswer {}

    /// The request was refused, and nothing was changed.
    /// @param reason the reason, including what to do
    record Refused(Message reason) implements SharingAnswer {}
}
