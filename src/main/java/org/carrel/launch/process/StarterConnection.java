package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.InactivityWatchdog;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.protocol.StarterWire;
import org.carrel.launch.root.Starter;

/// Sends requests to the privileged starter. Each request uses a new connection, unless it comes from
/// `SharedStarterConnection`.
///
/// A killed starter restarts automatically, so this class retries failed connection attempts for a while. If the
/// starter stays down, every request fails with a message that says how to recover.
public final class StarterConnection {
    /// The number of connection attempts, which take ten seconds in total.
    private static final int MAX_ATTEMPTS = 100;

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private final Path socket;
    private final StarterState state;
    private volatile Function<UserId, Optional<AccountId>> formerAccounts = _ -> Optional.empty();

    public StarterConnection(Path socket) {
        this(socket, StarterState.alwaysAwake());
    }

    public StarterConnection(Path socket, StarterState state) {
        this.socket = socket;
        this.state = state;
    }

    StarterState state() {
        return state;
    }

    void findFormerAccountsWith(Function<UserId, Optional<AccountId>> lookup) {
        formerAccounts = lookup;
    }

    public Response exchange(Request request) throws IOException {
        return exchange(request, (channel, watchdog) -> readResponse(channel));
    }

    /// Sends a request that has no result, and waits for its completion.
    void run(Request request) throws IOException {
        requireDone(exchange(request));
    }

    <R extends Response> R ask(Request request, Class<R> expected) throws IOException {
        return expect(exchange(request), expected);
    }

    /// Sends a request that is part of a launch, and that the starter may refuse with a message for the user.
    /// @param failure the start of the message for any other error
    <R extends Response> R launchStep(Request request, Class<R> expected, String failure)
            throws LaunchException, InterruptedException {
        try {
            Response response = exchange(request);
            if (response instanceof Response.Refused(var message)) throw new LaunchException(message, null);
            return expect(response, expected);
        } catch (InterruptedIOException e) {
            throw new InterruptedException(e.getMessage());
        } catch (IOException e) {
            throw new LaunchException(failure + ": " + e.getMessage(), e);
        }
    }

    interface ResponseHandler {
        Response handle(SocketChannel channel, InactivityWatchdog watchdog) throws IOException;
    }

    public Response exchange(Request request, ResponseHandler handler) throws IOException {
        try (SocketChannel channel = connect()) {
            return exchange(channel, request, handler);
        } catch (ClosedByInterruptException e) {
            throw interrupted(e);
        }
    }

    /// @param open an existing connection, which is left open
    public Response exchange(SocketChannel open, Request request) throws IOException {
        try {
            return exchange(open, request, (channel, watchdog) -> readResponse(channel));
        } catch (ClosedByInterruptException e) {
            throw interrupted(e);
        }
    }

    private Response exchange(SocketChannel channel, Request request, ResponseHandler handler) throws IOException {
        try (InactivityWatchdog watchdog = new InactivityWatchdog(Starter.IDLE_TIMEOUT, () -> close(channel))) {
            announceReusedName(channel, request);
            StarterWire.writeRequest(channel, request);
            return handler.handle(channel, watchdog);
        } finally {
            if (!isPeriodicCheck(request)) state.recordUse();
        }
    }

    /// Uses the connection of the request itself, because a starter that restarts forgets the announcement.
    private void announceReusedName(SocketChannel channel, Request request) throws IOException {
        Optional<Owner> claimant = uidClaimant(request);
        if (claimant.isEmpty() || !(claimant.get() instanceof UserId name)) return;
        Optional<AccountId> former = formerAccounts.apply(name);
        if (former.isEmpty()) return;
        StarterWire.writeRequest(channel, new Request.ReusedName(name, former.get()));
        requireDone(readResponse(channel));
    }

    /// Returns the user who can get a first process or first files on this node through the request.
    private static Optional<Owner> uidClaimant(Request request) {
        return switch (request) {
            case Request.Start it -> Optional.of(it.spec().user());
            case Request.CreateDirectories it -> Optional.of(it.home().user());
            case Request.AwaitHome it -> Optional.of(it.home().user());
            case Request.RunWorker it -> Optional.of(it.spec().user());
            case Request.ReceiveReplica it -> Optional.of(it.user());
            case Request.ReceiveHome it -> Optional.of(it.user());
            case Request.Unpack it -> Optional.of(it.user());
            case Request.BringBack it -> Optional.of(it.user());
            default -> Optional.empty();
        };
    }

    /// Even an idle node makes these requests. While the starter sleeps, the client answers them itself.
    private static boolean isPeriodicCheck(Request request) {
        return request instanceof Request.HungFiles
                || request instanceof Request.StorageProblem
                || request instanceof Request.Copies
                || request instanceof Request.RSessions;
    }

    private static InterruptedIOException interrupted(ClosedByInterruptException cause) {
        InterruptedIOException interrupted =
                new InterruptedIOException("interrupted while waiting for a response from the privileged starter");
        interrupted.initCause(cause);
        return interrupted;
    }

    static Response readResponse(SocketChannel channel) throws IOException {
        Response response = StarterWire.readResponse(channel);
        if (response instanceof Response.Failed(var message)) throw new IOException(message);
        return response;
    }

    /// Connects to the privileged starter, and retries if the connection is refused. A refusal has two possible
    /// causes:
    ///
    /// - The starter was killed and left its socket file behind.
    /// - The socket's backlog is full, and the caller is a virtual thread.
    public SocketChannel connect() throws IOException {
        for (int tries = 1; true; tries++) {
            SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                connect(channel);
                return channel;
            } catch (IOException e) {
                channel.close();
                boolean mayAnswerSoon = e.getCause() instanceof SocketException && Files.exists(socket);
                if (!mayAnswerSoon || tries == MAX_ATTEMPTS) throw e;
            }
            pause();
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(RETRY_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
    }

    private void connect(SocketChannel channel) throws IOException {
        state.beforeConnect();
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
        } catch (ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "the privileged starter is not responding at " + socket
                            + "; restart Carrel as root (running sessions are not affected)",
                    e);
        } finally {
            state.afterConnect();
        }
    }

    static void requireDone(Response response) throws IOException {
        expect(response, Response.Done.class);
    }

    static <R extends Response> R expect(Response response, Class<R> expected) throws IOException {
        if (expected.isInstance(response)) return expected.cast(response);
        throw new IOException("unexpected response from the privileged starter: " + response);
    }

    public static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // The connection is being abandoned anyway.
        }
    }
}
