package org.carrel.gateway;

import io.netty.channel.Channel;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.domain.route.Destination;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.RequestId;
import org.carrel.auth.identity.Identities.Identity;

/// What is to be done with a request.
sealed interface Decision {
    /// Answer at once.
    record Reply(Answer.Whole answer) implements Decision {}

    /// Let a page answer, or the REST interface.
    /// @param identity as far as known; pages say "sign in" or show the name
    record Page(ReceivedHead head, Identity identity, Handler handler) implements Decision {}

    /// Carry it to a session's workload.
    /// @param lease  by which it may be carried
    /// @param copies where it is for a service, whose copy the session is
    /// @param tries  before this one, to the same session
    record Proxy(LeaseKey lease, Rewriting.Asked asked, RequestId id, Optional<CopyAttempts> copies, int tries)
            implements Decision {
        private static final int TRIES = 3;

        Destination.InSession place() {
            return asked.place();
        }

        /// The same request for another copy of its service.
        /// @return empty when there is none to try
        Optional<Proxy> another() {
            return copies.flatMap(CopyAttempts::next)
                    .map(copy -> new Proxy(
                            new LeaseKey(copy.id(), lease.by(), lease.kind()), asked.at(copy), id, copies, 0));
        }

        /// The same request for the same session, whose node has to admit it anew.
        /// @return empty when it has been tried often enough
        Optional<Proxy> again() {
            return tries + 1 < TRIES ? Optional.of(new Proxy(lease, asked, id, copies, tries + 1)) : Optional.empty();
        }
    }

    /// Give the connection away: it stops being HTTP.
    /// @param taker adds the handlers to which goes what is read
    /// @param head  that the client waits for
    record Upgrade(Consumer<Channel> taker, String head) implements Decision {}
}
