package org.carrel.gateway;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.Function;
import org.carrel.auth.identity.CredentialStatus;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.client.ClientConnection;
import org.carrel.gateway.client.GatewayWorker;
import org.carrel.gateway.io.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the REST API on the node's local Unix socket. Pages and sessions are not served, because the caller is not an
/// app user.
///
/// The listener identifies callers by `SO_PEERCRED`. It accepts only root and Carrel's own system user, even if the
/// socket's permissions let others connect. These two users need no token, because they can already access Carrel's
/// files.
final class LocalListener implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalListener.class);
    private static final int BACKLOG = 16;

    /// The identity of local callers in the audit log. No user can have this name (see `UsersFileContent`).
    static final Known CALLER = new Known(
            new Principal(new UserId("local"), Set.of(), Set.of(Scope.values())),
            AuthMethod.LOCAL,
            CredentialStatus.ALWAYS_VALID);

    private final Path path;
    private final int uid;
    private final Function<Channel, @Nullable GatewayWorker> workers;
    private @Nullable Channel channel;

    private LocalListener(Path path, int uid, Function<Channel, @Nullable GatewayWorker> workers) {
        this.path = path;
        this.uid = uid;
        this.workers = workers;
    }

    /// Binds the socket, replacing any stale socket file. Clients wait until `accept` is called. Requires native
    /// epoll.
    /// @param path a path of at most 107 bytes, in a directory that only Carrel and root can write to
    static LocalListener open(Path path, EventLoopGroup group, Function<Channel, @Nullable GatewayWorker> workers)
            throws IOException {
        int uid = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        LocalListener listener = new LocalListener(path, uid, workers);
        Files.deleteIfExists(path);
        ChannelFuture bound = new ServerBootstrap()
                .group(group)
                .channel(EpollServerDomainSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, Transport.WATER_MARK)
                .childHandler(new ChannelInitializer<EpollDomainSocketChannel>() {
                    @Override
                    protected void initChannel(EpollDomainSocketChannel client) {
                        listener.initClient(client);
                    }
                })
                .bind(new DomainSocketAddress(path.toFile()))
                .awaitUninterruptibly();
        if (!bound.isSuccess())
            throw new IOException(
                    "could not listen on " + path + ": " + bound.cause().getMessage(), bound.cause());
        listener.channel = bound.channel();
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        return listener;
    }

    private void initClient(EpollDomainSocketChannel client) {
        GatewayWorker worker = workers.apply(client);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        if (worker == null
                || !isAllowed(client)
                || worker.loop.parts.isDraining()
                || !worker.loop.parts.enter(loopback)) client.close();
        else client.pipeline().addLast(new ClientConnection(worker, client, loopback, CALLER));
    }

    private boolean isAllowed(EpollDomainSocketChannel client) {
        try {
            int peer = client.peerCredentials().uid();
            if (peer == 0 || peer == uid) return true;
            log.warn(
                    "refused a connection to the local socket because it"
                            + " came from another system user uid={} path={}",
                    peer,
                    path);
        } catch (IOException failure) {
            log.warn(
                    "refused a connection to the local socket because the"
                            + " connecting user could not be identified cause=\"{}\"",
                    failure.getMessage());
        }
        return false;
    }

    void accept() {
        if (channel != null) channel.config().setAutoRead(true);
    }

    /// Closes the socket, which also deletes its file.
    @Override
    public void close() {
        if (channel != null) channel.close().awaitUninterruptibly();
    }
}
