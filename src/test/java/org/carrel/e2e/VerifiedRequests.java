package org.carrel.e2e;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.base.Threads;
import org.carrel.base.file.CaFile;

/// Keeps requesting the sign-in page from gateways on loopback. Each request makes a full TLS handshake, and verifies
/// the certificate's chain, validity and name.
final class VerifiedRequests implements AutoCloseable {
    final List<String> failures = new CopyOnWriteArrayList<>();
    final AtomicInteger successes = new AtomicInteger();
    private final Path root;
    private final String host;
    private final Thread thread;
    private volatile boolean isClosed;

    VerifiedRequests(Path root, String host, List<Integer> ports) {
        this.root = root;
        this.host = host;
        thread = Threads.start("verified-requests", () -> {
            while (!isClosed) {
                for (int port : ports)
                    try {
                        servedSerial(port);
                        successes.incrementAndGet();
                    } catch (IOException | RuntimeException failed) {
                        failures.add(Instant.now() + " " + port + " " + failed);
                    }
                Thread.sleep(100);
            }
        });
    }

    /// Sends one request, and returns the serial number of the gateway's certificate.
    String servedSerial(int port) throws IOException {
        // A new context cannot resume a TLS session, which would skip the certificate.
        SSLContext context = CaFile.trusting(Optional.of(root));
        try (Socket plain = new Socket("127.0.0.1", port);
                SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true)) {
            socket.setSoTimeout(30_000);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            String request = "GET /sign-in HTTP/1.1\r\nHost: " + host + ":" + port + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!response.startsWith("HTTP/1.1 200")) throw new IOException("unexpected response: " + response);
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSerialNumber()
                    .toString(16);
        }
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        thread.join();
    }
}
