package org.carrel.gateway.context;

import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.carrel.domain.session.SessionId;

/// Remembers which browser may download which shared script, once. A grant replaces the session's cookie, which the
/// shared host does not receive. All event loops share one instance.
public final class ScriptGrants {
    private static final int MAX_GRANTS = 8192;

    private record Grant(SessionId session, InetAddress browser, String digest) {}

    private final SequencedSet<Grant> grants = new LinkedHashSet<>();

    public synchronized void add(SessionId session, InetAddress browser, String digest) {
        grants.addLast(new Grant(session, browser, digest));
        if (grants.size() > MAX_GRANTS) grants.removeFirst();
    }

    public synchronized boolean redeem(SessionId session, InetAddress browser, String digest) {
        return grants.remove(new Grant(session, browser, digest));
    }
}
