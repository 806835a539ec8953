package org.carrel.feature.users;

import java.io.IOException;

/// Sends invitation links to users by email.
@FunctionalInterface
public interface InvitationSender {
    /// @param address the recipient's email address
    /// @param user the recipient's user name in Carrel
    /// @throws IOException if sending fails; the message includes the mail server's response
    void send(String address, String user, String link) throws IOException;
}
