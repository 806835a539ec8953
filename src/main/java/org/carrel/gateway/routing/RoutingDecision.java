package org.carrel.gateway.routing;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.RequestId;
import org.carrel.domain.route.Destination;
import org.carrel.gateway.context.CompressionCache;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.session.access.PublishedApis;

/// The router's decision on how to handle a request.
public sealed interface RoutingDecision {
    /// Sends a fixed response immediately.
    record Reply(Answer.Whole answer) implements RoutingDecision {}

    /// Sends one of the [SharedScripts].
    /// @param script an open entry, which must be closed after use
    record Script(CompressionCache.Body script) implements RoutingDecision {}

    /// Passes the request to the file server.
    record File(Answer.File file) implements RoutingDecision {}

    /// Passes the request to a page handler or the REST API.
    /// @param identity the requester's identity, which may be anonymous
    record Page(ReceivedHead head, Identity identity, Handler handler) implements RoutingDecision {}

    /// Forwards the request to a session's workload.
    /// @param lease the key of the lease that authorizes forwarding
    /// @param replicas the replicas tried so far, if the request is for a service
    /// @param tries the number of earlier attempts with the same session, or of earlier sends of a call to an API
    record Proxy(
            LeaseKey lease,
            HeadRewriters.RequestContext asked,
            RequestId id,
            Optional<ReplicaAttempts> replicas,
            int tries)
            implements RoutingDecision {
        private static final int MAX_ATTEMPTS = 3;

        public Destination.InSession destination() {
            return asked.place();
        }

        public boolean isApiCall() {
            return asked.apiCaller().isPresent();
        }

        /// Returns whether the session is one of the interchangeable processes of a service or an API.
        public boolean isShared() {
            return replicas.isPresent() || isApiCall();
        }

        /// Returns this request addressed to another replica of its service, or empty if there is none to try.
        public Optional<Proxy> nextReplica() {
            return replicas.flatMap(ReplicaAttempts::next)
                    .map(replica -> new Proxy(
                            new LeaseKey(replica.id(), lease.by(), lease.kind()), asked.at(replica), id, replicas, 0));
        }

        /// Returns the decision to retry this request on the same session, or empty if no attempts remain. The
        /// session's node must authorize the request again.
        public Optional<Proxy> retry() {
            return tries + 1 < MAX_ATTEMPTS
                    ? Optional.of(new Proxy(lease, asked, id, replicas, tries + 1))
                    : Optional.empty();
        }
    }

    /// Forwards the request to any process of a published API.
    /// @param caller the holder of the key, or `Known.ANYBODY`
    /// @param prefix the API's address as the caller wrote it, without a trailing slash
    record Call(
            PublishedApis.Api api,
            Identity.Known caller,
            String prefix,
            String scheme,
            InetAddress remote,
            CorsGrant cors)
            implements RoutingDecision {
        public boolean isStillAllowed() {
            return caller.credentialStatus().isValid() && api.admits(caller.principal());
        }
    }

    /// Transfers the connection to another handler, which also receives the current request.
    record Tunnel(Consumer<Channel> initializer) implements RoutingDecision {}

    /// Upgrades the connection and transfers it to a non-HTTP handler.
    /// @param initializer adds the handlers that receive further input
    /// @param head the upgrade response to send to the client
    record Upgrade(Consumer<Channel> initializer, String head) implements RoutingDecision {}
}
