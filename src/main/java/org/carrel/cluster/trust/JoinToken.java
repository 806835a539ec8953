package org.carrel.cluster.trust;

import static org.carrel.domain.Require.require;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/// A short-lived, single-use token that lets a machine join a cluster. It contains the addresses to contact, a
/// fingerprint that authenticates the cluster, and a secret that authenticates the machine. Anyone who has a valid
/// token can become a node.
///
/// The text form is `carrel-join-` followed by the base64url encoding of `1 <fingerprint> <id> <secret> <expires>
/// <address> …`.
/// @param fingerprint the SHA-256 digest of the cluster's certificate, as 64 hex digits
/// @param id the token's public ID, as 8 hex digits
/// @param secret the secret, as 32 hex digits
/// @param peerAddresses 1 to 8 peer addresses, as `host:port`
public record JoinToken(String fingerprint, String id, String secret, Instant expires, List<String> peerAddresses) {
    private static final String PREFIX = "carrel-join-";
    private static final String VERSION = "1";
    private static final int MAX_TEXT_LENGTH = 2_000;
    private static final int MAX_ADDRESSES = 8;

    public JoinToken {
        require(fingerprint.matches("[0-9a-f]{64}"), "invalid fingerprint");
        require(id.matches("[0-9a-f]{8}") && secret.matches("[0-9a-f]{32}"), "invalid invitation ID or secret");
        peerAddresses = List.copyOf(peerAddresses);
        require(
                !peerAddresses.isEmpty() && peerAddresses.size() <= MAX_ADDRESSES,
                "a join token must contain 1 to " + MAX_ADDRESSES + " peer addresses");
        for (String address : peerAddresses) require(address.matches("[!-~]{1,253}:\\d{1,5}"), "invalid peer address");
    }

    public String text() {
        String expiry = Long.toString(expires.getEpochSecond());
        String fields = String.join(" ", VERSION, fingerprint, id, secret, expiry, String.join(" ", peerAddresses));
        return PREFIX
                + Base64.getUrlEncoder().withoutPadding().encodeToString(fields.getBytes(StandardCharsets.US_ASCII));
    }

    /// @throws IllegalArgumentException if the token is malformed; the message is meant for the user and does not
    ///     contain the token
    public static JoinToken of(String text) {
        String trimmed = text.strip();
        if (!trimmed.startsWith(PREFIX) || trimmed.length() > MAX_TEXT_LENGTH)
            throw new IllegalArgumentException(
                    "invalid join token; a join token starts with " + PREFIX + " and is printed by `carrel invite`");
        try {
            byte[] decoded = Base64.getUrlDecoder().decode(trimmed.substring(PREFIX.length()));
            String[] fields = new String(decoded, StandardCharsets.US_ASCII).split(" ");
            require(fields.length > 5 && fields[0].equals(VERSION), "unsupported token version");
            return new JoinToken(
                    fields[1],
                    fields[2],
                    fields[3],
                    Instant.ofEpochSecond(Long.parseLong(fields[4])),
                    List.of(fields).subList(5, fields.length));
        } catch (RuntimeException damaged) {
            throw new IllegalArgumentException(
                    "the join token is damaged or incomplete; copy the whole line again", damaged);
        }
    }

    /// Returns a description that omits the secret.
    @Override
    public String toString() {
        return "JoinToken[id=" + id + ", expires=" + expires + "]";
    }
}
