package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.carrel.cluster.AllowedOptions;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.OptionSet;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.session.UserChoices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks a node with the app's engine for a user's allowed options, and caches the answers. A slow engine delays a page
/// only briefly: the call continues in the background, and later requests use its answer.
final class AllowedOptionsCache implements UserChoices.EngineFilter {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(3);
    static final Duration TTL = Duration.ofSeconds(30);
    private static final int MAX_ENTRIES = 4096;
    private static final Logger log = LoggerFactory.getLogger(AllowedOptionsCache.class);

    private final Supplier<KnownNodes> knownNodes;
    private final Connector connector;
    private final InstantSource time;
    private final Duration timeout;
    /// The running and finished calls, oldest first.
    private final LinkedHashMap<Query, Call> calls = new LinkedHashMap<>();

    interface Connector {
        AllowedOptions at(NodeName node) throws IOException;
    }

    private record Query(NodeName node, UserId user, AppId app, OptionSet candidates) {}

    private record Call(Instant started, FutureTask<OptionSet> answer) {}

    AllowedOptionsCache(Supplier<KnownNodes> knownNodes, Connector connector, InstantSource time, Duration timeout) {
        this.knownNodes = knownNodes;
        this.connector = connector;
        this.time = time;
        this.timeout = timeout;
    }

    @Override
    public OptionSet narrow(UserId user, App app, OptionSet candidates) {
        SessionKey key = new SessionKey(user, app.id(), SessionKey.DEFAULT_NAME);
        List<NodeName> nodes = knownNodes.get().candidates(PlacementRequest.of(key, app));
        if (nodes.isEmpty()) return candidates;
        Query query = new Query(nodes.getFirst(), user, app.id(), candidates);
        FutureTask<OptionSet> answer = call(query).answer();
        try {
            return answer.get(answer.isDone() ? 0 : remainingWait(query).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            log.debug(
                    "could not fetch the allowed options node={} app={} cause={}",
                    query.node(),
                    app.id(),
                    failed.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return candidates;
    }

    private synchronized Call call(Query query) {
        Instant now = time.instant();
        while (!calls.isEmpty()
                && (calls.size() >= MAX_ENTRIES
                        || !now.isBefore(calls.firstEntry().getValue().started().plus(TTL)))) calls.pollFirstEntry();
        Call known = calls.get(query);
        if (known != null && known.answer().state() != Future.State.FAILED) return known;
        Call call = new Call(
                now,
                new FutureTask<>(
                        () -> connector.at(query.node()).narrow(query.user(), query.app(), query.candidates())));
        calls.putLast(query, call);
        Thread.ofVirtual().name("allowed-options").start(call.answer());
        return call;
    }

    /// The timeout runs from the user's oldest unanswered call to the node, so that a list of many apps waits only
    /// once.
    private synchronized Duration remainingWait(Query query) {
        return calls.entrySet().stream()
                .filter(it -> it.getKey().node().equals(query.node())
                        && it.getKey().user().equals(query.user()))
                .map(Map.Entry::getValue)
                .filter(call -> !call.answer().isDone())
                .findFirst()
                .map(call -> Duration.between(time.instant(), call.started().plus(timeout)))
                .orElse(Duration.ZERO);
    }
}
