package org.carrel.peer.transport;

import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.carrel.base.Threads;
import org.carrel.cluster.trust.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles one call from another node on its own HTTP/2 stream. The request is read completely and then processed on a
/// virtual thread.
final class PeerCallHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger log = LoggerFactory.getLogger(PeerCallHandler.class);
    private final PeerCallRegistry calls;
    private final PeerRoleGuard guard;
    private final Peer peer;

    PeerCallHandler(PeerCallRegistry calls, PeerRoleGuard guard, Peer peer) {
        this.calls = calls;
        this.guard = guard;
        this.peer = peer;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (!request.decoderResult().isSuccess() || !request.method().equals(HttpMethod.POST)) {
            respond(context, HttpResponseStatus.BAD_REQUEST, text("calls between nodes must use POST"));
            return;
        }
        String path = request.uri();
        Optional<PeerCallRegistry.Call> call = calls.find(path);
        if (call.isEmpty()) {
            respond(context, HttpResponseStatus.NOT_FOUND, text("unknown call"));
            return;
        }
        Optional<String> denial = guard.checkRoles(peer, path, call.get().allowedRoles());
        if (denial.isPresent()) {
            respond(context, HttpResponseStatus.FORBIDDEN, text(denial.get()));
            return;
        }
        byte[] body = ByteBufUtil.getBytes(request.content());
        Threads.start("door-call", () -> call(context, path, call.get(), body));
    }

    private void call(ChannelHandlerContext context, String path, PeerCallRegistry.Call call, byte[] body)
            throws InterruptedException {
        try {
            respond(context, HttpResponseStatus.OK, call.handle(peer, body));
        } catch (IllegalArgumentException invalid) {
            respond(context, HttpResponseStatus.BAD_REQUEST, text(String.valueOf(invalid.getMessage())));
        } catch (IOException failure) {
            log.warn(
                    "could not complete a call from another node peer={} path={} cause=\"{}\"",
                    peer.node(),
                    path,
                    failure.getMessage());
            respond(context, HttpResponseStatus.SERVICE_UNAVAILABLE, text(String.valueOf(failure.getMessage())));
        } catch (RuntimeException broken) {
            log.error("internal error in a call from another node peer={} path={}", peer.node(), path, broken);
            respond(context, HttpResponseStatus.INTERNAL_SERVER_ERROR, text("internal error"));
        }
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void respond(ChannelHandlerContext context, HttpResponseStatus status, byte[] body) {
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        try {
            context.channel().eventLoop().execute(() -> context.writeAndFlush(response));
        } catch (RejectedExecutionException closing) {
            response.release();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
