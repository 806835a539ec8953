package org.carrel.gateway.proxy;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.CredentialStatus;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestId;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayMetrics;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.proxy.ProxyExchange.RetryOption;
import org.carrel.gateway.routing.ApiCallErrors;
import org.carrel.gateway.routing.HeadRewriters;
import org.carrel.gateway.routing.RoutingDecision;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.ApiLoad;
import org.jspecify.annotations.Nullable;

/// Takes one call to a process of a published API. Until the call has been sent, it can wait for a process and move to
/// another process. After that, it is repeated only if it is idempotent.
///
/// The gateway authorizes the caller, and holds the lease in the name of the process. All callers therefore share one
/// lease and its connections, and a new caller causes no request to the process's node.
public final class ApiCallDispatcher implements PendingAdmission.Caller {
    /// The call itself may be what makes the processes crash.
    private static final int MAX_SENDS = 2;

    private final GatewayClient client;
    private final EventLoopContext loop;
    private final RoutingDecision.Call call;
    private final Leases leases;
    private final ApiLoad load;
    private final RequestId id;
    private final long arrivedNanos = System.nanoTime();
    /// The process whose load includes this call.
    private @Nullable SessionId acquired;
    private boolean waiting;
    private int failedSends;
    /// The process that has just failed to respond to this call.
    private @Nullable SessionId justFailed;

    private ApiCallDispatcher(GatewayClient client, RoutingDecision.Call call, Leases leases) {
        this.client = client;
        this.loop = client.loop();
        this.call = call;
        this.leases = leases;
        this.load = call.api().load();
        this.id = loop.nextId();
    }

    public static void start(GatewayClient client, RawRequest request, RoutingDecision.Call call, Leases leases) {
        Duration wait = call.api().chargeRateLimit(call.caller().principal(), call.remote());
        if (wait.isPositive()) {
            client.loop().parts.metrics.countRefusal(GatewayMetrics.Refusal.LIMIT);
            ResponseEncoder.reply(client, request, call.cors().addTo(ApiCallErrors.rateLimited(wait)));
            return;
        }
        call.api().onCall();
        new ApiCallDispatcher(client, call, leases).dispatch(request);
    }

    private void dispatch(RawRequest request) {
        switch (load.acquire(candidates(), waiting, System.nanoTime())) {
            case ApiLoad.Choice.Acquired(var process) -> forward(request, process);
            case ApiLoad.Choice.Overloaded() -> overloaded(client);
            case ApiLoad.Choice.NoProcess() -> awaitProcess();
        }
    }

    /// A process that is exiting may still accept connections, so a repeated call prefers another process.
    private List<Session> candidates() {
        List<Session> processes = call.api().processes(loop.parts.views.current());
        SessionId avoided = justFailed;
        justFailed = null;
        if (avoided == null || processes.size() == 1) return processes;
        return processes.stream()
                .filter(process -> !process.id().equals(avoided))
                .toList();
    }

    private void awaitProcess() {
        // A gateway that is stopping or being replaced no longer learns about new processes.
        if (loop.parts.isHandingOff() || loop.parts.isDraining()) reply(ApiCallErrors.NOT_READY);
        else if (!call.api().requestProcess()) reply(ApiCallErrors.CANNOT_START);
        else if (!waiting && !load.startWaiting()) overloaded(client);
        else {
            waiting = true;
            WaitingCall.start(client, this::retry, this::stopWaiting);
        }
    }

    private void stopWaiting() {
        if (waiting) load.stopWaiting();
        waiting = false;
    }

    private void retry() {
        if (!isStillAllowed()) reply(ApiCallErrors.REVOKED);
        else if (System.nanoTime() - arrivedNanos > call.api().maxWait().toNanos()) reply(ApiCallErrors.NOT_READY);
        else dispatch(client.request());
    }

    private void forward(RawRequest request, Session process) {
        waiting = false;
        acquired = process.id();
        HeadRewriters.RequestContext context = new HeadRewriters.RequestContext(
                new Destination.InSession(process.id(), call.prefix(), false),
                call.scheme(),
                request.authority(),
                call.remote(),
                true,
                loop.parts.identities.proxyHeaders(),
                true,
                Optional.of(call.caller().principal()),
                call.cors());
        RoutingDecision.Proxy target =
                new RoutingDecision.Proxy(leaseKey(request, process), context, id, Optional.empty(), failedSends);
        Optional<HeldLease> held = leases.find(target.lease());
        if (held.isPresent()) ProxyExchange.start(client, request, target, held.get(), this);
        else PendingAdmission.start(client, target, leases, this);
    }

    private LeaseKey leaseKey(RawRequest request, Session process) {
        Principal service = new Principal(process.owner(), Set.of(), Set.of(Scope.USE));
        if (request.upgrade().isEmpty())
            return new LeaseKey(
                    process.id(), new Known(service, AuthMethod.NONE, CredentialStatus.ALWAYS_VALID), Traffic.HTTP);
        // A relay checks only its lease, so each key gets a lease that ends with the key's access.
        CredentialStatus access =
                CredentialStatus.of("call " + call.caller().credentialStatus().claim(), "", call::isStillAllowed);
        return new LeaseKey(process.id(), new Known(service, AuthMethod.NONE, access), Traffic.WEBSOCKET);
    }

    @Override
    public void admitted(GatewayClient client, RoutingDecision.Proxy target, HeldLease held) {
        if (isStillAllowed()) ProxyExchange.start(client, client.request(), target, held, this);
        else reply(ApiCallErrors.REVOKED);
    }

    @Override
    public void failed(GatewayClient client, RoutingDecision.Proxy target, ProxyFailure reason, RetryOption option) {
        attemptEnded();
        if (!isStillAllowed()) reply(ApiCallErrors.REVOKED);
        else if (option == RetryOption.NONE || wasSent(reason) && ++failedSends >= MAX_SENDS)
            reply(ApiCallErrors.INTERRUPTED);
        else {
            if (wasSent(reason)) {
                justFailed = target.lease().session();
                loop.parts.metrics.countRetry();
            } else load.pause(target.lease().session(), System.nanoTime());
            retry();
        }
    }

    private static boolean wasSent(ProxyFailure reason) {
        return reason instanceof ProxyFailure.ConnectionClosed
                || reason instanceof ProxyFailure.InvalidResponse
                || reason instanceof ProxyFailure.NotResponding unresponsive && unresponsive.busy();
    }

    @Override
    public void overloaded(GatewayClient client) {
        loop.parts.metrics.countRefusal(GatewayMetrics.Refusal.LIMIT);
        reply(ApiCallErrors.OVERLOADED);
    }

    @Override
    public boolean isStillAllowed() {
        return call.isStillAllowed();
    }

    @Override
    public void attemptEnded() {
        if (acquired != null) load.release(acquired);
        acquired = null;
    }

    /// A WebSocket counts as a call until it closes.
    @Override
    public void upgraded(Channel upstream) {
        SessionId process = Objects.requireNonNull(acquired);
        acquired = null;
        upstream.closeFuture().addListener(_ -> load.release(process));
    }

    private void reply(Answer.Whole error) {
        stopWaiting();
        attemptEnded();
        ResponseEncoder.reply(client, client.request(), call.cors().addTo(error));
    }
}
