/// `SmtpMailer`, the only code that sees the library for mail. See `OptionalLibrary`.
@org.jspecify.annotations.NullMarked
package org.carrel.base.mail.smtp;
