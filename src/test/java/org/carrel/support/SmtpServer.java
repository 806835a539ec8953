package org.carrel.support;

import jakarta.mail.internet.MimeMessage;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// A mail server on a loopback port that records the messages it receives. It implements enough of SMTP (RFC 5321) for
/// a client to send one message. With a certificate, it also supports STARTTLS and authentication.
public final class SmtpServer implements AutoCloseable {
    /// Carrel sends an alert only after it has lasted a minute, and sends at most one such email a minute.
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ServerSocket listener;
    private final Optional<SSLContext> tls;
    private final List<String> commands = new CopyOnWriteArrayList<>();
    private final List<String> mails = new CopyOnWriteArrayList<>();

    private final Map<String, String> refusals = new ConcurrentHashMap<>();
    private volatile BooleanSupplier confirms = () -> true;

    public SmtpServer(Optional<SSLContext> tls) throws IOException {
        this(tls, new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    }

    public SmtpServer(Optional<SSLContext> tls, ServerSocket listener) {
        this.listener = listener;
        this.tls = tls;
        Thread.ofVirtual().name("smtp-server").start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /// Returns the commands from all connections. Commands that were sent over TLS have the prefix `tls: `.
    public List<String> commands() {
        return List.copyOf(commands);
    }

    /// Returns the received messages, including their headers.
    public List<String> mails() {
        return List.copyOf(mails);
    }

    /// Waits for a message whose headers and text contain all the parts.
    /// @return the decoded text of the first such message
    public String awaitText(String... parts) throws Exception {
        // Quoted-printable encoding breaks long lines.
        Predicate<String> isWanted = mail -> Stream.of(parts).allMatch(mail.replace("=\r\n", "")::contains);
        Await.until(
                "an email with " + List.of(parts), TIMEOUT, () -> mails.stream().anyMatch(isWanted));
        byte[] mail = mails.stream().filter(isWanted).findFirst().orElseThrow().getBytes(StandardCharsets.UTF_8);
        return (String) new MimeMessage(null, new ByteArrayInputStream(mail)).getContent();
    }

    /// Responds to the next occurrence of a command with the given line.
    public void refuseOnce(String command, String response) {
        refusals.put(command, response);
    }

    /// Tests the condition after each message. If it is false, the server hangs up without a response.
    public void confirmIf(BooleanSupplier condition) {
        confirms = condition;
    }

    private void accept() {
        while (true)
            try (Socket client = listener.accept()) {
                serve(client, "");
            } catch (IOException over) {
                if (listener.isClosed()) return;
            }
    }

    private void serve(Socket client, String within) throws IOException {
        var in = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
        var out = new PrintStream(client.getOutputStream(), true, StandardCharsets.UTF_8);
        boolean canEncrypt = tls.isPresent() && within.isEmpty();
        if (within.isEmpty()) out.print("220 ready\r\n");
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            commands.add(within + line);
            String command = line.split("[ :]")[0];
            String refusal = refusals.remove(command);
            if (refusal != null) {
                out.print(refusal + "\r\n");
                continue;
            }
            switch (command) {
                case "EHLO" -> {
                    out.print("250-localhost\r\n");
                    if (canEncrypt) out.print("250-STARTTLS\r\n");
                    if (!within.isEmpty()) out.print("250-AUTH PLAIN XOAUTH2\r\n");
                    out.print("250 8BITMIME\r\n");
                }
                case "STARTTLS" -> {
                    out.print("220 go ahead\r\n");
                    SSLSocket secret =
                            (SSLSocket) tls.orElseThrow().getSocketFactory().createSocket(client, null, true);
                    secret.setUseClientMode(false);
                    serve(secret, "tls: ");
                    return;
                }
                case "AUTH" -> out.print("235 welcome\r\n");
                case "DATA" -> {
                    out.print("354 go ahead\r\n");
                    mails.add(mail(in));
                    if (!confirms.getAsBoolean()) return;
                    out.print("250 taken\r\n");
                }
                case "QUIT" -> {
                    out.print("221 bye\r\n");
                    return;
                }
                default -> out.print("250 fine\r\n");
            }
        }
    }

    private static String mail(BufferedReader in) throws IOException {
        StringBuilder mail = new StringBuilder();
        for (String line = in.readLine(); line != null && !line.equals("."); line = in.readLine())
            mail.append(line.startsWith(".") ? line.substring(1) : line).append("\r\n");
        return mail.toString();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
