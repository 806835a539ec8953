package org.carrel.gateway.support;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.ApiLoad;
import org.carrel.session.access.PublishedApis;

/// The published API `tides`, which all replicas of a [GatewayFixture] serve. At first, ada and ben may call it.
public final class FakeApi implements PublishedApis, PublishedApis.Api {
    public final AtomicLong calls = new AtomicLong();
    public volatile boolean canStart = true;
    public volatile Duration maxWait = Duration.ofMinutes(1);
    public volatile Duration rateLimitWait = Duration.ZERO;
    /// The allowed origins, and the IDs of the sessions whose pages are allowed.
    public volatile Set<String> origins = Set.of();

    private final ApiLoad load = new ApiLoad();
    private final AtomicLong version = new AtomicLong();
    private volatile Set<Owner> audience = Set.of(new UserId("ada"), new UserId("ben"));

    public void setAudience(Owner... callers) {
        audience = Set.of(callers);
        version.incrementAndGet();
    }

    @Override
    public Optional<Api> find(String name) {
        return name.equals("tides") ? Optional.of(this) : Optional.empty();
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public boolean admits(Principal caller) {
        return audience.contains(caller.user());
    }

    @Override
    public boolean allowsOrigin(String origin) {
        return origins.contains(origin);
    }

    @Override
    public boolean allowsPagesOf(SessionId id, View view) {
        return origins.contains(id.value());
    }

    @Override
    public Duration chargeRateLimit(Principal caller, InetAddress remote) {
        return rateLimitWait;
    }

    @Override
    public void onCall() {
        calls.incrementAndGet();
    }

    @Override
    public List<Session> processes(View view) {
        return List.copyOf(view.sessions().values());
    }

    @Override
    public boolean requestProcess() {
        return canStart;
    }

    @Override
    public Duration maxWait() {
        return maxWait;
    }

    @Override
    public ApiLoad load() {
        return load;
    }
}
