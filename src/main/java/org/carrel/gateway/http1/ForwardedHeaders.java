package org.carrel.gateway.http1;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/// Parses the `X-Forwarded-…` headers of reverse proxies. Each proxy appends a value or a header line. Use this class
/// only if the directly connected proxy is trusted.
///
/// The `Forwarded` header of RFC 7239 is ignored, because most proxies pass on the client's own value unchecked.
public final class ForwardedHeaders {
    private ForwardedHeaders() {}

    /// Returns whether the browser's connection to the first proxy was encrypted.
    public static boolean isEncrypted(HeaderFields fields) {
        List<String> schemes = values(fields, KnownField.X_FORWARDED_PROTO);
        if (schemes.isEmpty()) return false;
        String first = schemes.getFirst().toLowerCase(Locale.ROOT);
        return first.equals("https") || first.equals("wss");
    }

    /// Returns the host and optional port that each proxy received, starting with the proxy closest to the browser.
    public static List<String> authorities(HeaderFields fields) {
        return values(fields, KnownField.X_FORWARDED_HOST).stream()
                .filter(HostRules::isAuthority)
                .toList();
    }

    /// Returns the client's address, which is the last forwarded address that is not a trusted proxy.
    /// @param peer the address of the direct connection
    /// @param isTrustedProxy tests whether an address is a trusted proxy
    public static InetAddress client(HeaderFields fields, InetAddress peer, Predicate<InetAddress> isTrustedProxy) {
        InetAddress last = peer;
        for (String hop : values(fields, KnownField.X_FORWARDED_FOR).reversed()) {
            Optional<InetAddress> address = address(hop);
            if (address.isEmpty()) return last;
            last = address.get();
            if (!isTrustedProxy.test(last)) return last;
        }
        return last;
    }

    /// Parses an IP address that may have a port, such as `192.0.2.1:5000` or `[2001:db8::1]:5000`. Azure's
    /// gateways append the port.
    static Optional<InetAddress> address(String hop) {
        int bracket = hop.indexOf(']');
        int colon = hop.indexOf(':');
        String text = hop;
        if (hop.startsWith("[") && bracket > 0) text = hop.substring(1, bracket);
        else if (colon >= 0 && colon == hop.lastIndexOf(':')) text = hop.substring(0, colon);
        int zone = text.indexOf('%');
        if (zone >= 0) text = text.substring(0, zone);
        // Require a complete address, because the JDK also parses a single number as an address.
        boolean whole =
                text.indexOf(':') >= 0 || text.chars().filter(c -> c == '.').count() == 3;
        try {
            return whole ? Optional.of(InetAddress.ofLiteral(text)) : Optional.empty();
        } catch (IllegalArgumentException notAnAddress) {
            return Optional.empty();
        }
    }

    /// Returns the comma-separated values of a header. If the header occurs several times, its values are combined
    /// into one list. Source: RFC 9110 5.3.
    private static List<String> values(HeaderFields fields, KnownField knownField) {
        List<String> values = new ArrayList<>(2);
        for (int i = 0; i < fields.count(); i++)
            if (fields.knownField(i) == knownField)
                for (String word : fields.value(i).split(",")) if (!word.isBlank()) values.add(word.strip());
        return values;
    }
}
