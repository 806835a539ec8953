package org.carrel.base.http;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;

/// Identifies an anonymous client, for limits that apply to each client.
public final class ClientNetwork {
    private ClientNetwork() {}

    /// IPv6 addresses are grouped by /64, because one household or machine controls a whole /64.
    public static String of(InetAddress address) {
        byte[] bytes = address.getAddress();
        return HexFormat.of().formatHex(address instanceof Inet6Address ? Arrays.copyOf(bytes, 8) : bytes);
    }
}
