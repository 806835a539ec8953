package org.carrel.auth;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.text.Message;

/// Protects against cross-site request forgery, in which another site's page makes the browser send a request with the
/// user's cookie. Only requests that are authenticated by a cookie need this protection.
public final class Csrf {
    private static final String PURPOSE = "token of pages";
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> NON_FORM_TYPES =
            Set.of("application/json", "text/csv", "application/gzip", "application/octet-stream");
    private static final Set<String> ALLOWED_FETCH_SITES = Set.of("same-origin", "none");

    private final Signer signer;
    private final RequestAuthenticator identities;

    Csrf(Signer signer, RequestAuthenticator identities) {
        this.signer = signer;
        this.identities = identities;
    }

    /// Checks a script's request that uses an unsafe method, such as POST. The request needs a matching `Origin`
    /// header, the CSRF token in `X-Carrel-Token`, and a body that an HTML form cannot send.
    /// @return the reason for rejecting the request, or empty if it is valid or needs no check
    public Optional<Message> checkRequest(Request request) {
        RequestHead head = request.head();
        if (SAFE_METHODS.contains(head.method()) || request.authMethod() != AuthMethod.COOKIE) return Optional.empty();
        Optional<Message> originError = checkOrigin(head);
        if (originError.isPresent()) return originError;
        if (!hasNonFormBody(head)) return Optional.of(Message.plain("the request body must be application/json"));
        String given = head.header(ApiProtocol.CSRF_HEADER).orElse("");
        return isValidToken(head, given)
                ? Optional.empty()
                : Optional.of(Message.of(
                        "csrf.token-expired", "{header} is missing or has expired", ApiProtocol.CSRF_HEADER));
    }

    /// Checks a form submission, which needs a matching Origin header and the token in a form field.
    public Optional<Message> checkForm(Request request, String field) {
        Optional<Message> originError = checkOrigin(request.head());
        if (originError.isPresent()) return originError;
        return isValidToken(request.head(), field)
                ? Optional.empty()
                : Optional.of(Message.of("csrf.form-expired", "the form has expired; reload the page"));
    }

    /// Returns the reason for rejecting a cross-origin request, or empty for a same-origin request. Browsers send
    /// the `Origin` header with every unsafe request, and that header must match exactly. The `Sec-Fetch-Site`
    /// header is only an additional check.
    public static Optional<Message> checkOrigin(RequestHead head) {
        var origins = head.headers("Origin");
        if (origins.size() != 1 || !origins.getFirst().equals(OriginCookie.originOf(head)))
            return Optional.of(crossOrigin("Origin"));
        Optional<String> site = head.header("Sec-Fetch-Site");
        if (site.isPresent() && !ALLOWED_FETCH_SITES.contains(site.get()))
            return Optional.of(crossOrigin("Sec-Fetch-Site"));
        return Optional.empty();
    }

    private static Message crossOrigin(String header) {
        return Message.of("csrf.cross-origin", "cross-origin request rejected ({header} header)", header);
    }

    /// Returns the caller's CSRF token, or an empty string if the request is not authenticated by a cookie.
    public String tokenFor(RequestHead head) {
        return identities.signInId(head).map(id -> signer.sign(PURPOSE, id)).orElse("");
    }

    private boolean isValidToken(RequestHead head, String given) {
        Optional<String> login = identities.signInId(head);
        return login.isPresent() && signer.verify(PURPOSE, given).equals(login);
    }

    private static boolean hasNonFormBody(RequestHead head) {
        Optional<String> type = head.header("Content-Type");
        if (type.isPresent()) {
            String bare = type.get().split(";", 2)[0].strip();
            return NON_FORM_TYPES.contains(bare.toLowerCase(Locale.ROOT));
        }
        return head.header("Transfer-Encoding").isEmpty()
                && head.header("Content-Length").orElse("0").equals("0");
    }
}
