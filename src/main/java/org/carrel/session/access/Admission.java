package org.carrel.session.access;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.base.http.Header;
import org.carrel.auth.identity.Identities.Identity;

/// The only gate to a session, kept by the agent that owns it; for local traffic too.
public interface Admission {
    /// May wait for another node: call it on a virtual thread. The answer holds until the lease is closed or says
    /// otherwise.
    Verdict admit(AccessRequest accessRequest) throws InterruptedException;

    sealed interface Verdict {
        /// @param inject  headers to set on every request to the workload; secret, never shown to the browser
        /// @param greeted of a session on this node that speaks first
        /// @param fresh   how long what is injected holds for new requests
        record Open(
                Carrier carrier,
                ProxyRules rules,
                List<Header> inject,
                Lease lease,
                Optional<Greeted> greeted,
                Optional<Duration> fresh)
                implements Verdict {
            public Open {
                inject = List.copyOf(inject);
            }

            public Open(Carrier carrier, ProxyRules rules, List<Header> inject, Lease lease) {
                this(carrier, rules, inject, lease, Optional.empty(), Optional.empty());
            }

            /// of a session on this node
            public Open(Endpoint endpoint, ProxyRules rules, List<Header> inject, Lease lease) {
                this(new Carrier.Near(endpoint), rules, inject, lease);
            }
        }

        /// It can't be used now.
        sealed interface Unavailable extends Verdict, Hindrance {}

        /// reserved or starting
        record NotYet(Session session) implements Unavailable {}

        /// this user's rented machine, whose web server doesn't answer yet
        record Booting() implements Unavailable {}

        record Gone(End end) implements Unavailable {}

        /// no such session, or not this user's: the same answer for both
        record Absent() implements Unavailable {}

        /// another node has it and doesn't answer
        /// @param why a sentence
        record Unreachable(String why) implements Unavailable {}
    }

    /// Why a request can't be carried to its session: what admission said, or what went wrong around it. `Pages`
    /// answers instead.
    sealed interface Hindrance {
        /// nobody, or a proof that doesn't hold: the hand-over begins here
        record Unproved(Identity identity) implements Hindrance {}

        /// The workload is there and doesn't answer in time.
        /// @param busy it accepted the connection, so it is more likely computing than dead
        record Silent(boolean busy, String detail) implements Hindrance {}

        /// The workload hung up before its answer: it may be ending, or be stopped just now.
        /// @param how a sentence for people; names no address
        record BrokeOff(String how) implements Hindrance {}

        /// What the workload sent is no answer.
        /// @param how a sentence for people; names no address
        record Unsound(String how) implements Hindrance {}

        /// The workload's own way to sign out was used, by somebody who would be signed on again at once.
        record SigningOut() implements Hindrance {}

        /// cross-site, wrong Origin, over a limit
        record Refused(int status, String why) implements Hindrance {}
    }
}
