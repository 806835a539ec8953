package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.domain.session.SessionId;
import org.carrel.cluster.transport.Reach;
import org.carrel.cluster.transport.Refused;
import org.carrel.cluster.transport.Status;
import org.carrel.cluster.transport.StreamBytes;
import org.carrel.auth.identity.Caller;
import org.carrel.session.agent.Connections.AtFront;
import org.carrel.session.agent.Connections.State;
import org.carrel.session.access.FrontClient;
import org.carrel.session.access.Lease;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client of a front.
///
/// ```
/// Seeking (a copy is being tried, or it waits in the queue) -> Open -> Over
///        \-> Unavailable: greeted by us, its first command is answered so -> Over
/// ```
/// Belongs to the event loop of its client; what the front asks of it comes there.
final class FrontConnection extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(FrontConnection.class);

    private static final long PROOF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private enum Stage {
        SEEKING,
        OPEN,
        UNAVAILABLE,
        OVER
    }

    final Caller caller;
    final InetSocketAddress from;
    final long since = System.nanoTime();
    private final Front front;
    private final Channel client;
    private final Reach reach;
    private final boolean tooMany;
    /// as other nodes hear of it
    private final FrontClient told;
    private final QapStream asked = new QapStream(0, this::asks);
    private final QapStream answered = new QapStream(Qap.GREETING_BYTES, this::answers);
    private Stage stage = Stage.SEEKING;
    /// as the balancer counts
    private long number;
    private @Nullable SessionId copy;
    private @Nullable Lease lease;
    private @Nullable Channel server;
    private int outstanding;
    /// the question that is answered next, or the answer before it
    private long askedAt;

    private long received;
    private long sent;
    private long lastMove = since;
    /// what waits for the client, as last seen when that was too much
    private long piled;

    private long lastTaken = since;
    private long lastProved = since;
    private boolean clientFinished;
    private boolean serverFinished;
    /// As of the last tick. Other threads read it.
    private volatile long idleNanos;

    FrontConnection(Front front, Channel client, Caller caller, Reach reach, boolean tooMany) {
        this.front = front;
        this.client = client;
        this.caller = caller;
        this.from = caller.address();
        this.reach = reach;
        this.tooMany = tooMany;
        this.told = new FrontClient(
                Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), Character.MAX_RADIX),
                front.gateway(),
                words(caller));
    }

    private static String words(Caller caller) {
        String address = caller.address().getAddress().getHostAddress() + ":"
                + caller.address().getPort();
        return caller.by().map(by -> by.user() + " at " + address).orElse(address);
    }

    /// As it stands now, asked on its own event loop; null when it is over.
    CompletableFuture<@Nullable AtFront> look() {
        CompletableFuture<@Nullable AtFront> seen = new CompletableFuture<>();
        onLoop(() -> seen.complete(stage == Stage.OVER || stage == Stage.UNAVAILABLE ? null : seen()));
        return seen;
    }

    private AtFront seen() {
        State state = stage == Stage.SEEKING ? State.WAITING : outstanding > 0 ? State.BUSY : State.IDLE;
        return new AtFront(
                told,
                front.app(),
                Duration.ofNanos(System.nanoTime() - since),
                state,
                Optional.ofNullable(copy),
                received,
                sent);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // nothing it says matters before it is greeted
        client.config().setAutoRead(false);
        StreamBytes.allowHalfClosure(client);
        if (tooMany) refuse(Ended.PER_CLIENT);
        else number = front.balancer.came(this);
    }

    // ---- seeking

    void onLoop(Runnable task) {
        try {
            client.eventLoop().execute(task);
        } catch (RejectedExecutionException ended) {
            // the listener it came by is closed, and whatever was on its loops has ended
            front.gone(this);
        }
    }

    /// For the copies that are asked to notify of room while any client of this front waits.
    RoomNotifications calls(AccessCache accessCache, Consumer<SessionId> room) {
        return new RoomNotifications(client.eventLoop(), reach, accessCache, room);
    }

    /// To the copy that was chosen for it.
    void connect(AccessCache.Leave leave) {
        if (stage != Stage.SEEKING) {
            front.balancer.left(leave.copy());
            return;
        }
        reach.open(leave.open(), leave.owner(), Optional.of(told), new FromServer())
                .addListener((Future<Channel> done) -> {
                    if (!done.isSuccess()) {
                        failed(leave.copy(), done.cause());
                    } else if (stage != Stage.SEEKING) {
                        done.getNow().close();
                        front.balancer.left(leave.copy());
                    } else opened(leave, done.getNow());
                });
    }

    private void failed(SessionId at, Throwable cause) {
        boolean full = cause instanceof Refused refused && refused.status() == Status.FULL;
        if (!full)
            log.info(
                    "could not connect to service replica app={} session={} client={} cause=\"{}\"",
                    front.app(),
                    at,
                    from,
                    cause.getMessage());
        front.balancer.refused(number, at, full);
    }

    /// Nobody could give it a copy.
    void unavailable() {
        refuse(Ended.UNAVAILABLE);
    }

    private void refuse(Ended why) {
        if (stage != Stage.SEEKING) return;
        stage = Stage.UNAVAILABLE;
        front.counts.ended(why);
        log.info("no service replica available app={} client={} why=\"{}\"", front.app(), from, why.sentence());
        client.writeAndFlush(Qap.greeting());
        client.config().setAutoRead(true);
    }

    // ---- open

    private void opened(AccessCache.Leave leave, Channel to) {
        Lease under = leave.open().lease();
        stage = Stage.OPEN;
        copy = leave.copy();
        lease = under;
        server = to;
        under.connections(1);
        StreamBytes.allowHalfClosure(to);
        // with netty's own, 64 KiB, each piece of a vector would stop the client and let it go on
        to.config().setWriteBufferWaterMark(FrontPorts.WATER_MARK);
        front.balancer.seated(number);
        front.opened();
        lastMove = System.nanoTime();
        front.counts.waits.accept(lastMove - since);
        client.config().setAutoRead(true);
    }

    private boolean asks(int command, long length, int id) {
        if (stage == Stage.UNAVAILABLE) {
            client.writeAndFlush(Qap.error(Qap.UNAVAILABLE, id));
            // closed at once, what it still sends would make it lose the answer
            StreamBytes.endOutput(client);
            return false;
        }
        if (Long.compareUnsigned(length, Qap.MESSAGE_MOST) > 0) {
            answerAndEnd(Qap.TOO_LARGE, id);
            return false;
        }
        if (Qap.isForbidden(command)) {
            front.counts.refusedCommands.increment();
            log.warn("command refused app={} client={} command=0x{}", front.app(), from, Integer.toHexString(command));
            // an answer in the middle of another would be taken for part of that
            if (outstanding > 0) end(Ended.PROTOCOL);
            else client.writeAndFlush(Qap.error(Qap.DISABLED, id));
            return false;
        }
        if (Qap.isRequest(command) && outstanding++ == 0) askedAt = lastMove;
        return true;
    }

    private void answerAndEnd(int status, int id) {
        if (outstanding == 0) client.writeAndFlush(Qap.error(status, id)).addListener(_ -> end(Ended.PROTOCOL));
        else end(Ended.PROTOCOL);
    }

    private boolean answers(int command, long length, int id) {
        if (Qap.isAnswer(command) && outstanding > 0) {
            outstanding--;
            front.counts.answers.accept(lastMove - askedAt);
            askedAt = lastMove;
        }
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (stage == Stage.OVER || stage == Stage.SEEKING) {
            bytes.release();
            return;
        }
        lastMove = System.nanoTime();
        front.counts.fromClients.add(bytes.readableBytes());
        received += bytes.readableBytes();
        Lease held = lease;
        if (held != null) held.sawInput(bytes.readableBytes());
        asked.read(bytes, this::toServer);
    }

    private void toServer(ByteBuf bytes) {
        Channel to = server;
        if (to == null || stage != Stage.OPEN) {
            bytes.release();
            return;
        }
        to.write(bytes, to.voidPromise());
        if (to.isWritable()) return;
        to.flush();
        if (!to.isWritable()) client.config().setAutoRead(false);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        Channel to = server;
        if (to != null) to.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        Channel to = server;
        if (to != null) to.config().setAutoRead(client.isWritable());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Ended why) end(why);
        if (!(event instanceof ChannelInputShutdownEvent)) return;
        clientFinished = true;
        lastMove = System.nanoTime();
        Channel to = server;
        if (to == null) client.close();
        else passEnd(to);
    }

    private void passEnd(Channel to) {
        StreamBytes.endOutput(to).addListener(_ -> {
            if (clientFinished && serverFinished) end(Ended.CLIENT);
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(Ended.CLIENT);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        client.close();
    }

    // ---- time

    long idleNanos() {
        return idleNanos;
    }

    /// A client that has not read its response yet is stalled, not idle.
    private long idleNanosAt(long now) {
        return stage == Stage.OPEN && outstanding == 0 && piled == 0 ? now - lastMove : 0;
    }

    /// Closes the connection, unless its client has become active since it was chosen.
    void displaceIfIdleFor(long nanos) {
        if (idleNanosAt(System.nanoTime()) > nanos) end(Ended.DISPLACED);
    }

    void tick(long now) {
        idleNanos = idleNanosAt(now);
        if (stage == Stage.UNAVAILABLE && now - since > front.rules().patience().toNanos() + Front.LINGER_NANOS)
            client.close();
        Lease held = lease;
        if (stage != Stage.OPEN || held == null) return;
        // whoever has closed may still read the last answer, for a while
        if (clientFinished && now - lastMove > Front.LINGER_NANOS) end(Ended.CLIENT);
        else if (!held.stillAllowed()) end(Ended.STOPPED);
        else if (isUnproved(now)) end(Ended.REVOKED);
        else if (isStalled(now)) end(Ended.STALLED);
        else if (front.rules()
                .maxLife()
                .filter(most -> now - since > most.toNanos())
                .isPresent()) end(Ended.AGE);
        else if (front.rules()
                .idle()
                .filter(most -> idleNanosAt(now) > most.toNanos())
                .isPresent()) end(Ended.IDLE);
    }

    /// Looked at once a second: the token was revoked, the user removed, or named no more.
    private boolean isUnproved(long now) {
        if (caller.by().isEmpty() || now - lastProved < PROOF_NANOS) return false;
        lastProved = now;
        return !(caller.standing().holds() && front.admits(caller.by().get()));
    }

    /// Whether the client took not one byte for too long, of more than we hold for it.
    private boolean isStalled(long now) {
        long pile = client.isWritable() ? 0 : client.bytesBeforeWritable();
        if (pile == 0 || pile != piled) lastTaken = now;
        piled = pile;
        return now - lastTaken > front.rules().stall().toNanos();
    }

    void end(Ended why) {
        if (stage == Stage.OVER) return;
        Stage before = stage;
        stage = Stage.OVER;
        Channel to = server;
        server = null;
        if (to != null) to.close();
        // what was written to the client goes out first; who takes nothing would never let it end
        if (why == Ended.STALLED) client.close();
        else if (client.isActive()) client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> client.close());
        if (before != Stage.UNAVAILABLE) front.counts.ended(why);
        Lease held = lease;
        if (held != null) held.connections(-1);
        SessionId at = copy;
        if (at != null) front.closed(at);
        else if (before == Stage.SEEKING) front.balancer.gone(number);
        if (why != Ended.CLIENT)
            log.info(
                    "connection ended app={} session={} client={} why=\"{}\"",
                    front.app(),
                    at == null ? "" : at,
                    from,
                    why.sentence());
        front.gone(this);
    }

    /// The other side.
    private final class FromServer extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            lastMove = System.nanoTime();
            front.counts.toClients.add(bytes.readableBytes());
            sent += bytes.readableBytes();
            answered.read(bytes, this::toClient);
        }

        private void toClient(ByteBuf bytes) {
            client.write(bytes, client.voidPromise());
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            client.flush();
            if (!client.isWritable()) context.channel().config().setAutoRead(false);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (stage == Stage.OPEN)
                client.config().setAutoRead(context.channel().isWritable());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof ChannelInputShutdownEvent)) return;
            serverFinished = true;
            passEnd(client);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end(Ended.SERVER);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
