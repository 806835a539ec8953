package org.carrel.feature.backup.age;

import java.io.ByteArrayOutputStream;
import java.util.Locale;

/// Encodes bytes as text with a checksum, so that a mistyped key is detected. The encoding follows BIP 173 but, like
/// age, omits the limit of 90 characters.
final class Bech32 {
    private static final String ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private static final int[] GENERATOR = {0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3};
    private static final int CHECKSUM_LENGTH = 6;

    private Bech32() {}

    /// @param prefix the human-readable prefix, in lowercase
    static String encode(String prefix, byte[] bytes) {
        byte[] groups = convertBits(bytes, 8, 5, true);
        StringBuilder text = new StringBuilder(prefix).append('1');
        for (byte group : groups) text.append(ALPHABET.charAt(group));
        int rest = checksum(prefix, groups, new byte[CHECKSUM_LENGTH]) ^ 1;
        for (int i = 0; i < CHECKSUM_LENGTH; i++)
            text.append(ALPHABET.charAt(rest >>> 5 * (CHECKSUM_LENGTH - 1 - i) & 31));
        return text.toString();
    }

    /// @param text the encoded text, either all uppercase or all lowercase
    /// @throws IllegalArgumentException if the text has a different prefix or is corrupt
    static byte[] decode(String prefix, String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (!text.equals(lower) && !text.equals(text.toUpperCase(Locale.ROOT)))
            throw new IllegalArgumentException("the key mixes uppercase and lowercase letters");
        if (!lower.startsWith(prefix + "1") || lower.length() < prefix.length() + 1 + CHECKSUM_LENGTH)
            throw new IllegalArgumentException("the key does not start with " + prefix + "1");
        byte[] groups = new byte[lower.length() - prefix.length() - 1];
        for (int i = 0; i < groups.length; i++) {
            int group = ALPHABET.indexOf(lower.charAt(prefix.length() + 1 + i));
            if (group < 0) throw new IllegalArgumentException("the key contains an invalid character");
            groups[i] = (byte) group;
        }
        if (checksum(prefix, groups, new byte[0]) != 1)
            throw new IllegalArgumentException("the key has an incorrect checksum");
        byte[] data = new byte[groups.length - CHECKSUM_LENGTH];
        System.arraycopy(groups, 0, data, 0, data.length);
        return convertBits(data, 5, 8, false);
    }

    private static int checksum(String prefix, byte[] groups, byte[] more) {
        int sum = 1;
        for (int i = 0; i < prefix.length(); i++) sum = step(sum, prefix.charAt(i) >>> 5);
        sum = step(sum, 0);
        for (int i = 0; i < prefix.length(); i++) sum = step(sum, prefix.charAt(i) & 31);
        for (byte group : groups) sum = step(sum, group);
        for (byte group : more) sum = step(sum, group);
        return sum;
    }

    private static int step(int sum, int group) {
        int top = sum >>> 25;
        int next = (sum & 0x1ffffff) << 5 ^ group;
        for (int i = 0; i < GENERATOR.length; i++) if ((top >>> i & 1) == 1) next ^= GENERATOR[i];
        return next;
    }

    private static byte[] convertBits(byte[] from, int fromBits, int toBits, boolean pad) {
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
