package org.carrel.feature.compat.shinyproxy;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;

/// The same person's request in our own words: who asks and how that was proved stay as they are, and with them every
/// check.
/// @param body JSON; empty for none
record OwnRequest(Request asked, String method, String path, Map<String, String> parameters, byte[] body_)
        implements Request, RequestHead {
    private static final String TYPE = "Content-Type";
    private static final String ACCEPT = "Accept";

    @Override
    public RequestHead head() {
        return this;
    }

    @Override
    public Optional<Principal> principal() {
        return asked.principal();
    }

    @Override
    public Proof proof() {
        return asked.proof();
    }

    @Override
    public InputStream body() {
        return new ByteArrayInputStream(body_);
    }

    /// The parameters say it.
    @Override
    public String query() {
        return "";
    }

    @Override
    public String host() {
        return asked.head().host();
    }

    @Override
    public String authority() {
        return asked.head().authority();
    }

    @Override
    public String scheme() {
        return asked.head().scheme();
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
        Stream<Header> kept = asked.head().allHeaders().stream()
                .filter(header ->
                        !header.name().equalsIgnoreCase(TYPE) && !header.name().equalsIgnoreCase(ACCEPT));
        return Stream.concat(kept, Stream.of(new Header(TYPE, "application/json"), new Header(ACCEPT, "*/*")))
                .toList();
    }

    @Override
    public InetAddress remote() {
        return asked.head().remote();
    }

    @Override
    public InetAddress peer() {
        return asked.head().peer();
    }

    @Override
    public RequestId id() {
        return asked.head().id();
    }
}
