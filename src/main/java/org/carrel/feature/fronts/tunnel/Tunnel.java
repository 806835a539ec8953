package org.carrel.feature.fronts.tunnel;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// A port of this machine, each of whose connections has a WebSocket of its own. Both directions go as fast as the
/// slower side takes them, since whoever reads here writes there.
public final class Tunnel implements AutoCloseable {
    public static final int CONNECTIONS_MOST = 500;
    private static final int BACKLOG = 128;
    private static final int PIECE = 32 * 1024;
    /// for a program that was told the end, to close
    private static final Duration LINGER = Duration.ofSeconds(10);

    private final ServerSocket listener;
    private final RemoteFront far;
    private final Consumer<String> troubles;
    private final Semaphore places = new Semaphore(CONNECTIONS_MOST);
    private final Set<Socket> programs = ConcurrentHashMap.newKeySet();

    /// @param troubles hears why a connection could not be made
    /// @throws IOException when the port is taken
    public Tunnel(InetSocketAddress at, RemoteFront far, Consumer<String> troubles) throws IOException {
        this.far = far;
        this.troubles = troubles;
        this.listener = new ServerSocket();
        try {
            listener.setReuseAddress(true);
            listener.bind(at, BACKLOG);
        } catch (IOException taken) {
            listener.close();
            throw new IOException("Could not listen on " + at + ": " + taken.getMessage(), taken);
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    /// Returns when the tunnel is closed.
    public void run() throws IOException {
        while (!listener.isClosed()) {
            Socket program;
            try {
                program = listener.accept();
            } catch (IOException broken) {
                if (listener.isClosed()) return;
                throw broken;
            }
            programs.add(program);
            Thread.ofVirtual().name("tunnel").start(() -> serve(program));
        }
    }

    private void serve(Socket program) {
        boolean place = places.tryAcquire();
        try (program) {
            program.setTcpNoDelay(true);
            program.setKeepAlive(true);
            if (place) lead(program);
            else refuse(program, true, "the tunnel has reached its limit of " + CONNECTIONS_MOST + " connections");
        } catch (IOException gone) {
            // one of both sides closed in the middle: the other one hears of it by the same
        } finally {
            if (place) places.release();
            programs.remove(program);
        }
    }

    private void lead(Socket program) throws IOException {
        WebSocketStream opened;
        try {
            opened = far.open();
        } catch (TunnelRefusedException refused) {
            refuse(program, refused.status() != 401 && refused.status() != 403, refused.why());
            return;
        } catch (IOException unreached) {
            refuse(program, true, "could not connect to " + far.gateway().text() + ": " + unreached.getMessage());
            return;
        }
        try (opened) {
            relay(program, opened);
        }
    }

    private void refuse(Socket program, boolean allowed, String why) throws IOException {
        troubles.accept(why);
        QapRefusal.say(program, allowed);
    }

    private static void relay(Socket program, WebSocketStream opened) throws IOException {
        Thread there = Thread.ofVirtual().name("tunnel-there").start(() -> send(program, opened));
        OutputStream out = program.getOutputStream();
        byte[] piece = new byte[PIECE];
        for (int count = opened.read(piece); count >= 0; count = opened.read(piece)) out.write(piece, 0, count);
        program.shutdownOutput();
        try {
            there.join(LINGER);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private static void send(Socket program, WebSocketStream opened) {
        try {
            InputStream in = program.getInputStream();
            while (opened.sendFrom(in)) {}
            opened.end();
        } catch (IOException broken) {
            try {
                opened.close(); // wakes who reads there
            } catch (IOException closed) {
                // it is
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket program : programs) program.close();
    }
}
