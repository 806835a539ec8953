/// Sends email to administrators and users. Start with `MailQueue`, which sends a `Mail`.
@org.jspecify.annotations.NullMarked
package org.carrel.base.mail;
