package org.carrel.base.mail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import jakarta.mail.Multipart;
import jakarta.mail.Session;
import jakarta.mail.internet.MimeMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.carrel.base.json.Json;
import org.carrel.domain.user.MailAddress;
import org.carrel.support.PemFiles;
import org.carrel.support.SmtpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MailerTest {
    private static final MailAddress ADA = new MailAddress("ada@lab.example");

    @TempDir
    Path directory;

    @Test
    void a_4xx_response_and_an_unreachable_server_are_temporary_failures() throws Exception {
        Mail mail = new Mail(ADA, "", "");
        SmtpServer server = new SmtpServer(Optional.empty());
        Mailer mailer = Mailer.create(settingsFor(server, false, Optional.empty(), Optional.empty()));
        try (server) {
            for (String command : List.of("MAIL", "RCPT", "DATA")) {
                server.refuseOnce(command, "451 try again later");
                assertThatThrownBy(() -> mailer.send(mail)).as(command).isInstanceOf(TemporaryMailException.class);
                server.refuseOnce(command, "550 see rule 451");
                assertThatThrownBy(() -> mailer.send(mail)).as(command).isExactlyInstanceOf(IOException.class);
            }
        }
        assertThatThrownBy(() -> mailer.send(mail)).isInstanceOf(TemporaryMailException.class);
    }

    @Test
    void an_email_that_was_received_but_not_confirmed_is_no_temporary_failure() throws Exception {
        try (SmtpServer server = new SmtpServer(Optional.empty())) {
            server.confirmIf(() -> false);
            Mailer mailer = Mailer.create(settingsFor(server, false, Optional.empty(), Optional.empty()));
            assertThatThrownBy(() -> mailer.send(new Mail(ADA, "", ""))).isInstanceOf(UnconfirmedMailException.class);
        }
    }

    @Test
    void control_characters_cannot_inject_headers_or_smtp_commands() throws Exception {
        try (SmtpServer server = new SmtpServer(Optional.empty())) {
            Mailer mailer = Mailer.create(settingsFor(server, false, Optional.empty(), Optional.empty()));
            mailer.send(
                    new Mail(ADA, "Müller\r\nBcc: eve@lab.example\r\n\r\nx", "Müller\n.\nMAIL FROM:<eve>\r\u0000end"));
            assertThat(server.commands())
                    .filteredOn(it -> it.startsWith("RCPT"))
                    .containsExactly("RCPT TO:<" + ADA + ">");
            MimeMessage mail = parsed(server.mails().getFirst());
            assertThat(mail.getSubject()).isEqualTo("Müller Bcc: eve@lab.example x");
            assertThat(mail.getHeader("Bcc")).isNull();
            assertThat(mail.getFrom()).extracting(Object::toString).containsExactly("Carrel <carrel@lab.example>");
            assertThat(mail.getContent().toString().strip())
                    .isEqualToNormalizingNewlines("Müller\n.\nMAIL FROM:<eve>  end");
        }
    }

    @Test
    void an_email_can_have_html_with_images_and_attachments() throws Exception {
        byte[] content = "a,b\n.\n".getBytes(StandardCharsets.UTF_8);
        Mail.Source source = () -> new ByteArrayInputStream(content);
        try (SmtpServer server = new SmtpServer(Optional.empty())) {
            Mailer.create(settingsFor(server, false, Optional.empty(), Optional.empty()))
                    .send(new Mail(
                            ADA,
                            "",
                            "marée",
                            Optional.of("<b>marée</b>"),
                            List.of(new Mail.Part("img1.png", source)),
                            List.of(new Mail.Part("marée\n\"1\".csv", source))));
            var mixed = (Multipart) parsed(server.mails().getFirst()).getContent();
            var alternative = (Multipart) mixed.getBodyPart(0).getContent();
            var related = (Multipart) alternative.getBodyPart(1).getContent();
            assertThat(alternative.getBodyPart(0).getContent()).isEqualTo("marée");
            assertThat(related.getBodyPart(0).getContent()).isEqualTo("<b>marée</b>");
            assertThat(related.getBodyPart(1).getHeader("Content-ID")).containsExactly("<img1.png>");
            assertThat(related.getBodyPart(1).getContentType()).startsWith("image/png");
            assertThat(mixed.getBodyPart(1).getFileName()).isEqualTo("marée \"1\".csv");
            assertThat(mixed.getBodyPart(1).getInputStream()).hasBinaryContent(content);
        }
    }

    @Test
    void sends_nothing_to_a_server_without_tls_if_tls_is_required() throws Exception {
        try (SmtpServer server = new SmtpServer(Optional.empty())) {
            Mailer mailer = Mailer.create(settingsFor(server, true, Optional.empty(), Optional.empty()));
            assertThatThrownBy(() -> mailer.send(new Mail(ADA, "", "")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("STARTTLS");
            assertThat(server.commands()).allMatch(it -> it.matches("EHLO.*|QUIT"));
        }
    }

    @Test
    void sends_the_password_only_to_a_server_with_a_trusted_certificate() throws Exception {
        PemFiles files = PemFiles.make(directory, "mail");
        Path password = Files.writeString(directory.resolve("password"), "secret\n");
        try (SmtpServer server = new SmtpServer(Optional.of(files.serverContext()))) {
            Mail mail = new Mail(ADA, "", "");
            Mailer unknown = Mailer.create(settingsFor(server, true, Optional.of(password), Optional.empty()));
            assertThatThrownBy(() -> unknown.send(mail)).hasMessageContaining("certification path");
            assertThat(server.mails()).isEmpty();
            assertThat(server.commands()).noneMatch(it -> it.contains("AUTH"));
            Mailer known =
                    Mailer.create(settingsFor(server, true, Optional.of(password), Optional.of(files.certificate())));
            known.send(mail);
            assertThat(server.mails()).hasSize(1);
            String signedInAs =
                    Base64.getEncoder().encodeToString("carrel\0carrel\0secret".getBytes(StandardCharsets.UTF_8));
            assertThat(server.commands()).contains("tls: AUTH PLAIN " + signedInAs);
        }
    }

    @Test
    void with_oauth_the_mail_server_gets_an_access_token_instead_of_the_secret() throws Exception {
        HttpServer tokens = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        tokens.createContext("/", exchange -> {
            boolean isRight = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)
                    .equals("grant_type=client_credentials&client_id=app&client_secret=a%26b&scope=smtp");
            exchange.sendResponseHeaders(isRight ? 200 : 401, 0);
            exchange.getResponseBody()
                    .write(Json.bytes(
                            isRight ? Map.of("access_token", "t1") : Map.of("error_description", "wrong secret")));
            exchange.close();
        });
        tokens.start();
        PemFiles files = PemFiles.make(directory, "mail");
        Path secret = Files.writeString(directory.resolve("secret"), "old");
        URI url = URI.create("http://127.0.0.1:" + tokens.getAddress().getPort());
        try (SmtpServer server = new SmtpServer(Optional.of(files.serverContext()))) {
            Mailer mailer = Mailer.create(new MailSettings(
                    URI.create("smtp://localhost:" + server.port()),
                    true,
                    ADA,
                    Optional.of("box"),
                    Optional.of(secret),
                    Optional.of(files.certificate()),
                    Optional.of(new MailSettings.OAuth(url, "app", "smtp")),
                    30));
            assertThatThrownBy(() -> mailer.send(new Mail(ADA, "", ""))).hasMessageContaining("401: wrong secret");
            Files.writeString(secret, "a&b\n");
            mailer.send(new Mail(ADA, "", ""));
            byte[] expected = "user=box\1auth=Bearer t1\1\1".getBytes(StandardCharsets.UTF_8);
            assertThat(server.commands())
                    .filteredOn(it -> it.contains("AUTH"))
                    .containsExactly("tls: AUTH XOAUTH2 " + Base64.getEncoder().encodeToString(expected));
        } finally {
            tokens.stop(0);
        }
    }

    private static MailSettings settingsFor(
            SmtpServer server, boolean requireTls, Optional<Path> password, Optional<Path> authorities) {
        return new MailSettings(
                URI.create("smtp://localhost:" + server.port()),
                requireTls,
                new MailAddress("carrel@lab.example"),
                password.map(it -> "carrel"),
                password,
                authorities,
                Optional.empty(),
                30);
    }

    private static MimeMessage parsed(String mail) throws Exception {
        return new MimeMessage(
                Session.getInstance(new Properties()), new ByteArrayInputStream(mail.getBytes(StandardCharsets.UTF_8)));
    }
}
