package org.carrel.base.http;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// The request line and headers of a request. The listener has checked that they are well-formed, and that exactly one
/// `Host` header names a known host.
public interface RequestHead {
    /// Returns the method in upper case, such as `GET`.
    String method();

    /// Returns the path as sent, still percent-encoded. It starts with `/`, and contains no `..` segment and no
    /// control character.
    String path();

    /// Returns the query as sent, without the `?`, or an empty string if there is none.
    String query();

    /// Returns the host name in lower case, without the port.
    String host();

    /// Returns the host and port as sent.
    String authority();

    /// Returns the scheme that the browser uses, `https` or `http`.
    String scheme();

    /// Returns the trimmed first value of a header. The name is case-insensitive.
    Optional<String> header(String name);

    List<String> headers(String name);

    /// Returns all headers in order, with their names as sent.
    List<Header> allHeaders();

    /// Returns the browser's address, which trusted proxies may have forwarded.
    InetAddress remote();

    /// Returns the address of the direct connection, which belongs to the browser or the nearest proxy.
    InetAddress peer();

    /// Returns the unique ID that this node assigned to the request. Every log line about the request includes it.
    RequestId id();
}
