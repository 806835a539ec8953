package org.carrel.base.mail.smtp;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.mail.Message;
import jakarta.mail.Session;
import jakarta.mail.internet.MimeMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.carrel.support.SmtpServer;
import org.junit.jupiter.api.Test;

class SmtpConnectionTest {
    private static final int TIMEOUT_MILLIS = 1000;

    @Test
    void the_confirmation_may_take_longer_than_other_responses() throws Exception {
        try (SmtpServer server = new SmtpServer(Optional.empty())) {
            server.confirmIf(() -> new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, TIMEOUT_MILLIS + 300, TimeUnit.MILLISECONDS)
                    .join());
            send(server, "r.lab.example");
            assertThat(server.mails()).hasSize(1);
            assertThat(server.commands()).startsWith("EHLO r.lab.example");
        }
    }

    @Test
    void a_machine_without_a_qualified_name_greets_with_its_address() throws Exception {
        try (SmtpServer server = new SmtpServer(Optional.empty())) {
            send(server, "localhost");
            assertThat(server.commands()).startsWith("EHLO [127.0.0.1]");
        }
    }

    private static void send(SmtpServer server, String machineName) throws Exception {
        Properties properties = new Properties();
        properties.setProperty("mail.from", "carrel@lab.example");
        properties.setProperty("mail.smtp.host", "127.0.0.1");
        properties.setProperty("mail.smtp.port", Integer.toString(server.port()));
        properties.setProperty("mail.smtp.timeout", Integer.toString(TIMEOUT_MILLIS));
        properties.setProperty("mail.smtp.localhost", machineName);
        Session session = Session.getInstance(properties);
        MimeMessage message = new MimeMessage(session);
        message.setRecipients(Message.RecipientType.TO, "ada@lab.example");
        message.setText("Hello");
        try (SmtpConnection connection = new SmtpConnection(session, Duration.ofMinutes(1))) {
            connection.connect();
            connection.sendMessage(message, message.getAllRecipients());
        }
    }
}
