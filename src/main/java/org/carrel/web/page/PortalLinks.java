package org.carrel.web.page;

import static org.carrel.domain.Require.require;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.auth.Signer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.Document;

/// Builds the URLs of the portal and of sessions.
/// @param rules returns the proxy rules for a kind of app. The rules determine the URLs of the app's sessions
/// @param portalHost the portal's host name, for links on pages that a session's own host serves. The scheme and port
///     come from the request
public record PortalLinks(
        Supplier<Addresses> addresses,
        Function<KindId, ProxyRules> rules,
        AppCatalog catalog,
        Signer signer,
        String portalHost,
        LinkCompatibility compatibility) {
    public PortalLinks {
        require(portalHost.matches("[a-z0-9.-]+|\\[[0-9a-f:]+]"), "invalid host name: " + portalHost);
    }

    public boolean isIsolated(Request request) {
        return addresses.get().isPortalIsolated(request.head().authority());
    }

    /// Returns the roles that the session's owner can give to other users. The result depends on whether this kind
    /// of app has marked WebSocket messages (see `ProxyRules.marked`).
    ///
    /// If messages are marked, the app's server can enforce view-only access, so both `view` and `work` are
    /// available.
    ///
    /// Otherwise, only `work` is available, and the session must have its own host name. `ReverseProxy`
    /// enforces that rule.
    /// @return an empty list if the session cannot be shared on this host
    List<String> sharingRoles(Session session, RequestHead head) {
        ProxyRules ofKind = rules.apply(session.kind());
        boolean marked = ofKind.marked().isPresent();
        if (!ofKind.allowsJoiningInPathMode() && !addresses.get().hasOwnOrigins(head.host())) return List.of();
        return Stream.of(ShareRole.VIEW, ShareRole.WORK)
                .filter(role -> role == ShareRole.WORK || marked)
                .map(ShareRole::word)
                .toList();
    }

    /// Returns whether the content host serves the session to the request's user.
    boolean isOwnEditor(Session session, Request request) {
        return addresses.get().contentHost().filter(it -> it.serves(session)).isPresent()
                && request.principal().map(Principal::user).equals(Optional.of(session.owner()));
    }

    /// Returns the URL of a ready session.
    String addressOf(Session session, RequestHead head) {
        return addresses.get().addressOf(session, rules.apply(session.kind()), head.scheme(), head.authority());
    }

    /// Returns the URL of the document's page that the requested app link opens.
    String pageOf(Document document, RequestHead head) {
        return addresses.get().addressOfDocument(document.id(), head.scheme(), head.authority())
                + deepLink(head).relativeUrl();
    }

    /// Returns the portal's scheme, host and port. If the request went to one of the portal's host names, the
    /// result uses that name. This includes requests for sessions under `/s/ID/`.
    String portalOrigin(RequestHead head) {
        boolean isPortalHost = addresses.get().hosts().contains(head.host());
        String authority = isPortalHost ? head.authority() : portalHost + Addresses.portIn(head.authority());
        return head.scheme() + "://" + authority;
    }

    /// Parses the request's query into the page and parameters to open inside the session.
    public DeepLink deepLink(RequestHead head) {
        return DeepLink.of(RestartLinks.withoutSignature(head.query()), compatibility.wholeLinks());
    }

    /// Returns the path and query that the requested app link opens, relative to the session's URL.
    String deepLinkPath(Session session, RequestHead head) {
        boolean wholeQuery = catalog.definition(session.app())
                .filter(app -> app.launching().hosting().wholeQuery())
                .isPresent();
        return DeepLink.of(head.query(), compatibility.wholeLinks() || wholeQuery)
                .relativeUrl();
    }

    static String startPath(SessionKey key) {
        String path = "/app/" + key.app();
        return key.name().equals(SessionKey.DEFAULT_NAME) ? path : path + "/" + key.name();
    }

    /// Returns the path that starts a new session with the same app and name as `past`. The path also selects the
    /// same options, as far as the app still offers them.
    private String startPathWithOptions(Session past) {
        String chosen = catalog.find(past.app())
                .map(entry -> entry.app().choices().withoutDefaults(past.spec().chosen()))
                .map(options -> options.toString().replace(',', '&'))
                .orElse("");
        return startPath(past.key()) + (chosen.isEmpty() ? "" : "?" + chosen);
    }

    /// Returns the path for a button that starts the session `past` again. If the button is shown on the session's
    /// own host, the path is signed (see `RestartLinks`).
    String restartPath(Session past, RequestHead head) {
        return signIfNeeded(startPathWithOptions(past), past.owner(), head);
    }

    /// Like `restartPath`, but the new session skips its user's settings.
    /// @return empty unless the session is a user's editor that Carrel itself starts
    Optional<String> safeStartPath(Session past, RequestHead head) {
        boolean isEditor = catalog.definition(past.app())
                .filter(app -> DeepLink.isEditor(app) && app.attachment().isEmpty())
                .isPresent();
        if (!isEditor || !past.purpose().servesApp() || !(past.owner() instanceof UserId)) return Optional.empty();
        String path = startPathWithOptions(past);
        return Optional.of(
                signIfNeeded(path + (path.contains("?") ? "&" : "?") + DeepLink.SAFE + "=1", past.owner(), head));
    }

    private String signIfNeeded(String path, Owner owner, RequestHead head) {
        boolean isOnPortal = addresses.get().hosts().contains(head.host());
        return isOnPortal || !(owner instanceof UserId) ? path : restartLinks().sign(path, owner);
    }

    RestartLinks restartLinks() {
        return new RestartLinks(signer, InstantSource.system());
    }

    static String waitPath(SessionId id) {
        return "/wait/" + id;
    }

    static String signInPath(String next) {
        return "/sign-in?next=" + encoded(next);
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
