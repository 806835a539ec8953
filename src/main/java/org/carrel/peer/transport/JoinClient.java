package org.carrel.peer.transport;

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
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.JoiningNode;
import org.carrel.domain.Excerpts;
import org.carrel.domain.membership.Candidate;

/// A blocking client that joins a cluster by presenting a join token to the node that issued it.
public final class JoinClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private JoinClient() {}

    /// Tries the addresses in the token in order, until one responds.
    /// @param keyDirectory the directory for the node's keys, which is created atomically
    /// @return the name of the cluster that this machine has joined
    /// @throws IOException if no address responds or the token is rejected; the message says what to do
    public static ClusterName join(JoiningNode newcomer, Path keyDirectory) throws IOException {
        IOException last = new IOException("the join token contains no node address");
        for (String peer : newcomer.token().peerAddresses()) {
            JoinMessages.Joined response;
            try {
                response = sendRequest(newcomer, Candidate.of(peer));
            } catch (IOException | IllegalArgumentException failure) {
                last = new IOException(describeFailure(peer, failure), failure);
                continue;
            }
            if (response.refused() != null)
                throw new IOException(peer + " rejected the request to join: " + sanitize(response.refused()));
            return saveCredentials(newcomer, response, keyDirectory);
        }
        throw last;
    }

    private static JoinMessages.Joined sendRequest(JoiningNode newcomer, Candidate peer) throws IOException {
        byte[] request = Json.bytes(new JoinMessages.Join(
                newcomer.token().id(),
                newcomer.token().secret(),
                newcomer.node().value(),
                Base64.getEncoder().encodeToString(newcomer.request())));
        InetSocketAddress address = new InetSocketAddress(peer.host(), peer.port());
        if (address.isUnresolved()) throw new IOException("could not resolve the host name " + peer.host());
        try (Socket plain = new Socket()) {
            plain.connect(address, (int) TIMEOUT.toMillis());
            plain.setSoTimeout((int) TIMEOUT.toMillis());
            try (SSLSocket socket =
                    (SSLSocket) newcomer.tls().getSocketFactory().createSocket(plain, peer.host(), peer.port(), true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setServerNames(List.of(new SNIHostName(PeerSniHandler.JOIN_SERVER_NAME)));
                parameters.setApplicationProtocols(new String[] {JoinRequestHandler.ALPN});
                socket.setSSLParameters(parameters);
                // Authenticate the server before sending the secret.
                socket.startHandshake();
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeShort(request.length);
                out.write(request);
                out.flush();
                DataInputStream in = new DataInputStream(socket.getInputStream());
                byte[] response = new byte[in.readUnsignedShort()];
                in.readFully(response);
                return Json.readResponse(response, JoinMessages.Joined.class);
            }
        }
    }

    private static ClusterName saveCredentials(JoiningNode newcomer, JoinMessages.Joined response, Path keyDirectory)
            throws IOException {
        if (response.certificate() == null
                || response.cluster() == null
                || response.secret() == null
                || response.issuers() == null) throw new IOException("the response to the join request is incomplete");
        try {
            Base64.Decoder bytes = Base64.getDecoder();
            List<String> issuers = response.issuers().stream()
                    .map(peer -> Candidate.of(peer).toString())
                    .toList();
            return newcomer.completeJoin(
                    bytes.decode(response.certificate()),
                    bytes.decode(response.cluster()),
                    bytes.decode(response.secret()),
                    issuers,
                    keyDirectory);
        } catch (IllegalArgumentException invalid) {
            throw new IOException("the response to the join request is invalid: " + invalid.getMessage(), invalid);
        }
    }

    private static String describeFailure(String peer, Exception cause) {
        String reason = sanitize(String.valueOf(cause.getMessage()));
        if (cause instanceof SSLHandshakeException)
            return peer + " did not accept this machine's join token, or the token is for a different cluster ("
                    + reason + "); if that node was restarted, create a new token with `carrel invite`";
        return peer + " could not be reached (" + reason
                + "); check that this machine is allowed to connect to that node's peer port";
    }

    private static String sanitize(String text) {
        return Excerpts.printable(text, 200);
    }
}
