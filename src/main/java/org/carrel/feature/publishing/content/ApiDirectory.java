package org.carrel.feature.publishing.content;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.WebOrigin;
import org.carrel.feature.publishing.service.ItemOptions;
import org.carrel.session.access.ApiLoad;
import org.carrel.session.access.PublishedApis;

/// Tells the gateway who may call each published API, and which processes serve the calls.
public final class ApiDirectory implements PublishedApis {
    private static final long DEMAND_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ContentAccess access;
    private final ApiLoads loads;
    private final ApiProcesses processes;
    private final ItemOptions options;
    private final Function<SessionId, Optional<String>> itemOfDocument;
    private final RateLimiter rates = new RateLimiter();
    private final Map<String, Api> apis = new ConcurrentHashMap<>();
    private volatile long prunedVersion;

    public ApiDirectory(
            ContentAccess access,
            ApiLoads loads,
            ApiProcesses processes,
            ItemOptions options,
            Function<SessionId, Optional<String>> itemOfDocument) {
        this.access = access;
        this.loads = loads;
        this.processes = processes;
        this.options = options;
        this.itemOfDocument = itemOfDocument;
    }

    @Override
    public Optional<Api> find(String name) {
        if (prunedVersion != access.version()) removeDeleted();
        return access.find(name)
                .filter(item -> item.apiRelease().isPresent())
                .map(item -> apis.computeIfAbsent(item.app().guid(), LiveApi::new));
    }

    private void removeDeleted() {
        prunedVersion = access.version();
        for (String guid : apis.keySet()) {
            if (access.find(guid).isPresent()) continue;
            loads.remove(guid);
            apis.remove(guid);
        }
    }

    @Override
    public long version() {
        return access.version();
    }

    private final class LiveApi implements Api {
        private final String guid;
        private final ApiLoad load;
        private final AtomicLong lastDemandNanos = new AtomicLong(System.nanoTime() - DEMAND_INTERVAL_NANOS);
        private volatile ReadyProcesses ready = ReadyProcesses.NONE;

        LiveApi(String guid) {
            this.guid = guid;
            this.load = loads.of(guid);
        }

        @Override
        public boolean admits(Principal caller) {
            return access.find(guid).filter(item -> access.admits(caller, item)).isPresent();
        }

        @Override
        public boolean allowsOrigin(String origin) {
            return lists(origin) || lists(WebOrigin.ANY);
        }

        @Override
        public boolean allowsPagesOf(SessionId id, View view) {
            return view.session(id)
                    .flatMap(Session::publishedApp)
                    .or(() -> itemOfDocument.apply(id))
                    .filter(this::lists)
                    .isPresent();
        }

        private boolean lists(String member) {
            return options.lists(guid, Option.ORIGINS, member);
        }

        @Override
        public Duration chargeRateLimit(Principal caller, InetAddress remote) {
            OptionalInt limit = options.number(guid, Option.RATE_LIMIT);
            if (limit.isEmpty()) return Duration.ZERO;
            return rates.charge(guid, limit.getAsInt(), RateLimiter.clientOf(caller, remote), System.nanoTime());
        }

        @Override
        public void onCall() {
            access.find(guid).ifPresent(access::recordCall);
            signalDemand();
        }

        @Override
        public List<Session> processes(View view) {
            Optional<String> release = access.find(guid).flatMap(ContentAccess.Item::apiRelease);
            if (release.isEmpty()) return List.of();
            ReadyProcesses current = ready;
            if (!current.isFor(view, release.get())) ready = current = ReadyProcesses.of(view, guid, release.get());
            return current.preferred(processes::takesCalls);
        }

        @Override
        public boolean requestProcess() {
            signalDemand();
            return !processes.isFailing(guid);
        }

        private void signalDemand() {
            long now = System.nanoTime();
            long last = lastDemandNanos.get();
            if (now - last >= DEMAND_INTERVAL_NANOS && lastDemandNanos.compareAndSet(last, now))
                processes.onDemand(guid);
        }

        @Override
        public ApiLoad load() {
            return load;
        }
    }
}
