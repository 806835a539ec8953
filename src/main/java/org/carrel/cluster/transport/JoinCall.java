package org.carrel.cluster.transport;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.base.json.Json;
import org.carrel.domain.membership.Candidate;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.Newcomer;

/// What a machine with a token says at the door of the node that gave it out. Blocking.
public final class JoinCall {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private JoinCall() {}

    /// Asks the token's doors one after the other, until one answers.
    /// @param keyDirectory made by it, complete or not at all
    /// @return name of the cluster it is a node of now
    /// @throws IOException when none answers, or the token is refused; the message says what to do
    public static ClusterName join(Newcomer newcomer, Path keyDirectory) throws IOException {
        IOException last = new IOException("the join token contains no node address");
        for (String door : newcomer.token().doors()) {
            JoinWords.Joined answer;
            try {
                answer = ask(newcomer, Candidate.of(door));
            } catch (IOException | IllegalArgumentException unheard) {
                last = new IOException(unheard(door, unheard), unheard);
                continue;
            }
            if (answer.refused() != null)
                throw new IOException(door + " rejected the request to join: " + clean(answer.refused()));
            return settle(newcomer, answer, keyDirectory);
        }
        throw last;
    }

    private static JoinWords.Joined ask(Newcomer newcomer, Candidate door) throws IOException {
        byte[] words = Json.bytes(new JoinWords.Join(
                newcomer.token().id(),
                newcomer.token().secret(),
                newcomer.node().value(),
                Base64.getEncoder().encodeToString(newcomer.request())));
        InetSocketAddress address = new InetSocketAddress(door.host(), door.port());
        if (address.isUnresolved()) throw new IOException("could not resolve the host name " + door.host());
        try (Socket plain = new Socket()) {
            plain.connect(address, (int) PATIENCE.toMillis());
            plain.setSoTimeout((int) PATIENCE.toMillis());
            try (SSLSocket socket =
                    (SSLSocket) newcomer.tls().getSocketFactory().createSocket(plain, door.host(), door.port(), true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setServerNames(List.of(new SNIHostName(Greeting.NEWCOMER)));
                parameters.setApplicationProtocols(new String[] {Joining.ALPN});
                socket.setSSLParameters(parameters);
                // the other side is known before the secret is said
                socket.startHandshake();
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeShort(words.length);
                out.write(words);
                out.flush();
                DataInputStream in = new DataInputStream(socket.getInputStream());
                byte[] answer = new byte[in.readUnsignedShort()];
                in.readFully(answer);
                return Json.readAnswer(answer, JoinWords.Joined.class);
            }
        }
    }

    private static ClusterName settle(Newcomer newcomer, JoinWords.Joined answer, Path keyDirectory)
            throws IOException {
        if (answer.certificate() == null
                || answer.cluster() == null
                || answer.secret() == null
                || answer.issuers() == null) throw new IOException("the response to the join request is incomplete");
        try {
            Base64.Decoder bytes = Base64.getDecoder();
            List<String> issuers = answer.issuers().stream()
                    .map(door -> Candidate.of(door).toString())
                    .toList();
            return newcomer.settle(
                    bytes.decode(answer.certificate()),
                    bytes.decode(answer.cluster()),
                    bytes.decode(answer.secret()),
                    issuers,
                    keyDirectory);
        } catch (IllegalArgumentException nonsense) {
            throw new IOException("the response to the join request is invalid: " + nonsense.getMessage(), nonsense);
        }
    }

    private static String unheard(String door, Exception why) {
        boolean shaken = why instanceof SSLHandshakeException;
        return door
                + (shaken
                        ? " did not accept this machine's join token, or the token is for a different cluster ("
                        : " could not be reached (")
                + clean(String.valueOf(why.getMessage()))
                + (shaken
                        ? "); if that node was restarted, create a new token with `carrel invite`"
                        : "); check that this machine is allowed to connect to that node's peer port");
    }

    private static String clean(String text) {
        String cut = text.length() > 200 ? text.substring(0, 200) + "…" : text;
        return cut.replaceAll("\\p{Cntrl}", "?");
    }
}
