package org.carrel.session.agent.state;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.carrel.base.Cadence;
import org.carrel.base.Loop;
import org.carrel.base.LoopGuard;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEffect;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes all decisions about this node's sessions on a single thread, which reads events from a queue. The thread
/// performs no I/O. Instead, it passes each resulting `NodeEffect` to a handler.
///
/// The loop publishes the updated `View` before it responds to a caller.
public final class AgentEventLoop implements AutoCloseable {
    /// The reason to give a user if the loop does not respond in time.
    public static final Message BUSY =
            Message.of("start.busy", "the request timed out because this server is busy; try again in a moment");

    private static final Logger log = LoggerFactory.getLogger(AgentEventLoop.class);
    private static final int MAX_QUEUED_EVENTS = 1024;
    private static final Duration ENQUEUE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofMillis(200);
    /// The tick interval while there are no live sessions that could time out. Each usage sample also causes a tick,
    /// which is often enough to remove ended sessions.
    private static final Duration IDLE_TICK = Duration.ofMinutes(1);

    private record QueuedEvent(NodeEvent event, CompletableFuture<NodeAnswer> reply) {}

    private record PendingReply(CompletableFuture<NodeAnswer> reply, NodeAnswer answer) {}

    private final InstantSource time;
    private final ViewPublisher viewPublisher;
    private final Consumer<NodeEffect> effects;
    private final Function<NodeState, NodeFacts> facts;
    private final BlockingQueue<QueuedEvent> queue = new ArrayBlockingQueue<>(MAX_QUEUED_EVENTS);
    private final Loop loop = Loop.continuous("agent mailbox", this::processBatch);
    private final LoopGuard decisions = new LoopGuard("agent events");
    private final Cadence cadence = new Cadence();
    private volatile Map<SessionId, Sample> samples = Map.of();
    private volatile boolean refresh;
    private volatile long backgroundBytes;
    private final AtomicBoolean rightsChanged = new AtomicBoolean();
    private volatile NodeState state;
    private NodeState publishedState;
    private long version;

    /// @param effects executes an effect; called on the event loop thread and must not block
    /// @param facts returns the node's facts; called on the event loop thread and must not block
    public AgentEventLoop(
            NodeState start,
            InstantSource time,
            ViewPublisher viewPublisher,
            Consumer<NodeEffect> effects,
            Function<NodeState, NodeFacts> facts) {
        this.state = start;
        this.publishedState = start;
        this.time = time;
        this.viewPublisher = viewPublisher;
        this.effects = effects;
        this.facts = facts;
    }

    /// @param initialEffects the effects to execute before any event is processed
    public void open(List<NodeEffect> initialEffects) {
        publish();
        initialEffects.forEach(effects);
        loop.start();
    }

    /// Submits an event and waits for the response.
    /// @return empty if the queue is full or the response times out. The event then may or may not take effect
    public Optional<NodeAnswer> request(NodeEvent event) throws InterruptedException {
        QueuedEvent queued = new QueuedEvent(event, new CompletableFuture<>());
        if (loop.isClosed() || !queue.offer(queued, ENQUEUE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
            return Optional.empty();
        try {
            return Optional.of(queued.reply().get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /// Submits an event that must not be lost. Blocks until the queue has space, but does not wait for a response.
    public void send(NodeEvent event) throws InterruptedException {
        queue.put(new QueuedEvent(event, new CompletableFuture<>()));
    }

    public NodeState state() {
        return state;
    }

    /// Replaces the usage samples, and makes the event loop publish them.
    public void updateSamples(Map<SessionId, Sample> newest) {
        samples = Map.copyOf(newest);
        refresh();
    }

    /// Sets the charge of the background work, which applies to all later events. Does not block.
    public void chargeBackground(long bytes) {
        if (bytes == backgroundBytes) return;
        backgroundBytes = bytes;
        refresh();
    }

    /// Makes the event loop publish the current `NodeFacts`. Does not block.
    public void refresh() {
        refresh = true;
        // If the queue is full, the event loop is about to run anyway.
        queue.offer(new QueuedEvent(new NodeEvent.Tick(), new CompletableFuture<>()));
    }

    /// Publishes a view with a new version, which makes gateways check their open connections again.
    public void rightsChanged() throws InterruptedException {
        rightsChanged.set(true);
        send(new NodeEvent.Tick());
    }

    @Override
    public void close() {
        loop.close();
        decisions.close();
        for (QueuedEvent queued : queue) queued.reply().cancel(false);
    }

    private void processBatch() throws InterruptedException {
        QueuedEvent first = queue.poll(untilTick().toNanos(), TimeUnit.NANOSECONDS);
        List<QueuedEvent> batch = new ArrayList<>();
        batch.add(first != null ? first : new QueuedEvent(new NodeEvent.Tick(), new CompletableFuture<>()));
        queue.drainTo(batch);
        if (backgroundBytes != state.backgroundBytes())
            batch.addFirst(
                    new QueuedEvent(new NodeEvent.BackgroundMeasured(backgroundBytes), new CompletableFuture<>()));
        List<PendingReply> pendingReplies = new ArrayList<>();
        NodeState before = state;
        for (QueuedEvent queued : batch) decisions.run(() -> decide(queued, pendingReplies));
        try {
            if (hasChanged(before, state) || refresh || rightsChanged.get()) publish();
        } catch (RuntimeException | Error bug) {
            refresh = true; // The next batch must publish these changes.
            throw bug;
        } finally {
            for (PendingReply answer : pendingReplies) answer.reply().complete(answer.answer());
        }
    }

    private Duration untilTick() {
        return state.hasDeadlines() ? TICK : cadence.pause(IDLE_TICK);
    }

    private void decide(QueuedEvent queued, List<PendingReply> pendingReplies) {
        try {
            Instant now = time.instant();
            NodeState.Step step = state.on(queued.event(), now);
            state = step.next();
            pendingReplies.add(new PendingReply(queued.reply(), step.answer()));
            step.effects().forEach(effects);
        } catch (RuntimeException e) {
            // This is a bug. Keep the previous state and continue with the next event.
            log.error("could not process agent event event={}", queued.event());
            queued.reply().completeExceptionally(e);
            throw e;
        }
    }

    private static boolean hasChanged(NodeState before, NodeState after) {
        return before.draining() != after.draining()
                || !after.changedSince(before).isEmpty()
                || !after.load().equals(before.load());
    }

    private void publish() {
        View published = viewPublisher.current();
        SessionTable sessions = published == View.EMPTY
                ? SessionTable.EMPTY.withOnly(state.sessions())
                : withChanges(published.table());
        // Reset the flag before reading the facts, so that a later change triggers another view.
        refresh = false;
        NodeFacts node = facts.apply(state);
        boolean changed = rightsChanged.getAndSet(false)
                || published == View.EMPTY
                || sessions != published.table()
                || published.nodes().stream()
                        .anyMatch(other -> other.draining() != node.draining()
                                || !other.metadata().equals(node.metadata()));
        if (changed) version++;
        viewPublisher.publish(new View(version, sessions, samples, List.of(node)));
        publishedState = state;
    }

    private SessionTable withChanges(SessionTable published) {
        SessionTable table = published;
        for (SessionId id : state.changedSince(publishedState)) {
            Optional<Session> session = state.session(id);
            table = session.isPresent() ? table.with(session.get()) : table.without(id);
        }
        return table;
    }
}
