package org.carrel.web.page;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;

/// A simulated browser that stores cookies per host and can follow redirects.
public final class PortalTestBrowser {
    private static final int MAX_REDIRECTS = 10;
    private final PortalPagesFixture fixture;
    private final Map<String, Map<String, String>> jars = new HashMap<>();
    /// Every requested URL, without its query string.
    final List<String> requestedUrls = new ArrayList<>();

    /// The user name that an authenticating proxy adds to each request, or empty for none.
    String proxyUser = "";

    /// The only path on which the proxy adds the user name, or empty for all paths.
    String proxyUserPath = "";

    public PortalTestBrowser(PortalPagesFixture fixture) {
        this.fixture = fixture;
    }

    public Answer.Whole signIn(String user) {
        return signIn(user, user + "-pw", "/");
    }

    Answer.Whole signIn(String user, String password, String next) {
        return send(TestRequest.post("/sign-in")
                .with("Origin", "http://localhost:8080")
                .form("user=" + user + "&password=" + password + "&next=" + PortalLinks.encoded(next)));
    }

    public Answer.Whole send(TestRequest request) {
        return (Answer.Whole) sendAny(request);
    }

    Answer sendAny(TestRequest request) {
        TestRequest passed = proxyUser.isEmpty()
                        || !proxyUserPath.isEmpty() && !request.path().equals(proxyUserPath)
                ? request
                : request.with(PortalPagesFixture.PROXY_USER, proxyUser);
        Answer answer = fixture.handle(withCookies(passed));
        requestedUrls.add(request.scheme() + "://" + request.authority() + request.path());
        if (answer instanceof Answer.Whole whole) storeCookies(request.host(), whole);
        return answer;
    }

    /// Navigates to the address and follows redirects.
    public Answer.Whole visit(String address) {
        URI at = URI.create("http://localhost:8080").resolve(address);
        Answer.Whole answer = send(requestFor(at).navigation());
        for (int step = 0; step < MAX_REDIRECTS && answer.status() / 100 == 3; step++) {
            at = at.resolve(PortalPagesFixture.header(answer, "Location"));
            answer = send(requestFor(at).navigation());
        }
        return answer;
    }

    public TestRequest withCookies(TestRequest request) {
        Map<String, String> jar = cookies(request.host());
        if (jar.isEmpty()) return request;
        return request.with(
                "Cookie",
                jar.entrySet().stream()
                        .map(it -> it.getKey() + "=" + it.getValue())
                        .collect(Collectors.joining("; ")));
    }

    Map<String, String> cookies(String host) {
        return jars.computeIfAbsent(host, _ -> new LinkedHashMap<>());
    }

    static TestRequest requestFor(URI at) {
        String query = at.getRawQuery();
        return TestRequest.get(at.getRawPath() + (query == null ? "" : "?" + query))
                .at(at.getScheme(), at.getRawAuthority());
    }

    private void storeCookies(String host, Answer.Whole answer) {
        for (String cookie : PortalPagesFixture.headerValues(answer, "Set-Cookie")) {
            String pair = cookie.substring(0, cookie.indexOf(';'));
            String name = pair.substring(0, pair.indexOf('='));
            if (cookie.contains("Max-Age=0;")) cookies(host).remove(name);
            else cookies(host).put(name, pair.substring(pair.indexOf('=') + 1));
        }
    }
}
