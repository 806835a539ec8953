/// Sends email over SMTP with `SmtpMailer`. Only this package uses the mail library, which `OptionalLibrary` loads.
@org.jspecify.annotations.NullMarked
package org.carrel.base.mail.smtp;
