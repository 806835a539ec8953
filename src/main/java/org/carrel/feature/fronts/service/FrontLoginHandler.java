package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.carrel.auth.identity.Caller;
import org.carrel.auth.identity.ClientLogins;
import org.carrel.domain.user.UserId;
import org.carrel.peer.transport.StreamSocketAdapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authenticates a client on the TLS port of a TCP front. No replica is contacted until a certificate or token has
/// identified the user.
///
/// If the client presents an authorized user's certificate, it needs no login. Otherwise this handler acts like a
/// password-protected Rserve, and the client must send a token as the password. If the login fails, the handler sends
/// Rserve's normal error response and closes the connection.
final class FrontLoginHandler extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(FrontLoginHandler.class);

    static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);
    /// The login timeout is long enough for a person to type the login command in R.
    static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(60);

    /// This limit is enough for a user name, a token and the encryption overhead.
    private static final int MAX_MESSAGE_BYTES = 8192;

    private static final int STRING = 4;
    private static final int BYTES = 5;

    private final Front front;
    private final ClientLogins clientLogins;
    private final InetSocketAddress from;
    private final Runnable onAuthenticated;
    /// Buffers at most one message, plus any bytes that arrived in the same read.
    private ByteBuf buffer = Unpooled.buffer(256);
    private @Nullable ScheduledFuture<?> deadline;
    private @Nullable RserveLoginKey key;
    private boolean finished;

    /// @param onAuthenticated called when the client has authenticated
    FrontLoginHandler(Front front, ClientLogins clientLogins, InetSocketAddress from, Runnable onAuthenticated) {
        this.onAuthenticated = onAuthenticated;
        this.front = front;
        this.clientLogins = clientLogins;
        this.from = from;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        deadline = context.executor()
                .schedule(
                        () -> refuse(context, FrontCloseReason.UNPROVED),
                        HANDSHAKE_TIMEOUT.plus(LOGIN_TIMEOUT).toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ScheduledFuture<?> running = deadline;
        if (running != null) running.cancel(false);
        buffer.release();
        buffer = Unpooled.EMPTY_BUFFER;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // Later handlers receive this event only after the client has authenticated.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent done)) return;
        if (!done.isSuccess()) {
            refuse(context, FrontCloseReason.HANDSHAKE);
            return;
        }
        Optional<ClientLogins.Login> login = byCertificate(context.channel());
        if (login.isPresent() && front.admits(login.get().principal())) passToFront(context, login.get(), false);
        else context.writeAndFlush(Qap.loginGreeting());
    }

    /// Returns the login of the user whom the client certificate names. The TLS handshake has already verified the
    /// certificate.
    private Optional<ClientLogins.Login> byCertificate(Channel channel) {
        try {
            X509Certificate certificate = (X509Certificate) channel.pipeline()
                    .get(SslHandler.class)
                    .engine()
                    .getSession()
                    .getPeerCertificates()[0];
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(Rdn::getValue)
                            .filter(value -> value instanceof String name && UserId.isWellFormed(name))
                            .map(name -> new UserId(name.toString()))
                            .findFirst()
                            .flatMap(name -> clientLogins.byCertificate(
                                    name, certificate.getNotBefore().toInstant()));
        } catch (SSLPeerUnverifiedException | InvalidNameException none) {
            return Optional.empty();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (finished) {
            in.release();
            return;
        }
        buffer.discardReadBytes().writeBytes(in);
        in.release();
        while (!finished && hasCompleteMessage(context)) handleMessage(context);
    }

    private boolean hasCompleteMessage(ChannelHandlerContext context) {
        if (buffer.readableBytes() < QapStream.HEADER_BYTES) return false;
        long length = buffer.getUnsignedIntLE(buffer.readerIndex() + 4);
        int high = buffer.getIntLE(buffer.readerIndex() + 12);
        if (length <= MAX_MESSAGE_BYTES && high == 0) return buffer.readableBytes() >= QapStream.HEADER_BYTES + length;
        respond(context, buffer.getIntLE(buffer.readerIndex() + 8), Optional.empty());
        return false;
    }

    private void handleMessage(ChannelHandlerContext context) {
        int command = buffer.readIntLE();
        int length = buffer.readIntLE();
        int id = buffer.readIntLE();
        buffer.skipBytes(4);
        byte[] content = new byte[length];
        buffer.readBytes(content);
        switch (command) {
            case Qap.LOGIN -> respond(context, id, parameter(content, STRING).flatMap(this::login));
            case Qap.KEY_REQUEST -> sendKey(context, id);
            case Qap.SECURE_LOGIN -> {
                RserveLoginKey sentKey = key;
                respond(
                        context,
                        id,
                        sentKey == null
                                ? Optional.empty()
                                : parameter(content, BYTES)
                                        .flatMap(sentKey::decrypt)
                                        .flatMap(this::login));
            }
            default -> respond(context, id, Optional.empty());
        }
    }

    /// Parses the only parameter of a message. A parameter starts with a 1-byte type and a 3-byte length.
    private static Optional<byte[]> parameter(byte[] content, int type) {
        if (content.length < 4 || content[0] != type) return Optional.empty();
        int length = content[1] & 0xff | (content[2] & 0xff) << 8 | (content[3] & 0xff) << 16;
        if (length > content.length - 4) return Optional.empty();
        return Optional.of(Arrays.copyOfRange(content, 4, 4 + length));
    }

    private void sendKey(ChannelHandlerContext context, int id) {
        if (key != null) { // Rserve allows one key request per connection.
            respond(context, id, Optional.empty());
            return;
        }
        RserveLoginKey.next()
                .thenAcceptAsync(
                        made -> {
                            key = made;
                            context.writeAndFlush(Qap.ok(id, made.challenge()));
                        },
                        context.executor());
    }

    /// @param credentials the user name, a newline and the token, optionally followed by line endings or zero bytes
    private Optional<ClientLogins.Login> login(byte[] credentials) {
        String[] parts = new String(credentials, StandardCharsets.UTF_8).split("[\n\r\0\u0001]", 3);
        if (parts.length < 2) return Optional.empty();
        return clientLogins
                .byToken(parts[1])
                .filter(login -> login.principal().user().value().equals(parts[0]))
                .filter(login -> front.admits(login.principal()));
    }

    private void respond(ChannelHandlerContext context, int id, Optional<ClientLogins.Login> login) {
        if (login.isPresent()) {
            context.writeAndFlush(Qap.ok(id, new byte[0]));
            passToFront(context, login.get(), true);
        } else {
            context.writeAndFlush(Qap.error(Qap.AUTH_FAILED, id));
            refuse(context, FrontCloseReason.UNPROVED);
        }
    }

    private void passToFront(ChannelHandlerContext context, ClientLogins.Login login, boolean greeted) {
        finished = true;
        onAuthenticated.run();
        Channel channel = context.channel();
        Caller caller = new Caller(from, Optional.of(login.principal()), Caller.Protocol.TLS, login.credentialStatus());
        ByteBuf early = buffer;
        buffer = Unpooled.EMPTY_BUFFER;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        StreamSocketAdapter.setOutputShutdown(channel, tls::closeOutbound);
        if (greeted) channel.pipeline().addLast(new GreetingSkipper());
        front.serveWrapped(channel, caller);
        if (early.isReadable()) context.fireChannelRead(early);
        else early.release();
        context.fireChannelReadComplete();
        channel.pipeline().remove(this);
    }

    private void refuse(ChannelHandlerContext context, FrontCloseReason reason) {
        if (finished) return;
        finished = true;
        front.counts.countClose(reason);
        log.info("connection refused app={} client={} reason=\"{}\"", front.app(), from, reason.message());
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        refuse(context, FrontCloseReason.UNPROVED);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // A failed handshake is also reported as a user event, and is counted there.
        context.close();
    }
}
