package org.carrel.base.mail;

import java.io.IOException;
import org.carrel.base.file.OptionalLibrary;

/// Sends mail.
public interface Mailer {
    /// Returns when the server has taken it, or after some tens of seconds at most.
    /// @throws IOException which says what the server said
    void send(Mail mail) throws IOException;

    /// @throws IOException when this program was installed without the library
    static Mailer through(MailSettings server) throws IOException {
        try {
            return (Mailer) openLibrary()
                    .loadClass("org.carrel.base.mail.smtp.SmtpMailer")
                    .getConstructor(MailSettings.class)
                    .newInstance(server);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new IOException("the mail library is not installed: " + missing, missing);
        }
    }

    /// To be called before root is given up, as `OptionalLibrary.open`.
    static ClassLoader openLibrary() throws IOException {
        return OptionalLibrary.open("mail", "org.carrel.mail.smtp.");
    }
}
