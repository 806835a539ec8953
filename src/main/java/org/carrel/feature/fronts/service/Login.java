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
import org.carrel.domain.user.UserId;
import org.carrel.cluster.transport.StreamBytes;
import org.carrel.auth.identity.Caller;
import org.carrel.auth.identity.ClientLogins;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stands before a front on its encrypted port: nothing reaches R, and no R is asked for, before a certificate or a
/// token proved who is there.
///
/// ```
/// handshake -> certificate of a user who may: on to the front, which greets
///           \-> greeted as by an Rserve that wants a password -> login, the token as password -> on to the front
/// ```
/// A wrong login is answered as Rserve does it, and there is no second try on a connection.
final class Login extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(Login.class);

    static final Duration HANDSHAKE_PATIENCE = Duration.ofSeconds(10);
    /// people type it into R
    static final Duration PATIENCE = Duration.ofSeconds(60);

    /// a name, a token and what encryption adds
    private static final int MESSAGE_MOST = 8192;

    private static final int STRING = 4;
    private static final int BYTES = 5;

    private final Front front;
    private final ClientLogins clientLogins;
    private final InetSocketAddress from;
    private final Runnable proved;
    /// one message at most, and what came with its end
    private ByteBuf held = Unpooled.buffer(256);
    private @Nullable ScheduledFuture<?> deadline;
    private @Nullable AuthKey key;
    private boolean over;

    /// @param proved told when somebody has proved who he is
    Login(Front front, ClientLogins clientLogins, InetSocketAddress from, Runnable proved) {
        this.proved = proved;
        this.front = front;
        this.clientLogins = clientLogins;
        this.from = from;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        deadline = context.executor()
                .schedule(
                        () -> refuse(context, Ended.UNPROVED),
                        HANDSHAKE_PATIENCE.plus(PATIENCE).toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ScheduledFuture<?> running = deadline;
        if (running != null) running.cancel(false);
        held.release();
        held = Unpooled.EMPTY_BUFFER;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // whoever comes behind hears it once somebody is there
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent done)) return;
        if (!done.isSuccess()) {
            refuse(context, Ended.HANDSHAKE);
            return;
        }
        Optional<ClientLogins.Login> login = byCertificate(context.channel());
        if (login.isPresent() && front.admits(login.get().principal())) enter(context, login.get(), false);
        else context.writeAndFlush(Qap.loginGreeting());
    }

    /// The user whom the certificate names. The handshake has already verified the certificate.
    private Optional<ClientLogins.Login> byCertificate(Channel channel) {
        try {
            X509Certificate shown = (X509Certificate) channel.pipeline()
                    .get(SslHandler.class)
                    .engine()
                    .getSession()
                    .getPeerCertificates()[0];
            return new LdapName(shown.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(Rdn::getValue)
                            .filter(value -> value instanceof String name && UserId.isWellFormed(name))
                            .map(name -> new UserId(name.toString()))
                            .findFirst()
                            .flatMap(name -> clientLogins.byCertificate(
                                    name, shown.getNotBefore().toInstant()));
        } catch (SSLPeerUnverifiedException | InvalidNameException none) {
            return Optional.empty();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (over) {
            in.release();
            return;
        }
        held.discardReadBytes().writeBytes(in);
        in.release();
        while (!over && isWhole(context)) message(context);
    }

    private boolean isWhole(ChannelHandlerContext context) {
        if (held.readableBytes() < QapStream.HEADER) return false;
        long length = held.getUnsignedIntLE(held.readerIndex() + 4);
        int high = held.getIntLE(held.readerIndex() + 12);
        if (length <= MESSAGE_MOST && high == 0) return held.readableBytes() >= QapStream.HEADER + length;
        answer(context, held.getIntLE(held.readerIndex() + 8), Optional.empty());
        return false;
    }

    private void message(ChannelHandlerContext context) {
        int command = held.readIntLE();
        int length = held.readIntLE();
        int id = held.readIntLE();
        held.skipBytes(4);
        byte[] content = new byte[length];
        held.readBytes(content);
        switch (command) {
            case Qap.LOGIN -> answer(context, id, parameter(content, STRING).flatMap(this::login));
            case Qap.KEY_REQUEST -> showKey(context, id);
            case Qap.SECURE_LOGIN -> {
                AuthKey shown = key;
                answer(
                        context,
                        id,
                        shown == null
                                ? Optional.empty()
                                : parameter(content, BYTES).flatMap(shown::open).flatMap(this::login));
            }
            default -> answer(context, id, Optional.empty());
        }
    }

    /// The only one of a message: 1 byte for its type, 3 for its length.
    private static Optional<byte[]> parameter(byte[] content, int type) {
        if (content.length < 4 || content[0] != type) return Optional.empty();
        int length = content[1] & 0xff | (content[2] & 0xff) << 8 | (content[3] & 0xff) << 16;
        if (length > content.length - 4) return Optional.empty();
        return Optional.of(Arrays.copyOfRange(content, 4, 4 + length));
    }

    private void showKey(ChannelHandlerContext context, int id) {
        if (key != null) { // one for a connection, as with Rserve
            answer(context, id, Optional.empty());
            return;
        }
        AuthKey.next()
                .thenAcceptAsync(
                        made -> {
                            key = made;
                            context.writeAndFlush(Qap.ok(id, made.shown()));
                        },
                        context.executor());
    }

    /// @param words `user\ntoken`, with whatever line ends and zeros behind
    private Optional<ClientLogins.Login> login(byte[] words) {
        String[] parts = new String(words, StandardCharsets.UTF_8).split("[\n\r\0\u0001]", 3);
        if (parts.length < 2) return Optional.empty();
        return clientLogins
                .byToken(parts[1])
                .filter(login -> login.principal().user().value().equals(parts[0]))
                .filter(login -> front.admits(login.principal()));
    }

    private void answer(ChannelHandlerContext context, int id, Optional<ClientLogins.Login> login) {
        if (login.isPresent()) {
            context.writeAndFlush(Qap.ok(id, new byte[0]));
            enter(context, login.get(), true);
        } else {
            context.writeAndFlush(Qap.error(Qap.NOT_PROVED, id));
            refuse(context, Ended.UNPROVED);
        }
    }

    private void enter(ChannelHandlerContext context, ClientLogins.Login login, boolean greeted) {
        over = true;
        proved.run();
        Channel channel = context.channel();
        Caller caller = new Caller(from, Optional.of(login.principal()), Caller.Way.TLS, login.standing());
        ByteBuf early = held;
        held = Unpooled.EMPTY_BUFFER;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        StreamBytes.endsBy(channel, tls::closeOutbound);
        if (greeted) channel.pipeline().addLast(new GreetingSkipper());
        front.enterWrapped(channel, caller);
        if (early.isReadable()) context.fireChannelRead(early);
        else early.release();
        context.fireChannelReadComplete();
        channel.pipeline().remove(this);
    }

    private void refuse(ChannelHandlerContext context, Ended why) {
        if (over) return;
        over = true;
        front.counts.ended(why);
        log.info("connection refused app={} client={} why=\"{}\"", front.app(), from, why.sentence());
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        refuse(context, Ended.UNPROVED);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // a broken handshake is told as an event, too
        context.close();
    }
}
