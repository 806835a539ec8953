package org.carrel.support;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;

/// An immutable HTTP request for tests. Each builder method returns a new request.
///
///     TestRequest.post("/api/v1/sessions").as("ada").json("{\"app\":\"faithful\"}")
public record TestRequest(
        String method,
        String path,
        String query,
        String authority,
        String scheme,
        List<Header> allHeaders,
        InetAddress remote,
        RequestId id,
        Optional<Principal> principal,
        AuthMethod authMethod,
        byte[] content)
        implements Request, RequestHead {

    public static TestRequest of(String method, String target) {
        int mark = target.indexOf('?');
        return new TestRequest(
                method,
                mark < 0 ? target : target.substring(0, mark),
                mark < 0 ? "" : target.substring(mark + 1),
                "localhost:8080",
                "http",
                List.of(),
                InetAddress.getLoopbackAddress(),
                new RequestId("test-1"),
                Optional.empty(),
                AuthMethod.NONE,
                new byte[0]);
    }

    public static TestRequest get(String target) {
        return of("GET", target);
    }

    public static TestRequest post(String target) {
        return of("POST", target);
    }

    public static TestRequest delete(String target) {
        return of("DELETE", target);
    }

    /// Marks the request as authenticated by a cookie, without adding a Cookie header.
    public TestRequest as(String user, String... groups) {
        boolean admin = Set.of(groups).contains("admin");
        Set<Scope> scopes = admin ? Set.of(Scope.USE, Scope.ADMIN, Scope.METRICS) : Set.of(Scope.USE);
        return by(new Principal(Owner.parse(user), Set.of(groups), scopes), AuthMethod.COOKIE);
    }

    public TestRequest by(Principal principal, AuthMethod authMethod) {
        return new TestRequest(
                method,
                path,
                query,
                authority,
                scheme,
                allHeaders,
                remote,
                id,
                Optional.of(principal),
                authMethod,
                content);
    }

    public TestRequest with(String name, String value) {
        List<Header> more = new ArrayList<>(allHeaders);
        more.add(new Header(name, value));
        return new TestRequest(
                method, path, query, authority, scheme, List.copyOf(more), remote, id, principal, authMethod, content);
    }

    public TestRequest at(String scheme, String authority) {
        return new TestRequest(
                method, path, query, authority, scheme, allHeaders, remote, id, principal, authMethod, content);
    }

    public TestRequest from(InetAddress remote) {
        return new TestRequest(
                method, path, query, authority, scheme, allHeaders, remote, id, principal, authMethod, content);
    }

    /// Adds the headers that a browser sends for a URL that the user has typed.
    public TestRequest navigation() {
        return navigation("none");
    }

    /// @param site the value of the `Sec-Fetch-Site` header
    public TestRequest navigation(String site) {
        return with("Sec-Fetch-Site", site)
                .with("Sec-Fetch-Mode", "navigate")
                .with("Sec-Fetch-Dest", "document")
                .with("Accept", "text/html,*/*;q=0.8");
    }

    public TestRequest fetch() {
        return with("Sec-Fetch-Site", "same-origin")
                .with("Sec-Fetch-Mode", "cors")
                .with("Sec-Fetch-Dest", "empty")
                .with("Accept", "*/*");
    }

    public TestRequest json(String json) {
        return body("application/json", json);
    }

    public TestRequest form(String encoded) {
        return body("application/x-www-form-urlencoded", encoded);
    }

    public TestRequest body(String type, String text) {
        return body(type, text.getBytes(StandardCharsets.UTF_8));
    }

    public TestRequest body(String type, byte[] bytes) {
        TestRequest typed = with("Content-Type", type).with("Content-Length", String.valueOf(bytes.length));
        return new TestRequest(
                method, path, query, authority, scheme, typed.allHeaders, remote, id, principal, authMethod, bytes);
    }

    @Override
    public RequestHead head() {
        return this;
    }

    @Override
    public InputStream body() {
        return new ByteArrayInputStream(content);
    }

    /// Returns the client's address, because test requests pass through no proxy.
    @Override
    public InetAddress peer() {
        return remote;
    }

    @Override
    public String host() {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }

    @Override
    public Optional<String> header(String name) {
        return headers(name).stream().findFirst();
    }

    @Override
    public List<String> headers(String name) {
        return allHeaders.stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .map(header -> header.value().trim())
                .toList();
    }
}
