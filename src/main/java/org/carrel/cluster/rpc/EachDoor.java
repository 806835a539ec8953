package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.carrel.cluster.transport.OtherRole;
import org.carrel.cluster.transport.ReachabilityLog;
import org.carrel.cluster.transport.Unavailable;
import org.carrel.cluster.transport.Unreachable;
import org.carrel.cluster.Peers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks each of the other nodes for news, through its door: a virtual thread for each, begun when a door comes into the
/// list, interrupted when it has gone and answers no more: a node that was started anew is off the list of members for
/// some seconds. The list is looked at once a second, by the one thread that does so for all.
final class EachDoor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EachDoor.class);
    private static final long LOOK_MILLIS = 1000;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration LOOK_WHO_WAS_ASKED = Duration.ofMillis(5);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
    /// by its certificate it isn't to be believed; it may get another
    private static final Duration AFTER_OTHER_ROLE = Duration.ofSeconds(10);

    private final String name;
    private final Peers peers;
    private final ReachabilityLog reachability;
    private final Function<SocketAddress, Talk> talks;
    private final Consumer<SocketAddress> gone;
    private final Map<SocketAddress, Thread> followed = new ConcurrentHashMap<>();
    private final Set<SocketAddress> asked = ConcurrentHashMap.newKeySet();
    private final Set<SocketAddress> answering = ConcurrentHashMap.newKeySet();
    private final ScheduledFuture<?> looking;
    private volatile boolean closed;

    /// The talk with one node, since its door came into the list.
    interface Talk {
        /// Asks once; the answer may take until there is news.
        /// @return false at this node's own door, in a list that is the same for all nodes
        boolean next() throws IOException, InterruptedException;

        /// It didn't answer, or made no sense; it is asked again in a moment.
        default void failed() {}
    }

    /// @param name    of the news, for the log
    /// @param lookout never blocked for longer than a name takes to be looked up
    /// @param gone told after a door left the list
    EachDoor(
            String name,
            ScheduledExecutorService lookout,
            Peers peers,
            ReachabilityLog reachability,
            Function<SocketAddress, Talk> talks,
            Consumer<SocketAddress> gone) {
        this.name = name;
        this.peers = peers;
        this.reachability = reachability;
        this.talks = talks;
        this.gone = gone;
        this.looking = lookout.scheduleAtFixedRate(this::look, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    void look() {
        try {
            Set<SocketAddress> doors = new HashSet<>(peers.doors());
            for (SocketAddress door : doors) followed.computeIfAbsent(door, this::begin);
            followed.forEach((door, thread) -> {
                if (!doors.contains(door) && !answering.contains(door)) end(door, thread);
            });
        } catch (RuntimeException failed) {
            log.error("could not update the list of peers task={}", name, failed);
        }
        // a look takes as long as a name's; who closes doesn't wait for it
        if (closed) followed.values().forEach(Thread::interrupt);
    }

    /// Waits until each door that is known has answered or failed to. A slow handshake is tried twice: a program's
    /// first takes long on a busy machine.
    /// @param deadline as `System.nanoTime`
    void awaitAsked(long deadline) throws InterruptedException {
        while (!closed && !asked.containsAll(peers.doors()) && System.nanoTime() - deadline < 0)
            Thread.sleep(LOOK_WHO_WAS_ASKED);
    }

    private Thread begin(SocketAddress door) {
        return Thread.ofVirtual().name(name + " of " + door).start(() -> {
            try {
                follow(door, talks.apply(door));
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } finally {
                reachability.stopped(door, name);
            }
        });
    }

    private void follow(SocketAddress door, Talk talk) throws InterruptedException {
        boolean failing = false;
        boolean warned = false;
        while (true)
            try {
                boolean another = talk.next();
                asked.add(door);
                if (!another) {
                    answering.remove(door);
                    return;
                }
                answering.add(door);
                reachability.responded(door, name);
                failing = false;
                warned = false;
                Thread.sleep(PAUSE);
            } catch (OtherRole unfit) {
                reachability.responded(door, name);
                answering.remove(door);
                asked.add(door);
                Thread.sleep(AFTER_OTHER_ROLE);
            } catch (IOException | IllegalArgumentException unheard) {
                if (unheard instanceof Unreachable cause) reachability.failed(door, name, cause);
                else if (!warned) {
                    log.warn(
                            "could not fetch {} from a peer address={} cause=\"{}\"", name, door, unheard.getMessage());
                    warned = true;
                }
                answering.remove(door);
                talk.failed();
                if (failing || !(unheard instanceof Unavailable nobody && nobody.isSlow())) asked.add(door);
                failing = true;
                Thread.sleep(AFTER_FAILURE);
            }
    }

    private void end(SocketAddress door, Thread thread) {
        thread.interrupt();
        followed.remove(door, thread);
        asked.remove(door);
        gone.accept(door);
    }

    @Override
    public void close() {
        closed = true;
        looking.cancel(false);
        followed.values().forEach(Thread::interrupt);
    }
}
