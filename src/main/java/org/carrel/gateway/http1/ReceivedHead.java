package org.carrel.gateway.http1;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;

/// A request head converted to strings, for code that is not on the proxy's hot path.
public record ReceivedHead(
        String method,
        String path,
        String query,
        String host,
        String authority,
        String scheme,
        List<Header> allHeaders,
        InetAddress remote,
        InetAddress peer,
        RequestId id)
        implements RequestHead {

    public static ReceivedHead of(RawRequest raw, String scheme, InetAddress remote, InetAddress peer, RequestId id) {
        return new ReceivedHead(
                raw.method(),
                raw.path(),
                raw.query(),
                raw.host(),
                raw.authority(),
                scheme,
                List.copyOf(raw.fields().all()),
                remote,
                peer,
                id);
    }

    @Override
    public Optional<String> header(String name) {
        for (Header header : allHeaders) if (header.name().equalsIgnoreCase(name)) return Optional.of(header.value());
        return Optional.empty();
    }

    @Override
    public List<String> headers(String name) {
        return allHeaders.stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .map(Header::value)
                .toList();
    }
}
