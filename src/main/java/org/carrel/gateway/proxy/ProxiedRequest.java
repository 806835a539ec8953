package org.carrel.gateway.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Optional;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Destination;
import org.carrel.gateway.http1.RawRequest;

/// The properties of a request that the gateway needs while proxying it. They are copied from the parsed request head,
/// because the event loop reuses that object for its next request.
/// @param upgrade the requested upgrade protocol, or `""`
/// @param query the query string of an upgrade request, otherwise `""`
/// @param head whether the method is `HEAD`, in which case the response has no body
/// @param document whether this is a browser navigation, whose response is a page
/// @param repeatable whether the request is idempotent and can be sent again in full
/// @param userActivity whether the request counts as user activity rather than background polling
/// @param prefix the part of the path that belongs to Carrel rather than the app
record ProxiedRequest(
        String upgrade,
        String query,
        boolean head,
        boolean document,
        boolean repeatable,
        boolean http11,
        boolean hasBody,
        boolean userActivity,
        String prefix) {
    static ProxiedRequest of(RawRequest request, Destination.InSession destination, Optional<ProxyRules.Polls> polls) {
        return new ProxiedRequest(
                request.upgrade(),
                request.upgrade().isEmpty() ? "" : request.query(),
                request.isMethod("HEAD"),
                request.isDocument(),
                request.isRetryable(),
                request.isHttp11(),
                request.hasBody(),
                polls.isEmpty() || !isPoll(request, destination, polls.get()),
                destination.prefix());
    }

    private static boolean isPoll(RawRequest request, Destination.InSession destination, ProxyRules.Polls polls) {
        return polls.includes(destination.stripPrefix(request.path()))
                || request.hasHeader(polls.header(), polls.value());
    }

    /// Returns a copy for which the toolbar is injected even if the page is loaded in a frame.
    ProxiedRequest withToolbarInFrames(RawRequest request) {
        boolean page = document || request.isFrame();
        return new ProxiedRequest(upgrade, query, head, page, repeatable, http11, hasBody, userActivity, prefix);
    }

    /// Returns a copy for which no toolbar is injected.
    ProxiedRequest withoutToolbar() {
        return new ProxiedRequest(upgrade, query, head, false, repeatable, http11, hasBody, userActivity, prefix);
    }

    /// Returns the script tag that is injected into the session's pages.
    /// @param probe the result of `SharedScripts.probe`
    byte[] toolbarScriptTag(Optional<String> probe) {
        String data = probe.map(address -> " data-probe=\"" + address + "\"").orElse("");
        return ("<script defer src=\"" + prefix + "/.carrel/bar.js\"" + data + "></script>").getBytes(US_ASCII);
    }

    /// Returns whether the request asks for a protocol upgrade. If the app refuses the upgrade, the gateway closes
    /// its connections to both the client and the app. Otherwise, the two could disagree about which protocol is in
    /// use.
    boolean isUpgrade() {
        return !upgrade.isEmpty();
    }
}
