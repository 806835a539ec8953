package org.carrel.base.mail.smtp;

import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Date;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.file.CaFile;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.mail.Mailer;
import org.carrel.base.mail.TemporaryMailException;
import org.carrel.base.mail.UnconfirmedMailException;

/// Sends email over SMTP with Angus Mail. Emails are rare, so each uses a new connection.
public record SmtpMailer(MailSettings settings) implements Mailer {
    /// The timeout for each response from the server, except for the confirmation of the email.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// Finds a 4xx response or a closed connection in the library's messages. Not every exception has a field for the
    /// response code: those about the greeting and authentication lack one.
    private static final Pattern TEMPORARY_RESPONSE = Pattern.compile("(^|response: )(4\\d\\d\\b|\\[EOF])");

    private static final int MAX_CAUSES = 5;
    private static final String UTF_8 = StandardCharsets.UTF_8.name();

    @Override
    public void send(Mail mail) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        // The library finds its providers through the context class loader.
        thread.setContextClassLoader(SmtpMailer.class.getClassLoader());
        boolean isAccepted = false;
        try {
            Session session = Session.getInstance(properties());
            MimeMessage message = message(mail, session);
            try (SmtpConnection connection = new SmtpConnection(session, Mailer.CONFIRMATION_TIMEOUT)) {
                connect(connection);
                transmit(message, connection);
                isAccepted = true;
            }
        } catch (MessagingException refused) {
            // Only the closing of the connection failed, so a retry would send the email twice.
            if (isAccepted) return;
            String problem = settings.server() + " did not accept the email to " + mail.to() + ": " + describe(refused);
            throw isTemporary(refused) ? new TemporaryMailException(problem) : new IOException(problem, refused);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    @Override
    public void tryConnection() throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(SmtpMailer.class.getClassLoader());
        try (SmtpConnection connection = new SmtpConnection(Session.getInstance(properties()), TIMEOUT)) {
            connect(connection);
        } catch (MessagingException refused) {
            throw new IOException(describe(refused), refused);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private void connect(SmtpConnection connection) throws MessagingException, IOException {
        if (settings.user().isPresent()) connection.connect(settings.user().get(), password());
        else connection.connect();
    }

    private void transmit(MimeMessage message, SmtpConnection connection) throws MessagingException, IOException {
        try {
            connection.sendMessage(message, message.getAllRecipients());
        } catch (MessagingException failed) {
            if (!connection.isUnconfirmed()) throw failed;
            throw new UnconfirmedMailException(settings.server() + " received the email but did not confirm it ("
                    + describe(failed) + "). The email may have been delivered, so Carrel does not send it again");
        }
    }

    private MimeMessage message(Mail mail, Session session) throws MessagingException, IOException {
        MimeMessage message = new MimeMessage(session);
        message.setFrom(new InternetAddress(settings.from().value(), "Carrel", UTF_8));
        message.setRecipient(
                Message.RecipientType.TO, new InternetAddress(mail.to().value()));
        message.setSubject(mail.subject(), UTF_8);
        MimeBody.fill(message, mail);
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

    private static boolean isTemporary(MessagingException refused) {
        return Stream.<Throwable>iterate(refused, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof SocketException
                        || cause instanceof SocketTimeoutException
                        || cause instanceof UnknownHostException
                        || TEMPORARY_RESPONSE
                                .matcher(String.valueOf(cause.getMessage()))
                                .find());
    }

    /// Joins the messages of the chained exceptions. The last one contains the server's response.
    private static String describe(MessagingException refused) {
        StringBuilder text = new StringBuilder();
        Exception each = refused;
        for (int depth = 0; each != null && depth < MAX_CAUSES; depth++) {
            if (each.getMessage() != null)
                text.append(text.isEmpty() ? "" : "; ").append(each.getMessage().strip());
            each = each instanceof MessagingException more ? more.getNextException() : null;
        }
        return text.toString().replaceAll("\\p{Cc}+", " ");
    }
}
