/// Sends email to administrators and users. Start with `Mailer`, which sends a `Mail`.
@org.jspecify.annotations.NullMarked
package org.carrel.base.mail;
