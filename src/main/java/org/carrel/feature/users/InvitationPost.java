package org.carrel.feature.users;

import java.io.IOException;

/// Sends people the links by which they come in.
@FunctionalInterface
public interface InvitationPost {
    /// @param address an e-mail address
    /// @param user    what they are called here
    /// @throws IOException which says what the mail server said
    void send(String address, String user, String link) throws IOException;
}
