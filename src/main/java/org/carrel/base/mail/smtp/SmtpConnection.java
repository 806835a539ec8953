package org.carrel.base.mail.smtp;

import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.URLName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.eclipse.angus.mail.smtp.SMTPTransport;

/// A connection for one email. Unlike the library's own, it waits longer for the confirmation than for other
/// responses, and greets the server with a name that strict servers accept.
final class SmtpConnection extends SMTPTransport {
    private static final Pattern QUALIFIED_NAME =
            Pattern.compile("(?!localhost)[A-Za-z0-9.-]+\\.(?!localdomain$)[A-Za-z][A-Za-z0-9-]*");
    /// What the library returns instead of a response code if the server has closed the connection.
    private static final int NO_RESPONSE = -1;

    private final Duration confirmationTimeout;
    private boolean isUnconfirmed;

    SmtpConnection(Session session, Duration confirmationTimeout) {
        super(session, new URLName("smtp", null, -1, null, null, null));
        this.confirmationTimeout = confirmationTimeout;
    }

    /// Returns whether the email has been sent completely, and the server has not responded since.
    boolean isUnconfirmed() {
        return isUnconfirmed;
    }

    @Override
    protected void finishData() throws IOException, MessagingException {
        isUnconfirmed = true;
        super.finishData();
    }

    /// The library has one timeout for all responses, but its socket stays usable after a timeout.
    @Override
    protected int readServerResponse() throws MessagingException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                int code = super.readServerResponse();
                if (code != NO_RESPONSE) isUnconfirmed = false;
                return code;
            } catch (MessagingException failed) {
                boolean isLate = System.nanoTime() - startNanos > confirmationTimeout.toNanos();
                if (!isUnconfirmed || isLate || !(failed.getCause() instanceof SocketTimeoutException)) throw failed;
            }
        }
    }

    /// Returns the machine's fully qualified name, or else its address (RFC 5321, section 4.1.4).
    @Override
    public synchronized String getLocalHost() {
        String name = super.getLocalHost();
        if (name != null && QUALIFIED_NAME.matcher(name).matches()) return name;
        // Connecting a datagram socket sends nothing. It only selects the local address that leads to the server.
        try (DatagramSocket route = new DatagramSocket()) {
            InetAddress server = InetAddress.getAllByName(session.getProperty("mail.smtp.host"))[0];
            route.connect(server, Integer.parseInt(session.getProperty("mail.smtp.port")));
            InetAddress own = route.getLocalAddress();
            return (own instanceof Inet6Address ? "[IPv6:" : "[")
                    + own.getHostAddress().replaceFirst("%.*", "") + "]";
        } catch (IOException | UncheckedIOException _) {
            return name == null ? "localhost" : name;
        }
    }
}
