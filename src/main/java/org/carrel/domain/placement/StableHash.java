package org.carrel.domain.placement;

import java.util.List;

/// A hash function that gives the same result on every node and in every version of Carrel, so that all gateways rank
/// nodes identically. It need not be cryptographic, because an attacker gains nothing by influencing the choice of a
/// node.
///
/// The function applies 64-bit FNV-1a (draft-eastlake-fnv, 2.1) to the UTF-16 code units of each string, low byte
/// first. The terminator 0xffff follows each string and occurs in none. Thus "ab","c" differs from "a","bc".
///
/// For short strings, the high bits of FNV vary too little. The SplitMix64 finalizer therefore mixes the result
/// (Steele, Lea, Flood: "Fast splittable pseudorandom number generators", 2014).
public final class StableHash {
    private static final long OFFSET = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;
    private static final char TERMINATOR = 0xffff;

    private StableHash() {}

    public static long of(List<String> texts) {
        return mixed(partialHash(texts));
    }

    /// Completes a partial hash with one more string. The result equals the hash of the whole list.
    /// @param partialHash the partial hash of the preceding strings
    static long of(long partialHash, String last) {
        return mixed(with(partialHash, last));
    }

    /// Returns the hash state before finalization, which can be passed to `of`.
    static long partialHash(List<String> texts) {
        long hash = OFFSET;
        for (String text : texts) hash = with(hash, text);
        return hash;
    }

    private static long with(long before, String text) {
        long hash = before;
        for (int i = 0; i < text.length(); i++) hash = with(hash, text.charAt(i));
        return with(hash, TERMINATOR);
    }

    private static long with(long hash, char unit) {
        long low = (hash ^ unit & 0xff) * PRIME;
        return (low ^ unit >>> 8) * PRIME;
    }

    private static long mixed(long hash) {
        long z = hash;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
