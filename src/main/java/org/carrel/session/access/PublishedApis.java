package org.carrel.session.access;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;

/// The published APIs that the gateway serves below `/content/`. Event loops call these methods, so none may block.
public interface PublishedApis {
    PublishedApis NONE = _ -> Optional.empty();

    /// @param name a GUID or an app ID
    /// @return empty if there is no such item, or if its live version is not an API
    Optional<Api> find(String name);

    /// Returns a counter that increases whenever a caller may have lost access.
    default long version() {
        return 0;
    }

    /// One API. Each method uses the API's current permissions and version.
    interface Api {
        /// @param caller the holder of a key, or `Unnamed.ANYBODY`
        boolean admits(Principal caller);

        /// Returns whether the owners allow pages from this web origin to read the API's responses.
        boolean allowsOrigin(String origin);

        /// Like [#allowsOrigin], for the origin of a session or a document.
        boolean allowsPagesOf(SessionId id, View view);

        /// Counts a call against its client's rate limit, unless the client has reached that limit.
        /// @return how long the client must wait, or zero if the call may proceed
        Duration chargeRateLimit(Principal caller, InetAddress remote);

        /// Records that an admitted call has arrived.
        void onCall();

        /// Returns the ready processes that may get a new call.
        List<Session> processes(View view);

        /// Asks for a process, because a caller is waiting.
        /// @return false if no process can be started
        boolean requestProcess();

        /// Returns how long a call may wait for a process. The default is below the 60 seconds after which nginx
        /// gives up, so that the caller receives Carrel's response.
        default Duration maxWait() {
            return Duration.ofSeconds(55);
        }

        ApiLoad load();
    }
}
