package org.carrel.feature.users.email;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.auth.Signer;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;

/// Writes the emails with links for an account, and checks the codes in these links.
/// @param queue empty if no mail server is configured
/// @param portal comes from the settings, because a request's `Host` header could send the user to another server
public record AccountMail(Optional<MailQueue> queue, URI portal, Signer signer, InstantSource time) {
    private static final Duration CONFIRMATION_LIFETIME = Duration.ofDays(1);
    private static final Duration RESET_LIFETIME = Duration.ofHours(1);

    Mail confirmation(UserId user, MailAddress to, String page, String purpose) {
        URI link = portal.resolve(page + "?confirm=" + sign(purpose, to.value(), CONFIRMATION_LIFETIME));
        return new Mail(
                to, "Confirm your address on " + portal.getAuthority(), """
                The user %s wants to receive emails at this address.
                If you are this user, open the link below within one day. Otherwise, ignore this email.

                %s
                """.formatted(user.externalName(), link));
    }

    Mail reset(UserId user, MailAddress to, String stamp) {
        String code = sign(PasswordResets.PURPOSE, user + " " + stamp, RESET_LIFETIME);
        return passwordLink(user, to, "Somebody", "one hour", portal.resolve(ResetPages.RESET + "?code=" + code));
    }

    Mail resetByLecturer(UserId user, MailAddress to, URI link) {
        return passwordLink(user, to, "Your lecturer", "one day", link);
    }

    private Mail passwordLink(UserId user, MailAddress to, String requester, String lifetime, URI link) {
        return new Mail(to, "Choose a new password on " + portal.getAuthority(), """
                Hello,

                %s has requested a password link for your account. Your user name is: %s

                Open the link below to choose a new password. The link can be used once and expires in %s.

                %s

                Do not share this link with anyone. To keep your password, ignore this email.
                """.formatted(
                        requester, user.externalName(), lifetime, link));
    }

    private String sign(String purpose, String text, Duration lifetime) {
        return signer.sign(purpose, time.instant().plus(lifetime) + " " + text);
    }

    /// Returns the text in a code, unless the code has expired or has another purpose.
    Optional<String> verify(String purpose, String code) {
        return signer.verify(purpose, code)
                .map(text -> text.split(" ", 2))
                .filter(fields -> time.instant().isBefore(Instant.parse(fields[0])))
                .map(fields -> fields[1]);
    }
}
