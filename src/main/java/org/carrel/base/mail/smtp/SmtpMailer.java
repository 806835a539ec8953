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
import org.carrel.base.file.CaFile;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.mail.Mailer;

/// Sends email over SMTP with Angus Mail. Emails are rare, so each uses a new connection.
public record SmtpMailer(MailSettings settings) implements Mailer {
    /// The timeout for each response from the server.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String UTF_8 = StandardCharsets.UTF_8.name();

    @Override
    public void send(Mail mail) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        // The library finds its providers through the context class loader.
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
                    settings.server() + " did not accept the email to " + mail.to() + ": " + describe(refused),
                    refused);
        } finally {
            thread.setContextClassLoader(previous);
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
        // This header suppresses out-of-office replies (RFC 3834).
        message.setHeader("Auto-Submitted", "auto-generated");
        message.saveChanges();
        return message;
    }

    /// Builds the session properties, which are documented in the package `org.eclipse.angus.mail.smtp`.
    private Properties properties() throws IOException {
        URI server = settings.server();
        boolean tls = server.getScheme().equals("smtps");
        String timeout = Long.toString(TIMEOUT.toMillis());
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
            properties.setProperty("mail.smtp." + each, timeout);
        return properties;
    }

    /// Returns the password or access token. The file is read every time, because it may have changed.
    private String password() throws IOException {
        Optional<Path> file = settings.passwordFile();
        String secret = file.isEmpty() ? "" : Files.readString(file.get()).strip();
        return settings.oauth().isPresent() ? MailToken.fetch(settings.oauth().get(), secret) : secret;
    }

    /// Joins the messages of the chained exceptions. The last one contains the server's response.
    private static String describe(MessagingException refused) {
        StringBuilder text = new StringBuilder();
        Exception each = refused;
        for (int depth = 0; each != null && depth < 5; depth++) {
            if (each.getMessage() != null)
                text.append(text.isEmpty() ? "" : "; ").append(each.getMessage().strip());
            each = each instanceof MessagingException more ? more.getNextException() : null;
        }
        return text.toString().replaceAll("\\p{Cc}+", " ");
    }
}
