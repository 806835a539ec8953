package org.carrel.feature.backup.age;

import java.io.ByteArrayOutputStream;
import java.util.Locale;

/// Bytes as text with a checksum, so that a key with a slip of the pen isn't taken for another one. Source: BIP 173,
/// without its limit of 90 characters, as age has it.
final class Bech32 {
    private static final String LETTERS = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private static final int[] GENERATOR = {0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3};
    private static final int CHECKSUM = 6;

    private Bech32() {}

    /// @param kind stands in front, lower case
    static String encode(String kind, byte[] bytes) {
        byte[] fives = regroup(bytes, 8, 5, true);
        StringBuilder text = new StringBuilder(kind).append('1');
        for (byte five : fives) text.append(LETTERS.charAt(five));
        int rest = checksum(kind, fives, new byte[CHECKSUM]) ^ 1;
        for (int i = 0; i < CHECKSUM; i++) text.append(LETTERS.charAt(rest >>> 5 * (CHECKSUM - 1 - i) & 31));
        return text.toString();
    }

    /// @param text all in one case
    /// @throws IllegalArgumentException when it is of another kind, or was changed on its way
    static byte[] decode(String kind, String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (!text.equals(lower) && !text.equals(text.toUpperCase(Locale.ROOT)))
            throw new IllegalArgumentException("the key mixes uppercase and lowercase letters");
        if (!lower.startsWith(kind + "1") || lower.length() < kind.length() + 1 + CHECKSUM)
            throw new IllegalArgumentException("the key does not start with " + kind + "1");
        byte[] fives = new byte[lower.length() - kind.length() - 1];
        for (int i = 0; i < fives.length; i++) {
            int five = LETTERS.indexOf(lower.charAt(kind.length() + 1 + i));
            if (five < 0) throw new IllegalArgumentException("the key contains an invalid character");
            fives[i] = (byte) five;
        }
        if (checksum(kind, fives, new byte[0]) != 1)
            throw new IllegalArgumentException("the key has an incorrect checksum");
        byte[] data = new byte[fives.length - CHECKSUM];
        System.arraycopy(fives, 0, data, 0, data.length);
        return regroup(data, 5, 8, false);
    }

    private static int checksum(String kind, byte[] fives, byte[] more) {
        int sum = 1;
        for (int i = 0; i < kind.length(); i++) sum = step(sum, kind.charAt(i) >>> 5);
        sum = step(sum, 0);
        for (int i = 0; i < kind.length(); i++) sum = step(sum, kind.charAt(i) & 31);
        for (byte five : fives) sum = step(sum, five);
        for (byte five : more) sum = step(sum, five);
        return sum;
    }

    private static int step(int sum, int five) {
        int top = sum >>> 25;
        int next = (sum & 0x1ffffff) << 5 ^ five;
        for (int i = 0; i < GENERATOR.length; i++) if ((top >>> i & 1) == 1) next ^= GENERATOR[i];
        return next;
    }

    private static byte[] regroup(byte[] from, int fromBits, int toBits, boolean pad) {
        ByteArrayOutputStream to = new ByteArrayOutputStream();
        int held = 0;
        int bits = 0;
        for (byte one : from) {
            held = (held << fromBits | one & 0xff) & 0xfff;
            bits += fromBits;
            while (bits >= toBits) {
                bits -= toBits;
                to.write(held >>> bits & (1 << toBits) - 1);
            }
        }
        int left = held & (1 << bits) - 1;
        if (pad && bits > 0) to.write(left << toBits - bits);
        if (!pad && (bits >= fromBits || left != 0)) throw new IllegalArgumentException("the key has invalid padding");
        return to.toByteArray();
    }
}
