package org.carrel.base.mail;

import java.io.IOException;
import java.time.Duration;
import org.carrel.base.file.OptionalLibrary;

/// Sends mail.
public interface Mailer {
    /// How long a server may take to confirm an email that it has received (RFC 5321, section 4.5.3.2.6).
    Duration CONFIRMATION_TIMEOUT = Duration.ofMinutes(10);

    /// Sends the email and waits until the server has accepted it, which can take `CONFIRMATION_TIMEOUT`.
    /// @throws IOException if sending fails; the message includes the server's response
    void send(Mail mail) throws IOException;

    /// Connects to the server and authenticates, if this mailer has a server of its own. Sends no email.
    default void tryConnection() throws IOException {}

    /// @throws IOException if Carrel was installed without the mail library
    static Mailer create(MailSettings server) throws IOException {
        try {
            return (Mailer) openLibrary()
                    .loadClass("org.carrel.base.mail.smtp.SmtpMailer")
                    .getConstructor(MailSettings.class)
                    .newInstance(server);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new IOException("the mail library is not installed: " + missing, missing);
        }
    }

    /// Opens the mail library. Like `OptionalLibrary.open`, this must be called before root privileges are dropped.
    static ClassLoader openLibrary() throws IOException {
        return OptionalLibrary.open("mail", "org.carrel.base.mail.smtp.");
    }
}
