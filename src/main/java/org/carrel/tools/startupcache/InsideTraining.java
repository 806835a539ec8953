package org.carrel.tools.startupcache;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.carrel.base.RandomBytes;
import org.carrel.base.child.ChildProgram;
import org.carrel.cluster.trust.PinnedServerKey;
import org.carrel.launch.inside.FrameSocket;
import org.carrel.launch.inside.InsideCredentials;
import org.carrel.launch.inside.InsideFrame;
import org.carrel.launch.inside.InsideFrame.Type;
import org.carrel.launch.inside.NodeDialer;

/// Plays the node and the app for the training run that builds the startup cache of `carrel inside session`.
public final class InsideTraining {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /// Long enough that the time limit of the `carrel` script decides, which reports a timeout and allows a retry.
    private static final Duration CACHE_WRITE_TIMEOUT = Duration.ofMinutes(30);

    private InsideTraining() {}

    /// @param args the Java command that runs `InsideMain` and writes the cache
    public static void main(String[] args) throws IOException, InterruptedException, CertificateException {
        Path directory = Files.createTempDirectory("carrel-inside");
        Path keyFile = directory.resolve("key");
        Path credentials = directory.resolve("credentials");
        Path socket = Files.createDirectory(directory.resolve("run")).resolve("s");
        try (ServerSocket node = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                ServerSocketChannel app = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                        .bind(UnixDomainSocketAddress.of(socket))) {
            node.setSoTimeout((int) TIMEOUT.toMillis());
            PinnedServerKey key = PinnedServerKey.open(keyFile, Instant.now());
            Files.writeString(
                    credentials,
                    new InsideCredentials(
                                    node.getInetAddress().getHostAddress(),
                                    node.getLocalPort(),
                                    NodeDialer.fingerprint(key.certificate()),
                                    RandomBytes.hex(8),
                                    "training",
                                    TIMEOUT,
                                    TIMEOUT)
                            .format());
            List<String> command = new ArrayList<>(List.of(args));
            command.addAll(List.of("--credentials", credentials.toString(), "--directory", directory.toString()));
            command.addAll(List.of("--", "/bin/sh", "-c", "echo started; exec sleep 60"));
            Process inside = ChildProgram.of(command)
                    .output(Redirect.INHERIT)
                    .errors(Redirect.INHERIT)
                    .start();
            try {
                exercise(node, key, app);
                if (!inside.waitFor(CACHE_WRITE_TIMEOUT)) throw new IOException("the training run did not end");
            } finally {
                inside.destroy();
            }
        } finally {
            for (Path path : List.of(keyFile, credentials, socket, directory.resolve("run"), directory))
                Files.deleteIfExists(path);
        }
    }

    private static void exercise(ServerSocket node, PinnedServerKey key, ServerSocketChannel app) throws IOException {
        try (FrameSocket control = accept(node, key)) {
            request(control, InsideFrame.of(Type.WELCOME), Type.LISTENING);
            app.accept().close();
            control.write(InsideFrame.of(Type.DIAL));
            try (FrameSocket stream = accept(node, key)) {
                request(stream, InsideFrame.of(Type.OPEN), Type.REPLY);
                try (SocketChannel connection = app.accept()) {
                    connection.write(ByteBuffer.allocate(1));
                    request(stream, new InsideFrame(Type.DATA, 0, new byte[1]), Type.DATA);
                    request(stream, InsideFrame.of(Type.END), Type.STOP);
                    request(stream, InsideFrame.of(Type.STOP), Type.END);
                }
            }
            request(control, InsideFrame.of(Type.USAGE), Type.REPLY);
            request(control, InsideFrame.of(Type.READ_FILES, 0, List.of("*")), Type.REPLY);
            request(control, InsideFrame.of(Type.SIGNAL, 0, List.of("TERM")), Type.EXIT);
            control.write(InsideFrame.of(Type.EXIT_RECORDED));
        }
    }

    private static FrameSocket accept(ServerSocket node, PinnedServerKey key) throws IOException {
        Socket tcp = node.accept();
        FrameSocket socket = new FrameSocket(
                tcp, (SSLSocket) key.context().getSocketFactory().createSocket(tcp, null, true));
        socket.read(InsideFrame.MAX_CONTROL_BYTES, TIMEOUT);
        return socket;
    }

    private static void request(FrameSocket socket, InsideFrame frame, Type answer) throws IOException {
        socket.write(frame);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (socket.read(InsideFrame.MAX_CONTROL_BYTES, TIMEOUT).type() != answer)
            if (deadline - System.nanoTime() < 0) throw new IOException("no answer to " + frame.type());
    }
}
