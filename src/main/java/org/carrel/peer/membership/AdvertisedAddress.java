package org.carrel.peer.membership;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Selects the IPv4 address at which other nodes reach this machine, if none is configured. The address of the default
/// route's interface is preferred, then the first non-loopback address, and finally the loopback address.
final class AdvertisedAddress {
    private static final Path ROUTES = Path.of("/proc/net/route");

    private AdvertisedAddress() {}

    static InetAddress choose() throws IOException {
        Optional<String> defaultName = defaultInterface();
        Optional<InetAddress> found = Optional.empty();
        for (NetworkInterface network : NetworkInterface.networkInterfaces().toList()) {
            Optional<InetAddress> address = address(network);
            if (address.isEmpty() || !network.isUp() || network.isLoopback()) continue;
            if (defaultName.filter(network.getName()::equals).isPresent()) return address.get();
            if (found.isEmpty()) found = address;
        }
        return found.orElseGet(() -> InetAddress.ofLiteral("127.0.0.1"));
    }

    static boolean isLocal(InetAddress address) throws IOException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    private static Optional<InetAddress> address(NetworkInterface network) {
        return network.inetAddresses()
                .filter(it -> it instanceof Inet4Address && !it.isLinkLocalAddress())
                .findFirst();
    }

    /// Returns the name of the default route's interface. Each line of the routing table has the form `Iface
    /// Destination Gateway …`. The destination is hexadecimal and is zero for the default route.
    private static Optional<String> defaultInterface() throws IOException {
        if (!Files.isReadable(ROUTES)) return Optional.empty();
        for (String line :
                Files.readString(ROUTES, StandardCharsets.US_ASCII).lines().toList()) {
            String[] fields = line.split("\\s+");
            if (fields.length > 2 && fields[1].equals("00000000")) return Optional.of(fields[0]);
        }
        return Optional.empty();
    }
}
