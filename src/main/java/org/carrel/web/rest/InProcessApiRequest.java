package org.carrel.web.rest;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.domain.user.Principal;

/// A request to Carrel's REST API that is derived from another request, such as a batch. It keeps the original user
/// and credential, so all access checks still apply.
/// @param bodyBytes the JSON body, or an empty array if there is none
public record InProcessApiRequest(
        Request original, String method, String path, Map<String, String> parameters, byte[] bodyBytes)
        implements Request, RequestHead {
    private static final String CONTENT_TYPE = "Content-Type";
    private static final String ACCEPT = "Accept";

    @Override
    public RequestHead head() {
        return this;
    }

    @Override
    public Optional<Principal> principal() {
        return original.principal();
    }

    @Override
    public AuthMethod authMethod() {
        return original.authMethod();
    }

    @Override
    public InputStream body() {
        return new ByteArrayInputStream(bodyBytes);
    }

    /// Returns an empty string, because `parameters` already contains the parsed query.
    @Override
    public String query() {
        return "";
    }

    @Override
    public String host() {
        return original.head().host();
    }

    @Override
    public String authority() {
        return original.head().authority();
    }

    @Override
    public String scheme() {
        return original.head().scheme();
    }

    @Override
    public Optional<String> header(String name) {
        return headers(name).stream().findFirst();
    }

    @Override
    public List<String> headers(String name) {
        return allHeaders().stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .map(Header::value)
                .toList();
    }

    @Override
    public List<Header> allHeaders() {
        Stream<Header> kept = original.head().allHeaders().stream()
                .filter(header -> !header.name().equalsIgnoreCase(CONTENT_TYPE)
                        && !header.name().equalsIgnoreCase(ACCEPT));
        return Stream.concat(kept, Stream.of(new Header(CONTENT_TYPE, "application/json"), new Header(ACCEPT, "*/*")))
                .toList();
    }

    @Override
    public InetAddress remote() {
        return original.head().remote();
    }

    @Override
    public InetAddress peer() {
        return original.head().peer();
    }

    @Override
    public RequestId id() {
        return original.head().id();
    }
}
