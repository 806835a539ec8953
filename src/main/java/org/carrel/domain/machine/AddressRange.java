package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

import java.math.BigInteger;
import java.util.StringJoiner;

/// A range of IP addresses, such as `10.0.0.0/8`, or a single address.
/// @param size the length of an address in bytes, 4 or 16
/// @param address any address in the range, as a number
/// @param bits the length of the network prefix
public record AddressRange(int size, BigInteger address, int bits) {
    public AddressRange {
        require(size == 4 || size == 16, "an IP address must have 4 or 16 bytes, not " + size);
        require(
                bits >= 0 && bits <= size * 8,
                "a network prefix of " + bits + " bits is invalid for an IP address of " + size + " bytes");
    }

    public static AddressRange of(byte[] address, int bits) {
        return new AddressRange(address.length, new BigInteger(1, address), bits);
    }

    public boolean contains(byte[] other) {
        return other.length == size
                && new BigInteger(1, other)
                                .xor(address)
                                .shiftRight(size * 8 - bits)
                                .signum()
                        == 0;
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(size == 4 ? "." : ":", "", "/" + bits);
        int part = size == 4 ? 8 : 16;
        for (int shift = size * 8 - part; shift >= 0; shift -= part)
            text.add(address.shiftRight(shift)
                    .and(BigInteger.ONE.shiftLeft(part).subtract(BigInteger.ONE))
                    .toString(size == 4 ? 10 : 16));
        return text.toString();
    }
}
