package org.carrel.base.mail.smtp;

import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Date;
import java.util.Optional;
import java.util.Properties;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.file.CaFile;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.Mailer;

/// Speaks SMTP by Angus Mail. Mails are rare, so each has a connection of its own.
public record SmtpMailer(MailSettings settings) implements Mailer {
    /// for each answer
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final String UTF_8 = StandardCharsets.UTF_8.name();

    @Override
    public void send(Mail mail) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader usual = thread.getContextClassLoader();
        // where the library looks for its own parts
        thread.setContextClassLoader(SmtpMailer.class.getClassLoader());
        try {
            Session session = Session.getInstance(properties());
            MimeMessage message = message(mail, session);
            try (Transport transport = session.getTransport("smtp")) {
                if (settings.user().isPresent())
                    transport.connect(settings.user().get(), password());
                else transport.connect();
                transport.sendMessage(message, message.getAllRecipients());
            }
        } catch (MessagingException refused) {
            throw new IOException(
                    settings.server() + " did not accept the email to " + mail.to() + ": " + words(refused), refused);
        } finally {
            thread.setContextClassLoader(usual);
        }
    }

    private MimeMessage message(Mail mail, Session session) throws MessagingException, IOException {
        MimeMessage message = new MimeMessage(session);
        message.setFrom(new InternetAddress(settings.from().value(), "Carrel", UTF_8));
        message.setRecipient(
                Message.RecipientType.TO, new InternetAddress(mail.to().value()));
        message.setSubject(mail.subject(), UTF_8);
        message.setText(mail.text(), UTF_8);
        message.setSentDate(new Date());
        // keeps those who are on holiday from answering; RFC 3834
        message.setHeader("Auto-Submitted", "auto-generated");
        message.saveChanges();
        return message;
    }

    /// Source: the package org.eclipse.angus.mail.smtp of its documentation.
    private Properties properties() throws IOException {
        URI server = settings.server();
        boolean tls = server.getScheme().equals("smtps");
        String patience = Long.toString(PATIENCE.toMillis());
        Properties properties = new Properties();
        properties.setProperty("mail.from", settings.from().value());
        properties.setProperty("mail.smtp.host", server.getHost().replaceAll("[\\[\\]]", ""));
        properties.setProperty("mail.smtp.port", Integer.toString(server.getPort()));
        properties.setProperty(
                "mail.smtp.auth", Boolean.toString(settings.user().isPresent()));
        if (settings.oauth().isPresent()) properties.setProperty("mail.smtp.auth.mechanisms", "XOAUTH2");
        properties.setProperty("mail.smtp.ssl.enable", Boolean.toString(tls));
        properties.put(
                "mail.smtp.ssl.socketFactory",
                CaFile.trusting(settings.caFile()).getSocketFactory());
        properties.setProperty("mail.smtp.ssl.socketFactory.fallback", "false");
        properties.setProperty("mail.smtp.ssl.checkserveridentity", "true");
        properties.setProperty("mail.smtp.starttls.enable", Boolean.toString(!tls && settings.requireTls()));
        properties.setProperty("mail.smtp.starttls.required", Boolean.toString(!tls && settings.requireTls()));
        for (String each : new String[] {"connectiontimeout", "timeout", "writetimeout"})
            properties.setProperty("mail.smtp." + each, patience);
        return properties;
    }

    /// Read each time: it may have been changed.
    private String password() throws IOException {
        Optional<Path> file = settings.passwordFile();
        String secret = file.isEmpty() ? "" : Files.readString(file.get()).strip();
        return settings.oauth().isPresent() ? MailToken.fetch(settings.oauth().get(), secret) : secret;
    }

    /// What the server said is in the last of them.
    private static String words(MessagingException refused) {
        StringBuilder words = new StringBuilder();
        Exception each = refused;
        for (int depth = 0; each != null && depth < 5; depth++) {
            if (each.getMessage() != null)
                words.append(words.isEmpty() ? "" : "; ")
                        .append(each.getMessage().strip());
            each = each instanceof MessagingException more ? more.getNextException() : null;
        }
        return words.toString().replaceAll("\\p{Cc}+", " ");
    }
}
