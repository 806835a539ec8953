package org.carrel.domain.membership;

import static org.carrel.domain.Require.require;

import java.util.regex.Pattern;
import org.carrel.domain.Excerpts;

/// An address at which another node's peer port may be listening. The address can come from an untrusted source, so it
/// is only a hint about where to probe.
/// @param host a host name or an IP address without brackets, at most 253 characters
/// @param port the peer port, 1 to 65535
public record Candidate(String host, int port) implements Comparable<Candidate> {
    public static final int DEFAULT_PEER_PORT = 7443;

    private static final Pattern NAME = Pattern.compile(
            "(?=.{1,253}$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*");
    /// A loose check for IPv6 addresses. The address is fully validated when a connection is opened.
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]{2,45}(%[A-Za-z0-9]{1,15})?");

    public Candidate {
        if (!isHost(host)) throw new IllegalArgumentException("invalid host: " + sanitize(host));
        require(port > 0 && port < 65536, "invalid port: " + port);
    }

    private static boolean isHost(String host) {
        return NAME.matcher(host).matches()
                || host.indexOf(':') >= 0 && IPV6.matcher(host).matches();
    }

    /// Parses an address such as `n2`, `n2:7443`, `192.168.1.7:7443`, `[fe80::1]:7443` or `fe80::1`. If the port is
    /// omitted, the default peer port is used.
    /// @throws IllegalArgumentException with a message that describes the expected format
    public static Candidate of(String text) {
        String errorMessage =
                "must be a host with an optional peer port, such as 192.168.1.7:7443, not \"" + sanitize(text) + "\"";
        int colon = text.lastIndexOf(':');
        boolean hasNoPort = colon < 0 || text.indexOf(':') != colon && !text.startsWith("[") || text.endsWith("]");
        String host = hasNoPort ? text : text.substring(0, colon);
        String port = hasNoPort ? "" : text.substring(colon + 1);
        if (host.startsWith("[") && host.endsWith("]")) host = host.substring(1, host.length() - 1);
        if (!hasNoPort && !port.matches("\\d{1,5}")) throw new IllegalArgumentException(errorMessage);
        try {
            return new Candidate(host, hasNoPort ? DEFAULT_PEER_PORT : Integer.parseInt(port));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(errorMessage, invalid);
        }
    }

    @Override
    public int compareTo(Candidate other) {
        int byHost = host.compareTo(other.host);
        return byHost != 0 ? byHost : Integer.compare(port, other.port);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    private static String sanitize(String text) {
        return Excerpts.printable(text, 60);
    }
}
