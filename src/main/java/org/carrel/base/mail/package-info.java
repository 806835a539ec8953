/// Mails to administrators and users: `Mailer` sends a `Mail`.
@org.jspecify.annotations.NullMarked
package org.carrel.base.mail;
