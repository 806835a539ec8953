package org.carrel.feature.users;

import java.net.URI;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.Mailer;
import org.carrel.domain.user.MailAddress;

/// Composes the invitation email, which gives a new user the user name and a link for setting a password.
public final class InvitationMail {
    private InvitationMail() {}

    public static InvitationSender createSender(Mailer mailer) {
        return (address, user, link) -> mailer.send(compose(new MailAddress(address), user, link));
    }

    private static Mail compose(MailAddress to, String user, String link) {
        String portal = URI.create(link).getAuthority();
        return new Mail(to, "Your account on " + portal, """
                Hello,

                You now have an account on %s. Your user name is: %s

                Open the link below to choose your password. The link can be used once and expires in one week.
                %s

                Do not share this link. Anyone who has it can sign in as you.
                """.formatted(portal, user, link));
    }
}
