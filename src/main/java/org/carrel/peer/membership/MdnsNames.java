package org.carrel.peer.membership;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.carrel.base.Digests;
import org.carrel.domain.machine.NodeId;

/// Creates and verifies the names under which nodes announce themselves over mDNS. A name consists of the node ID and
/// an HMAC of that ID. Only holders of the cluster key can compute the HMAC. A node can therefore discard foreign
/// announcements, which would otherwise crowd out the addresses of real peers.
///
/// A valid name does not prove identity, because anyone can replay it. Carrel only probes the announced address.
public final class MdnsNames {
    private static final int HMAC_BYTES = 8;

    private final byte[] secret;

    /// @param secret a cluster secret that is used for no other purpose
    public MdnsNames(byte[] secret) {
        this.secret = secret.clone();
    }

    /// Returns the node's mDNS name, which fits in the 63 bytes of a DNS label.
    String of(NodeId id) {
        return id.value() + "-" + hmac(id.value());
    }

    boolean isOurs(String name) {
        int dash = name.indexOf('-');
        return dash > 0 && MessageDigest.isEqual(bytes(name.substring(dash + 1)), bytes(hmac(name.substring(0, dash))));
    }

    private String hmac(String id) {
        return HexFormat.of().formatHex(Digests.hmacSha256(secret).doFinal(bytes(id)), 0, HMAC_BYTES);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
